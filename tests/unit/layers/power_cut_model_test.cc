// Several clients, a disk that does their requests in any order, and power cuts. What each sector
// holds afterwards is judged by what the clients were told, and by nothing else.
#include <gtest/gtest.h>

#include <cstring>
#include <deque>
#include <set>

#include "blockdev/device/layers/layer_stack.h"
#include "common/base/random.h"
#include "tests/support/block_io.h"
#include "tests/support/manual_timekeeper.h"

namespace strata::layers {
namespace {

using device::IoRequest;
using device::Op;

constexpr uint64_t kModelSector = 512;
constexpr uint64_t kModelSectors = 96;
constexpr uint64_t kNever = UINT64_MAX;

// Does a request at one step and answers it at a later one. Some changes and flushes fail, the
// former half done.
class ShufflingDisk final : public device::BlockDevice {
 public:
  [[nodiscard]] device::Geometry geometry() const noexcept override {
    return {.size_bytes = bytes.size()};
  }
  [[nodiscard]] device::Capabilities capabilities() const noexcept override { return {}; }
  Result<std::unique_ptr<device::BlockQueue>> open_queue(ring::Ring&) override {
    return std::unique_ptr<device::BlockQueue>(std::make_unique<Queue>(*this));
  }
  void step(SeededRandom& random) {
    if (held_.empty()) return;
    const auto one = held_.begin() + static_cast<ptrdiff_t>(random.below(held_.size()));
    if (!std::exchange(one->done, true)) {
      if (one->request->op != Op::kRead && random.below(20) == 0) one->error = -EIO;
      return apply(*one->request, one->error != 0);
    }
    const Held answered = *one;
    held_.erase(one);
    answered.request->complete(*answered.request, answered.error);
  }

  ByteVector bytes = ByteVector(kModelSectors * kModelSector);
  bool at_once = false;

 private:
  struct Held {
    IoRequest* request;
    bool done = false;
    int32_t error = 0;
  };
  struct Queue final : device::BlockQueue {
    explicit Queue(ShufflingDisk& owner) : disk(owner) {}
    void submit(IoRequest& request) noexcept override {
      if (!disk.at_once) return disk.held_.push_back({&request});
      disk.apply(request, false);
      request.complete(request, 0);
    }
    ShufflingDisk& disk;
  };
  void apply(IoRequest& request, bool half) {
    std::byte* const at = bytes.data() + request.offset;
    const uint64_t length = round_down(length_of(request) / (half ? 2 : 1), kModelSector);
    if (request.op == Op::kRead) {
      std::memcpy(request.buffer.data(), at, length);
    } else if (request.op == Op::kWrite) {
      std::memcpy(at, request.buffer.data(), length);
    } else {
      std::memset(at, 0, length);
    }
  }
  std::vector<Held> held_;
};

// A request as its client saw it.
struct Told : IoRequest {
  ByteVector data;
  uint64_t* clock = nullptr;
  uint64_t sent = 0;
  uint64_t answered = kNever;
  bool ok = false;

  [[nodiscard]] bool covers(uint64_t at) const {
    return changes(op) && offset <= at && at < offset + length;
  }
};

class PowerModel {
 public:
  PowerModel(uint64_t seed, uint64_t cache_bytes) : random_(seed), roomy_(cache_bytes >= kMiB) {
    random_.fill(disk_.bytes);
    stack_.set({.layers = {CacheSettings{cache_bytes}}});
  }

  // Works until the power fails, and checks what is left.
  CutReport round(ring::Ring& ring, const SurvivalRule& rule) {
    const ByteVector before = disk_.bytes;
    told_.clear();
    std::vector<std::unique_ptr<device::BlockQueue>> queues(3);
    for (auto& queue : queues) queue = stack_.open_queue(ring).value();
    const auto power = std::make_shared<PowerSwitch>();
    EXPECT_TRUE(cache_->arm(power).ok());
    power->start_counting({.at_write = 1 + random_.below(60), .at_flush = 1 + random_.below(8)});
    for (uint64_t steps = random_.below(600); steps > 0; --steps) {
      if (under_way() < 8 && random_.below(4) == 0) send(*queues[random_.below(queues.size())]);
      step();
    }
    power->trip();
    while (under_way() > 0) step();
    disk_.at_once = true;
    const CutReport report = cache_->cut(rule, disk_, Deadline::never()).value();
    for (uint64_t at = 0; at < before.size(); at += kModelSector) {
      EXPECT_TRUE(is_allowed(before, at, rule.keep)) << "sector " << at / kModelSector;
    }
    EXPECT_EQ(memory_.taken(), 0);
    const ByteVector left = disk_.bytes;
    for (const auto& queue : queues) EXPECT_FALSE(send(*queue).ok);
    EXPECT_EQ(disk_.bytes, left) << "an old client has written";
    disk_.at_once = false;
    return report;
  }
  [[nodiscard]] const ByteVector& bytes() const { return disk_.bytes; }

 private:
  void step() {
    disk_.step(random_);
    time_.advance(std::chrono::microseconds(100));
    EXPECT_LE(memory_.taken(), cache_->content().capacity);
  }
  [[nodiscard]] ptrdiff_t under_way() const {
    return std::ranges::count(told_, kNever, &Told::answered);
  }

