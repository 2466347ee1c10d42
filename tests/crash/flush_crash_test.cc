// What the queues of one FileDevice were answered, against what a power cut leaves. Their rings
// work on a simulated disk, and their operations end in a random order.
//
// The disk gives no more than Linux promises. A write reaches it when the write ends. A sync makes
// stable what was there when it was started. One that fails loses that, and the next succeeds.
#include <gtest/gtest.h>

#include <cstring>
#include <set>

#include "blockdev/device/file/file_device.h"
#include "common/runtime/io/posix_file_system.h"
#include "tests/disk/memory_file_system.h"
#include "tests/support/block_io.h"
#include "tests/support/scripted_ring.h"
#include "tests/support/seeds.h"
#include "tests/support/temp_folder.h"

namespace strata {
namespace {

class FlushedImage {
 public:
  explicit FlushedImage(uint64_t seed) : random_(seed) {
    disk_ = simulated_.open("image", {.write = true, .create = true}).value();
    CHECK(disk_->truncate(kBlocks * kBlock).ok() && disk_->sync().ok());
    CHECK(simulated_.sync_directory("/").ok());
    // The device asks this file for its limits; no data reaches it.
    auto file =
        real_.open(folder_ / "image", {.write = true, .create = true, .direct = true}).value();
    CHECK(file->truncate(kBlocks * kBlock).ok());
    device_ = device::FileDevice::open(std::move(file), "image").value();
    CHECK(device_->direct(), "this test needs a temporary folder with direct I/O");
    for (size_t i = 0; i < kWriters; ++i) {
      if (i < kQueues) queues_.push_back(device_->open_queue(rings_.at(i % kRings)).value());
      writers_.at(i).image = this;
      writers_.at(i).number = i;
    }
  }

  void run(int steps, int first_failure) {
    for (int step = 0; step < steps; ++step) {
      fails_ = step >= first_failure && !has_failed_;
      if (random_.below(3) == 0) start(writers_.at(random_.below(kWriters)));
      if (random_.below(2) == 0) advance(rings_.at(random_.below(kRings)));
      begin_syncs();
    }
    for (size_t turn = 0; turn < 20 * kWriters * kRings; ++turn) {
      advance(rings_.at(turn % kRings));
      begin_syncs();
    }
    for (const Writer& writer : writers_) EXPECT_FALSE(writer.busy) << "it is never answered";
  }

 private:
  static constexpr uint64_t kBlock = 4096;
  static constexpr size_t kRings = 3;
  static constexpr size_t kQueues = 5;
  static constexpr size_t kWriters = 8;
  static constexpr size_t kBlocks = kWriters;  // each has its own, with tags that count up
  using Tags = std::array<uint32_t, kBlocks>;

  struct Writer : device::IoRequest {
    FlushedImage* image = nullptr;
    size_t number = 0;
    testing::AlignedBuffer data{kBlock};
    uint32_t tag = 0;
    bool busy = false;
    Tags covers{};  // of its flush: what was answered before it
  };

  void start(Writer& writer) {
    if (std::exchange(writer.busy, true)) return;
    const uint64_t kind = random_.below(20);
    writer.op = kind < 10 ? device::Op::kFlush : kind < 17 ? device::Op::kWrite : device::Op::kTrim;
    writer.fua = kind >= 16 && kind < 19;
    writer.covers = answered_;
    const bool flush = writer.op == device::Op::kFlush;
    writer.offset = flush ? 0 : writer.number * kBlock;
    writer.length = flush ? 0 : kBlock;
    writer.buffer = writer.op == device::Op::kWrite ? writer.data.bytes() : MutableBytes();
    if (!flush) ++writer.tag;
    std::ranges::fill(writer.data.bytes(), std::byte{1});
    std::memcpy(writer.data.bytes().data(), &writer.tag, sizeof writer.tag);
    writer.complete = [](device::IoRequest& request, int32_t error) noexcept {
      auto& done = static_cast<Writer&>(request);
      done.image->take_answer(done, error);
    };
    queues_[writer.number % kQueues]->submit(writer);
    begin_syncs();
  }

  void take_answer(Writer& writer, int32_t error) {
    writer.busy = false;
    EXPECT_TRUE(error == 0 || has_failed_) << error;
    if (error != 0) return;
    Tags promised{};
    if (writer.op == device::Op::kFlush) {
      promised = writer.covers;
    } else {
      answered_.at(writer.number) = writer.tag;
      if (!writer.fua) return;
      promised.at(writer.number) = writer.tag;
    }
    const auto copy = simulated_.crash_copy(random_, {.survival = io::Survival::kNothing});
    const auto left = copy->open("image", {}).value();
    for (size_t i = 0; i < kBlocks; ++i) {
      uint32_t tag = 0;
      CHECK(left->read_at(i * kBlock, std::as_writable_bytes(std::span(&tag, 1))).ok());
      EXPECT_GE(tag, promised.at(i)) << "block " << i;
    }
  }

  void begin_syncs() {
    for (const testing::ScriptedRing& ring : rings_) {
      for (const auto& one : ring.started()) {
        if (one.what != "sync" || !syncs_.insert(one.op).second) continue;
        if (std::exchange(fails_, false)) {
          static_cast<io::ForgetfulFile&>(*disk_).forget_unflushed();
          failing_ = one.op;
          has_failed_ = true;
        } else {
          CHECK(disk_->sync_data().ok());
        }
      }
    }
  }

  // The ring takes its wake-ups, or one of its operations ends.
  void advance(testing::ScriptedRing& ring) {
    if (ring.started().empty() || random_.below(3) == 0) {
      CHECK(ring.run_once(Deadline::never()).ok());
      return;
    }
    const size_t index = random_.below(ring.started().size());
    const auto one = ring.started()[index];
    int32_t result = static_cast<int32_t>(one.bytes.size());
    if (one.what == "sync") {
      syncs_.erase(one.op);
      if (one.op == failing_) result = -EIO;
      if (one.op == failing_) failing_ = nullptr;
    } else {
      // A trim leaves its tag too, so that it can be told from earlier ones.
      CHECK(disk_->write_at(one.offset, writers_.at(one.offset / kBlock).data.bytes()).ok());
      if (one.what == "durable write") CHECK(disk_->sync_data().ok());
    }
    ring.end(index, result);
  }

  SeededRandom random_;
  io::MemoryFileSystem simulated_;
  std::unique_ptr<io::File> disk_;
  testing::TempFolder folder_;
  io::PosixFileSystem real_;
  std::unique_ptr<device::FileDevice> device_;
  std::array<testing::ScriptedRing, kRings> rings_;
  std::vector<std::unique_ptr<device::BlockQueue>> queues_;
  std::array<Writer, kWriters> writers_;
  Tags answered_{};
  std::set<const ring::Operation*> syncs_;  // that have begun and not ended
  const ring::Operation* failing_ = nullptr;
  bool fails_ = false;  // the next sync that begins
  bool has_failed_ = false;
};

TEST(FlushCrash, a_cut_leaves_all_that_was_answered_before_a_flush_of_any_queue) {
  tests::for_seeds(1, [](uint64_t seed) { FlushedImage(seed).run(2000, INT32_MAX); });
}

TEST(FlushCrash, no_flush_succeeds_for_writes_that_a_failed_sync_has_lost) {
  tests::for_seeds(1, [](uint64_t seed) { FlushedImage(seed).run(300, 150); });
}

}  // namespace
}  // namespace strata
