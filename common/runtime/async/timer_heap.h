// TimerHeap: timers in the order of their times; setting and clearing one allocates nothing.
//
// A binary heap whose timers know their index in it. Most deadlines are later than all that are
// set, so setting one mostly costs one step.
//
// Thread rule: one thread.
#pragma once

#include <cstddef>
#include <vector>

#include "common/base/deadline.h"

namespace strata::async {

// A point in time at which something is called on the loop. Not movable while it is set.
class Timer {
 public:
  virtual void expired() noexcept = 0;

 protected:
  ~Timer() = default;

 private:
  friend class TimerHeap;
  static constexpr size_t kUnset = static_cast<size_t>(-1);
  size_t index_ = kUnset;
};

class TimerHeap {
 public:
  TimerHeap() = default;
  // Timers that are still set are cleared and never expire.
  ~TimerHeap();
  TimerHeap(const TimerHeap&) = delete;
  TimerHeap& operator=(const TimerHeap&) = delete;

  // Sets the timer, which may be set already.
  void set(Timer& timer, SteadyTime when);
  void clear(Timer& timer) noexcept;

  [[nodiscard]] bool empty() const noexcept { return heap_.empty(); }
  [[nodiscard]] size_t size() const noexcept { return heap_.size(); }
  // The earliest; only where the heap is not empty.
  [[nodiscard]] Timer& first() const noexcept { return *heap_.front().timer; }
  [[nodiscard]] SteadyTime first_time() const noexcept { return heap_.front().when; }

 private:
  // The time is stored here, so that comparisons do not dereference timers.
  struct Entry {
    SteadyTime when;
    Timer* timer;
  };
  void put(size_t index, Entry entry) noexcept;
  // Moves the entry up or down until the heap is ordered.
  void sift_up(size_t index, Entry entry) noexcept;
  void sift_down(size_t index, Entry entry) noexcept;

  std::vector<Entry> heap_;
};

}  // namespace strata::async
