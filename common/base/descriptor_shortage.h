// All ports and drives of the process draw on the same descriptors (descriptors.h). A listener,
// an index or a request that cannot get one reports it here, and the servers that have idle
// connections close them.
//
// Thread rule: any thread; nothing blocks.
#pragma once

#include <cstdint>

namespace strata {

// Call it at every failed attempt: a shortage lasts only as long as reports keep coming.
void report_descriptor_shortage() noexcept;
// The number of reports so far.
[[nodiscard]] uint64_t descriptor_shortage_reports() noexcept;

}  // namespace strata