  const Told& send(device::BlockQueue& queue) {
    constexpr auto kMix = std::to_array({Op::kWrite, Op::kWrite, Op::kWrite, Op::kWrite, Op::kWrite,
                                         Op::kTrim, Op::kWriteZeroes, Op::kFlush, Op::kRead});
    Told& one = told_.emplace_back();
    one.op = kMix.at(random_.below(kMix.size()));
    one.fua = changes(one.op) && random_.below(6) == 0;
    if (one.op != Op::kFlush) {
      const uint64_t sectors = 1 + random_.below(24);
      one.offset = random_.below(kModelSectors - sectors + 1) * kModelSector;
      one.length = sectors * kModelSector;
    }
    one.data.resize(one.length);
    if (one.op == Op::kWrite) random_.fill(one.data);
    if (one.op == Op::kWrite || one.op == Op::kRead) one.buffer = one.data;
    one.clock = &clock_;
    one.sent = ++clock_;
    one.complete = [](IoRequest& self, int32_t error) noexcept {
      auto& told = static_cast<Told&>(self);
      told.answered = ++*told.clock;
      told.ok = error == 0;
    };
    queue.submit(one);
    return one;
  }

  [[nodiscard]] bool is_flushed(const Told& write) const {
    return std::ranges::any_of(told_, [&](const Told& flush) {
      return flush.op == Op::kFlush && flush.ok && flush.sent > write.answered;
    });
  }
  [[nodiscard]] bool is_secured(const Told& write) const {
    return write.ok && (write.fua || is_flushed(write));
  }

  // It holds what was there, or what a write brought, unless a write that must survive began later.
  [[nodiscard]] bool is_allowed(const ByteVector& before, uint64_t at, Keep keep) const {
    uint64_t newest = 0;
    for (const Told& one : told_) {
      if (one.covers(at) && (keep == Keep::kAll ? one.ok : is_secured(one))) newest = one.sent;
    }
    const auto holds = [&](const std::byte* sector) {
      return std::memcmp(disk_.bytes.data() + at, sector, kModelSector) == 0;
    };
    if (newest == 0 && holds(before.data() + at)) return true;
    return std::ranges::any_of(told_, [&](const Told& one) {
      if (!one.covers(at) || one.answered < newest) return false;
      // A flush also covers what a failed write has left.
      if (keep == Keep::kNone && roomy_ && !is_secured(one) && !is_flushed(one)) return false;
      return holds(one.data.data() + (at - one.offset));
    });
  }

  SeededRandom random_;
  const bool roomy_;
  ShufflingDisk disk_;
  testing::ManualTimekeeper time_;
  MemoryAccount memory_{kGiB};
  std::shared_ptr<VolatileCache> cache_ = std::make_shared<VolatileCache>(&memory_);
  LayerStack stack_{disk_, time_, nullptr, "db", 1, cache_};
  std::deque<Told> told_;
  uint64_t clock_ = 0;
};

TEST(PowerCutModel, every_state_is_one_that_a_conforming_disk_may_leave) {
  const auto ring = ring::Ring::create({}).value();
  CutReport all;
  for (uint64_t seed = 1; seed <= 200 && !HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    PowerModel model(seed, std::to_array({8 * kKiB, 40 * kKiB, 4 * kMiB}).at(seed % 3));
    for (const Keep keep : {Keep::kRandom, Keep::kNone, Keep::kAll, Keep::kRandom}) {
      const CutReport report = model.round(*ring, {keep, seed, seed % 2 == 0 ? 512U : 4096U});
      all.kept += report.kept;
      all.torn += report.torn;
      all.dropped += report.dropped;
      all.written_back += report.written_back;
    }
  }
  EXPECT_GT(std::min({all.kept, all.torn, all.dropped, all.written_back}), 20);
}

TEST(PowerCutModel, one_seed_gives_identical_bytes_and_others_give_others) {
  const auto ring = ring::Ring::create({}).value();
  std::set<ByteVector> states;
  for (uint64_t seed = 1; seed <= 40; ++seed) {
    PowerModel first(seed % 4, 4 * kMiB);
    PowerModel second(seed % 4, 4 * kMiB);
    const SurvivalRule rule{Keep::kRandom, seed, 512};
    EXPECT_EQ(first.round(*ring, rule), second.round(*ring, rule));
    EXPECT_EQ(first.bytes(), second.bytes());
    states.insert(first.bytes());
  }
  EXPECT_GT(states.size(), 12);
}

TEST(PowerCutModel, writes_tear_at_sector_boundaries_only) {
  const std::vector<UnflushedWrite> writes = {{1000, 100'000}, {8192, 4096}, {0, kTiB}};
  for (uint64_t seed = 0; seed < 500; ++seed) {
    const SurvivalRule rule{Keep::kRandom, seed, seed % 2 == 0 ? 512U : 4096U};
    for (const Survivor& part : choose_survivors(writes, rule)) {
      const UnflushedWrite& write = writes.at(part.write);
      const uint64_t end = part.offset + part.length;
      ASSERT_TRUE(write.offset <= part.offset && end <= write.offset + write.length);
      ASSERT_TRUE(part.offset == write.offset || part.offset % rule.sector_bytes == 0);
      ASSERT_TRUE(end == write.offset + write.length || end % rule.sector_bytes == 0);
    }
  }
}

}  // namespace
}  // namespace strata::layers
