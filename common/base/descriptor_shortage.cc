// The process-wide counter of descriptor shortage reports.
#include "common/base/descriptor_shortage.h"

#include <atomic>

namespace strata {
namespace {

std::atomic<uint64_t>& shortage_reports() noexcept {
  static std::atomic<uint64_t> count{0};
  return count;
}

}  // namespace

void report_descriptor_shortage() noexcept {
  shortage_reports().fetch_add(1, std::memory_order_relaxed);
}

uint64_t descriptor_shortage_reports() noexcept {
  return shortage_reports().load(std::memory_order_relaxed);
}

}  // namespace strata
