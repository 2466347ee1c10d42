// Timed versions: a kind of enabled versioning in which each version's id holds the time at which
// it was made. Azure names versions by these times.
//
// Times are ticks of 100 ns since 1970. They grow with each version of a key, whatever the clock
// does.
#pragma once

#include <cstdint>
#include <string_view>

#include "objstore/object/records/types.h"

namespace strata::object {

[[nodiscard]] bool has_timed_versions(const BucketSettings& settings) noexcept;
void enable_timed_versions(BucketSettings& settings);

// The time in the version's id. If the id has none, the time of its last write.
[[nodiscard]] uint64_t tick_of_version(std::string_view id, WallTime modified) noexcept;

}  // namespace strata::object
