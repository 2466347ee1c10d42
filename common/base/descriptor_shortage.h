// A process-wide signal that file descriptors have run out. All ports and drives share one limit
// (descriptors.h). A listener, index or request that cannot get a descriptor reports it here, and
// the servers respond by closing idle connections.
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
