// Insertion and removal in the binary heap of timers.
#include "common/runtime/async/timer_heap.h"

namespace strata::async {

TimerHeap::~TimerHeap() {
  for (const Entry& entry : heap_) entry.timer->index_ = Timer::kUnset;
}

void TimerHeap::set(Timer& timer, SteadyTime when) {
  clear(timer);
  const Entry entry{when, &timer};
  heap_.push_back(entry);
  sift_up(heap_.size() - 1, entry);
}

void TimerHeap::clear(Timer& timer) noexcept {
  const size_t index = timer.index_;
  if (index == Timer::kUnset) return;
  timer.index_ = Timer::kUnset;
  const Entry last = heap_.back();
  heap_.pop_back();
  if (last.timer == &timer) return;
  // The last one fills the gap, and may belong above or below it.
  if (index > 0 && last.when < heap_[(index - 1) / 2].when) {
    sift_up(index, last);
  } else {
    sift_down(index, last);
  }
}

void TimerHeap::put(size_t index, Entry entry) noexcept {
  heap_[index] = entry;
  entry.timer->index_ = index;
}

void TimerHeap::sift_up(size_t index, Entry entry) noexcept {
  while (index > 0) {
    const size_t parent = (index - 1) / 2;
    if (!(entry.when < heap_[parent].when)) break;
    put(index, heap_[parent]);
    index = parent;
  }
  put(index, entry);
}

void TimerHeap::sift_down(size_t index, Entry entry) noexcept {
  for (;;) {
    size_t child = 2 * index + 1;
    if (child >= heap_.size()) break;
    if (child + 1 < heap_.size() && heap_[child + 1].when < heap_[child].when) ++child;
    if (!(heap_[child].when < entry.when)) break;
    put(index, heap_[child]);
    index = child;
  }
  put(index, entry);
}

}  // namespace strata::async
