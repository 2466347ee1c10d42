// undo_writes(): plans which ranges to restore after a power cut, and writes them.
#include "blockdev/device/layers/cache_undo.h"

#include <algorithm>
#include <map>
#include <utility>

#include "common/base/check.h"

namespace strata::layers {
namespace {

constexpr size_t kRestoresAtOnce = 32;

// Ranges of a disk, as first -> end; they neither overlap nor touch.
class RangeSet {
 public:
  void add(uint64_t first, uint64_t end) {
    auto at = first_reaching(first);
    while (at != ranges_.end() && at->first <= end) {
      first = std::min(first, at->first);
      end = std::max(end, at->second);
      at = ranges_.erase(at);
    }
    ranges_.emplace(first, end);
  }
  // Calls use(first, end) for each part of the range that is not in the set.
  template <typename Use>
  void each_gap(uint64_t first, uint64_t end, Use use) const {
    for (auto at = first_reaching(first); at != ranges_.end() && at->first < end; ++at) {
      if (at->first > first) use(first, at->first);
      first = at->second;
    }
    if (first < end) use(first, end);
  }

 private:
  using Ranges = std::map<uint64_t, uint64_t>;
  [[nodiscard]] Ranges::const_iterator first_reaching(uint64_t offset) const {
    auto at = ranges_.upper_bound(offset);
    if (at != ranges_.begin() && std::prev(at)->second >= offset) --at;
    return at;
  }
  Ranges ranges_;
};

// Restores [first, end) to its contents before the write.
struct Restore {
  const CachedWrite* write;
  uint64_t first;
  uint64_t end;
};

// Restores each byte from the oldest lost write that follows the last surviving write to that byte.
// The returned ranges do not overlap.
std::vector<Restore> plan_restores(const std::deque<CachedWrite>& writes,
                                   std::span<const Survivor> survivors) {
  std::vector<Restore> newest_first;
  RangeSet surviving;
  for (size_t index = writes.size(); index-- > 0;) {
    while (!survivors.empty() && survivors.back().write == index) {
      surviving.add(survivors.back().offset, survivors.back().offset + survivors.back().length);
      survivors = survivors.first(survivors.size() - 1);
    }
    const CachedWrite& write = writes[index];
    surviving.each_gap(
        write.range.offset, write.range.offset + write.range.length,
        [&](uint64_t first, uint64_t end) { newest_first.push_back({&write, first, end}); });
  }
  std::vector<Restore> out;
  RangeSet restored;
  for (auto one = newest_first.rbegin(); one != newest_first.rend(); ++one) {
    restored.each_gap(one->first, one->end, [&](uint64_t first, uint64_t end) {
      out.push_back({one->write, first, end});
    });
    restored.add(one->first, one->end);
  }
  return out;
}

CutReport report_losses(const std::deque<CachedWrite>& writes,
                        std::span<const Survivor> survivors) {
  std::vector<uint64_t> kept_bytes(writes.size());
  for (const Survivor& one : survivors) kept_bytes[one.write] += one.length;
  CutReport out;
  for (size_t index = 0; index < writes.size(); ++index) {
    const UnflushedWrite& range = writes[index].range;
    const uint64_t kept = kept_bytes[index];
    if (kept == range.length) {
      if (!range.durable) ++out.kept;
      continue;
    }
    ++(kept == 0 ? out.dropped : out.torn);
    out.lost_bytes += range.length - kept;
    if (out.lost.size() < CutReport::kListedMax) {
      out.lost.push_back({writes[index].op, range.offset, range.length, kept});
    }
  }
  return out;
}

// Issues disk requests from outside the queue threads.
class Restorer {
 public:
  Restorer(ring::Ring& ring, device::BlockQueue& queue) : ring_(ring), queue_(queue) {}

  void start(const Restore& restore) {
    const CachedWrite& write = *restore.write;
    Request& request = add(write.before ? device::Op::kWrite : device::Op::kWriteZeroes);
    request.offset = restore.first;
    request.length = restore.end - restore.first;
    if (write.before) {
      request.buffer = {write.before.get() + (restore.first - write.range.offset), request.length};
    }
    queue_.submit(request);
    if (requests_.size() == kRestoresAtOnce) wait();
  }
  [[nodiscard]] Status finish() {
    wait();
    queue_.submit(add(device::Op::kFlush));
    wait();
    return error_ == 0 ? Status() : errno_error(-error_, "taking unflushed writes back");
  }

 private:
  struct Request : device::IoRequest {
    Restorer* owner = nullptr;
  };
  Request& add(device::Op op) {
    Request& request = requests_.emplace_back();
    request.op = op;
    request.owner = this;
    request.complete = [](device::IoRequest& self, int32_t error) noexcept {
      Restorer& owner = *static_cast<Request&>(self).owner;
      --owner.in_flight_;
      if (owner.error_ == 0) owner.error_ = error;
    };
    ++in_flight_;
    return request;
  }
  void wait() {
    while (in_flight_ > 0) {
      const Status turned = ring_.run_once(Deadline::never());
      CHECK(turned.ok(), turned.ok() ? "" : turned.error().message);
    }
    requests_.clear();
  }

  ring::Ring& ring_;
  device::BlockQueue& queue_;
  std::deque<Request> requests_;
  size_t in_flight_ = 0;
  int32_t error_ = 0;
};

}  // namespace

Result<CutReport> undo_writes(const std::deque<CachedWrite>& writes, const SurvivalRule& rule,
                              device::BlockDevice& disk) {
  std::vector<UnflushedWrite> ranges;
  ranges.reserve(writes.size());
  for (const CachedWrite& write : writes) ranges.push_back(write.range);
  const std::vector<Survivor> survivors = choose_survivors(ranges, rule);
  if (!writes.empty()) {
    TRY_ASSIGN(const auto ring, ring::Ring::create({}));
    TRY_ASSIGN(const auto queue, disk.open_queue(*ring));
    Restorer restorer(*ring, *queue);
    for (const Restore& restore : plan_restores(writes, survivors)) restorer.start(restore);
    TRY(restorer.finish());
  }
  return report_losses(writes, survivors);
}

}  // namespace strata::layers
