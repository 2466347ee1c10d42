// ThreadChecker's slow path: records the first owner, or fails the check.
#include "common/base/thread_checker.h"

#include "common/base/check.h"

namespace strata {

void ThreadChecker::take(std::source_location where) const noexcept {
  std::thread::id nobody;
  if (owner_.compare_exchange_strong(nobody, std::this_thread::get_id(), std::memory_order_relaxed))
    return;
  check_failed("on the owner's thread", where.file_name(), static_cast<int>(where.line()),
               "this state belongs to another thread");
}

}  // namespace strata
