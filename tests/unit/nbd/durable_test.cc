// A reply to a flush or a FUA write is sent when the data is on the disk: by the kernel's own
// count.
#include <fcntl.h>

#include "blockdev/device/file/file_device.h"
#include "common/runtime/io/posix_file_system.h"
#include "tests/support/dirty_pages.h"
#include "tests/unit/nbd/server_fixture.h"

namespace strata::nbd {
namespace {

using testing::NbdClient;

TEST_F(ServerTest, what_is_answered_as_durable_is_on_the_disk) {
  constexpr uint32_t kBlock = 4096;
  io::PosixFileSystem files;
  const std::string path = folder_ / "cached";
  auto file = files.open(path, {.write = true, .create = true});
  ASSERT_TRUE(file.ok() && (*file)->truncate(kMiB).ok());
  serve("cached", device::FileDevice::open(std::move(file).value(), path).value());
  start();
  const UniqueFd look(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  NbdClient client(socket_path());
  ASSERT_TRUE(client.go("cached"));
  const ByteVector block(kBlock, std::byte{'x'});
  ASSERT_EQ(client.write(0, block), 0u);
  if (testing::dirty_pages(look.get()).value_or(0) == 0) GTEST_SKIP() << "the kernel does not tell";
  ASSERT_EQ(client.call(Command::kFlush, 0, 0), 0u);
  EXPECT_EQ(testing::dirty_pages(look.get()), 0u);
  for (uint64_t i = 1; i < 6; ++i) {
    ASSERT_EQ(client.write(i * kBlock, block, kFlagFua), 0u);
    EXPECT_EQ(testing::dirty_pages(look.get()), 0u) << i;
  }
  // Part of a block too, which others of the same page may share.
  ASSERT_EQ(client.call(Command::kWriteZeroes, 512, 1024, kFlagFua), 0u);
  EXPECT_EQ(testing::dirty_pages(look.get()), 0u);
}

}  // namespace
}  // namespace strata::nbd
