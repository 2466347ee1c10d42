// Hedged reads: tries the drives in order, on pool threads, until one returns the data. If a drive
// is slow, the next one is read concurrently (suspects.h).
//
// Thread rule: inside a task on an event loop. The function runs on threads of the pool, on several
// at once, and may still run when the task has ended: it must own everything it uses, except the
// store.
#pragma once

#include <chrono>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "common/base/log.h"
#include "common/base/mutex.h"
#include "common/runtime/async/completion.h"
#include "common/runtime/async/task.h"
#include "objstore/store/local/core.h"
#include "objstore/store/local/healer.h"

namespace strata::store::local {

// The value, if any drive returned one. `bad` lists the drives that returned an error.
template <typename T>
struct HedgedResult {
  std::optional<T> value;
  size_t member = 0;  // the drive that returned the value
  std::vector<BadCopy> bad;
  bool timed_out = false;  // a drive exceeded the drive timeout
};

namespace detail {

// Collects the results of the drives' reads, from any thread.
template <typename T>
class ReadResults {
 public:
  struct DriveResult {
    size_t member;
    Result<T> result;
  };
  void began(size_t member) {
    const MutexLock lock(mutex_);
    running_.push_back(member);
  }
  void deliver(size_t member, Result<T> result) {
    const MutexLock lock(mutex_);
    std::erase(running_, member);
    arrived_.push_back(DriveResult{member, std::move(result)});
    wake();
  }
  void time_passed() {
    const MutexLock lock(mutex_);
    wake();
  }
  [[nodiscard]] std::optional<DriveResult> take() {
    const MutexLock lock(mutex_);
    if (arrived_.empty()) return std::nullopt;
    std::optional<DriveResult> first(std::move(arrived_.front()));
    arrived_.pop_front();
    return first;
  }
  // False if a result is already waiting. Otherwise `woken` is set when the next one arrives.
  [[nodiscard]] bool wait_on(async::Completion<bool>& woken) {
    const MutexLock lock(mutex_);
    if (!arrived_.empty()) return false;
    waiter_ = &woken;
    return true;
  }
  // The drives being read now, excluding reads that still wait for a thread.
  [[nodiscard]] std::vector<size_t> running() const {
    const MutexLock lock(mutex_);
    return running_;
  }

 private:
  void wake() REQUIRES(mutex_) {
    if (waiter_ != nullptr) std::exchange(waiter_, nullptr)->set(true);
  }
  mutable Mutex mutex_;
  std::deque<DriveResult> arrived_ GUARDED_BY(mutex_);
  std::vector<size_t> running_ GUARDED_BY(mutex_);
  async::Completion<bool>* waiter_ GUARDED_BY(mutex_) = nullptr;
};

template <typename T>
class HedgeTimer final : public async::Timer {
 public:
  HedgeTimer(ReadResults<T>& results, Deadline deadline) : results_(results) {
    async::EventLoop::current().set_timer(*this, deadline);
  }
  ~HedgeTimer() { async::EventLoop::current().clear_timer(*this); }
  HedgeTimer(const HedgeTimer&) = delete;
  HedgeTimer& operator=(const HedgeTimer&) = delete;
  void expired() noexcept override { results_.time_passed(); }

 private:
  ReadResults<T>& results_;
};

template <typename T>
void start_read(Core& core, size_t member, const std::shared_ptr<ReadResults<T>>& results,
                const std::function<Result<T>(size_t)>& read_drive) {
  core.suspects.read_begins(member);
  core.background.run_always([&core, member, results, read_drive] {
    results->began(member);
    Result<T> result = read_drive(member);
    core.suspects.read_ends(member);
    results->deliver(member, std::move(result));
  });
}

inline void mark_suspects(Core& core, const std::vector<size_t>& members) {
  for (const size_t member : members) {
    if (!core.suspects.record_slow_read(member)) continue;
    log::warning("drive.suspect", {{"path", core.instance(member).path},
                                   {"reason", "a read of it takes long; others are asked first"}});
  }
}

}  // namespace detail

// Calls `read_drive` for `drives` in order, moving on after an error or a delay.
template <typename T>
async::Task<HedgedResult<T>> hedged_read(Core& core, std::vector<size_t> drives,
                                         std::function<Result<T>(size_t)> read_drive) {
  const auto results = std::make_shared<detail::ReadResults<T>>();
  const Deadline end = Deadline::after(core.drive_timeout);
  HedgedResult<T> hedged;
  size_t next = 0;
  size_t waiting = 0;
  bool all_tried = false;  // all drives have been tried, and the slow ones marked
  for (;;) {
    if (waiting == 0 && next == drives.size()) co_return hedged;
    if (waiting == 0) {
      detail::start_read<T>(core, drives[next++], results, read_drive);
      ++waiting;
    }
    async::Completion<bool> woken;
    if (results->wait_on(woken)) {
      const Deadline bound = all_tried ? end : Deadline::after(core.suspects.read_wait_max());
      const detail::HedgeTimer<T> timer(*results, bound);
      (void)co_await woken;
    }
    auto finished = results->take();
    if (finished) {
      --waiting;
      if (!finished->result.ok()) {
        hedged.bad.push_back(BadCopy{finished->member, finished->result.error()});
        continue;
      }
      hedged.value.emplace(std::move(finished->result).value());
      hedged.member = finished->member;
      co_return hedged;
    }
    if (all_tried || end.passed(std::chrono::steady_clock::now())) {
      hedged.timed_out = true;
      co_return hedged;
    }
    const std::vector<size_t> late = results->running();
    detail::mark_suspects(core, late);
    all_tried = next == drives.size();
    // A read that waits for a thread would be no faster on another drive.
    if (all_tried || late.empty()) continue;
    detail::start_read<T>(core, drives[next++], results, read_drive);
    ++waiting;
    ++core.suspects.hedged_reads;
  }
}

// The error to report when hedged_read returned no value.
template <typename T>
Error no_copy_error(const Core& core, const HedgedResult<T>& hedged, uint64_t placement,
                    std::string_view what) {
  if (!hedged.bad.empty()) {
    Error why = hedged.bad.front().error.with_context(what);
    // It is the server that may not read its files, not the client.
    if (why.code == Code::kPermissionDenied) why.code = Code::kIo;
    return why;
  }
  if (!hedged.timed_out) return core.too_few_drives(placement);
  return Error(Code::kTimeout,
               drive::timeout_reason(core.drive_timeout) + ": the drive that has it");
}

}  // namespace strata::store::local
