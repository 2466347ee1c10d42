// What a FileDevice makes of errors that only a failing disk gives, and which flushes share a sync.
#include <gtest/gtest.h>

#include <deque>

#include "blockdev/device/file/file_device.h"
#include "common/runtime/io/posix_file_system.h"
#include "tests/support/block_io.h"
#include "tests/support/scripted_ring.h"
#include "tests/support/temp_folder.h"

namespace strata::device {
namespace {

class DiskErrors : public ::testing::Test {
 protected:
  using Pending = testing::BlockIo::Pending;
  struct Client {
    testing::ScriptedRing ring;
    std::unique_ptr<BlockQueue> queue;
  };

  void open(bool direct) {
    auto file =
        files_.open(folder_ / "image", {.write = true, .create = true, .direct = direct}).value();
    ASSERT_TRUE(file->truncate(kMiB).ok());
    disk_ = FileDevice::open(std::move(file), "image").value();
    for (Client* client : {&one_, &other_}) client->queue = disk_->open_queue(client->ring).value();
    std::ranges::fill(data_.bytes(), std::byte{1});
  }
  // Writes have FUA; zeroes are fast ones with ragged edges.
  Pending& start(Client& client, Op op) {
    Pending& request = requests_.emplace_back();
    request.op = op;
    request.fua = op == Op::kWrite;
    if (op == Op::kWrite) request.buffer = data_.bytes();
    if (op == Op::kWriteZeroes) request = fast_zero();
    request.complete = [](IoRequest& self, int32_t error) noexcept {
      static_cast<Pending&>(self).done = true;
      static_cast<Pending&>(self).error = error;
    };
    client.queue->submit(request);
    return request;
  }
  static Pending fast_zero() {
    Pending request;
    request.op = Op::kWriteZeroes;
    request.fast_only = true;
    request.offset = 100;
    request.length = 200'000;
    return request;
  }
  // A write without FUA, from its start to its answer. The device is direct.
  void change(Client& client) {
    Pending& request = requests_.emplace_back();
    request.op = Op::kWrite;
    request.buffer = data_.bytes();
    request.complete = [](IoRequest&, int32_t) noexcept {};
    client.queue->submit(request);
    client.ring.end(client.ring.started().size() - 1, static_cast<int32_t>(request.buffer.size()));
  }
  // Both take what they were told.
  void turn() {
    for (Client* client : {&one_, &other_}) CHECK(client->ring.run_once(Deadline::never()).ok());
  }
  int32_t real_flush() { return testing::BlockIo(*disk_).flush(); }

  testing::TempFolder folder_;
  io::PosixFileSystem files_;
  testing::AlignedBuffer data_{256 * kKiB};
  std::deque<Pending> requests_;
  std::unique_ptr<FileDevice> disk_;
  Client one_;
  Client other_;
};

TEST_F(DiskErrors, no_space_in_a_flush_fails_later_flushes_on_every_queue) {
  open(false);
  const Pending& flush = start(one_, Op::kFlush);
  one_.ring.end(-ENOSPC);
  EXPECT_EQ(flush.error, -ENOSPC);
  EXPECT_EQ(real_flush(), -EIO);
}

TEST_F(DiskErrors, no_space_in_a_cached_fua_write_sticks_only_if_its_sync_said_so) {
  open(false);
  start(one_, Op::kWrite);
  EXPECT_EQ(one_.ring.end(-ENOSPC), "write");
  EXPECT_EQ(real_flush(), 0);
  start(one_, Op::kWrite);
  for (int piece = 0; piece < 4; ++piece) EXPECT_EQ(one_.ring.end(65536), "write");
  EXPECT_EQ(one_.ring.end(-ENOSPC), "sync");
  EXPECT_EQ(real_flush(), -EIO);
}

TEST_F(DiskErrors, a_direct_fua_write_that_was_refused_harms_nothing) {
  open(true);
  for (const int32_t error : {-EINVAL, -EFAULT, -ENOSPC}) {
    const Pending& write = start(one_, Op::kWrite);
    one_.ring.end(error);
    EXPECT_EQ(write.error, error);
    EXPECT_EQ(real_flush(), 0);
  }
}

TEST_F(DiskErrors, no_space_in_a_durable_write_of_allocated_blocks_sticks) {
  open(true);
  ASSERT_EQ(testing::BlockIo(*disk_).write(0, data_.bytes()), 0);
  start(one_, Op::kWrite);
  const bool with_sync = one_.ring.end(-ENOSPC) == "durable write";  // depends on the filesystem
  EXPECT_EQ(real_flush(), with_sync ? -EIO : 0);
}

TEST_F(DiskErrors, a_failed_sync_fails_its_group_and_the_next) {
  open(true);
  const Pending& runner = start(one_, Op::kFlush);
  const Pending& beside = start(other_, Op::kFlush);
  change(one_);
  const Pending& next = start(one_, Op::kFlush);
  EXPECT_EQ(one_.ring.end(-ENOSPC), "sync");
  turn();
  one_.ring.end(0);  // Linux reports the loss once
  EXPECT_EQ(runner.error, -ENOSPC);
  EXPECT_EQ(beside.error, -ENOSPC);
  EXPECT_EQ(next.error, -EIO);
}

TEST_F(DiskErrors, a_flush_needs_a_sync_at_first_and_then_only_after_a_change) {
  open(true);
  start(one_, Op::kFlush);
  EXPECT_EQ(one_.ring.end(0), "sync") << "for what an earlier server answered";
  const Pending& idle = start(other_, Op::kFlush);
  EXPECT_TRUE(idle.done && idle.error == 0);
  change(one_);
  const Pending& flush = start(other_, Op::kFlush);
  EXPECT_FALSE(flush.done);
  EXPECT_EQ(other_.ring.end(0), "sync");
  EXPECT_TRUE(flush.done && flush.error == 0);
}

TEST_F(DiskErrors, flushes_after_a_change_share_the_next_sync_and_not_the_running_one) {
  open(true);
  const Pending& first = start(one_, Op::kFlush);
  const Pending& beside = start(other_, Op::kFlush);
  std::vector<const Pending*> later;
  for (Client* client : {&other_, &one_, &other_, &one_}) {
    change(*client);
    later.push_back(&start(*client, Op::kFlush));
  }
  EXPECT_EQ(other_.ring.end(0), "nothing");
  EXPECT_EQ(one_.ring.end(0), "sync");
  turn();
  EXPECT_TRUE(first.done && beside.done);
  for (const Pending* flush : later) EXPECT_FALSE(flush->done);
  EXPECT_EQ(other_.ring.end(0), "sync");
  turn();
  for (const Pending* flush : later) EXPECT_TRUE(flush->done && flush->error == 0);
  EXPECT_TRUE(one_.ring.started().empty() && other_.ring.started().empty());
}

TEST_F(DiskErrors, a_fast_zero_writes_its_edges_only_if_it_is_not_refused) {
  open(false);
  const Pending& zero = start(one_, Op::kWriteZeroes);
  EXPECT_EQ(one_.ring.end(-EOPNOTSUPP), "allocate");
  EXPECT_EQ(zero.error, -EOPNOTSUPP);

  testing::BlockIo io(*disk_);
  ASSERT_EQ(io.write(0, data_.bytes()), 0);
  ASSERT_EQ(io.run(fast_zero()), 0);
  ByteVector got(data_.bytes().size());
  ASSERT_EQ(io.read(0, got), 0);
  std::ranges::fill(data_.bytes().subspan(zero.offset, zero.length), std::byte{0});
  EXPECT_TRUE(std::ranges::equal(got, data_.bytes()));
}

}  // namespace
}  // namespace strata::device
