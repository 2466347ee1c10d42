// CommitCount: counts commits in flight, so that a caller of Store::refuse_changes can wait for
// them.
//
// Thread rule: any thread.
#pragma once

#include <atomic>
#include <cstdint>

namespace strata::store {

class CommitCount {
 public:
  // Counts one commit. Create it before checking whether the store accepts changes. Both accesses
  // are sequentially consistent, so either the commit sees the refusal or any() sees the commit.
  class Guard {
   public:
    explicit Guard(CommitCount& commits) noexcept : commits_(commits) {
      commits_.count_.fetch_add(1);
    }
    ~Guard() { commits_.count_.fetch_sub(1); }
    Guard(const Guard&) = delete;
    Guard& operator=(const Guard&) = delete;

   private:
    CommitCount& commits_;
  };
  [[nodiscard]] bool any() const noexcept { return count_.load() != 0; }

 private:
  std::atomic<uint64_t> count_{0};
};

}  // namespace strata::store
