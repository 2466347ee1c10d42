#include "blockdev/device/file/writer_lock.h"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/wait.h>
#include <unistd.h>

#include <chrono>
#include <future>
#include <memory>
#include <string>

#include "blockdev/device/file/file_device.h"
#include "common/base/unique_fd.h"
#include "common/runtime/io/posix_file_system.h"
#include "tests/support/temp_folder.h"

namespace strata::device {
namespace {

// A write in flight is, to the kernel, one more reference to its open file. Here a second
// descriptor stands for it.
class WriterLockTest : public ::testing::Test {
 protected:
  void SetUp() override { ASSERT_TRUE(file()->truncate(kMiB).ok()); }

  std::unique_ptr<io::File> file() {
    return files_.open(path_, {.write = true, .create = true}).value();
  }
  Status lock_at_once() {
    return take_writer_lock(file()->descriptor(), path_, Deadline::after(Duration()));
  }
  // Of a process that has opened the image as a device, and has died.
  UniqueFd write_of_dead_process() {
    std::unique_ptr<io::File> image = file();
    UniqueFd write(dup(image->descriptor()));
    const pid_t child = fork();
    if (child == 0) {
      const auto device = FileDevice::open(std::move(image), path_);
      _exit(device.ok() ? 0 : 1);
    }
    int status = -1;
    EXPECT_EQ(waitpid(child, &status, 0), child);
    EXPECT_EQ(status, 0);
    return write;
  }

  testing::TempFolder folder_;
  io::PosixFileSystem files_;
  const std::string path_ = folder_ / "image";
};

TEST_F(WriterLockTest, an_image_opens_only_when_the_writes_of_a_dead_server_have_ended) {
  UniqueFd write = write_of_dead_process();
  auto opened =
      std::async(std::launch::async, [this] { return FileDevice::open(file(), path_).ok(); });
  EXPECT_EQ(opened.wait_for(std::chrono::milliseconds(100)), std::future_status::timeout);
  write.reset();
  EXPECT_TRUE(opened.get());
}

TEST_F(WriterLockTest, a_write_that_does_not_end_refuses_the_next_writer) {
  const UniqueFd write = write_of_dead_process();
  const Status taken = lock_at_once();
  ASSERT_FALSE(taken.ok());
  EXPECT_EQ(taken.error().code, Code::kBusy);
}

TEST_F(WriterLockTest, a_reader_does_not_wait) {
  const UniqueFd write = write_of_dead_process();
  EXPECT_TRUE(FileDevice::open(files_.open(path_, {}).value(), path_).ok());
}

TEST_F(WriterLockTest, a_closed_device_is_free_while_a_ring_still_has_its_file) {
  std::unique_ptr<io::File> image = file();
  const UniqueFd registered(dup(image->descriptor()));
  ASSERT_TRUE(FileDevice::open(std::move(image), path_).ok());
  EXPECT_TRUE(lock_at_once().ok());
}

TEST_F(WriterLockTest, a_lock_over_the_whole_image_is_not_taken_for_a_writer) {
  const std::unique_ptr<io::File> other = file();
  struct flock whole{};
  whole.l_type = F_RDLCK;
  ASSERT_EQ(fcntl(other->descriptor(), F_OFD_SETLK, &whole), 0);
  EXPECT_TRUE(lock_at_once().ok());
}

}  // namespace
}  // namespace strata::device
