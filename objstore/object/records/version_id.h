// Version ids: unguessable strings that embed the version's stamp, so that its row is found without
// a search.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "objstore/store/store.h"

namespace strata::object {

// The id of the one version that a bucket without versions keeps.
inline constexpr std::string_view kNullVersion = "null";

// 32 characters of A-Z a-z 0-9 . _: 12 random bytes with a check value of 4, and the stamp covered
// by a hash of them.
[[nodiscard]] std::string make_version_id(store::Sequence stamp, uint64_t random_1,
                                          uint64_t random_2);
// The same form for timed_versions.h: the time takes the place of 8 random bytes.
[[nodiscard]] std::string make_timed_version_id(store::Sequence stamp, uint64_t tick,
                                                uint64_t random);
// nullopt for every other kind of id.
[[nodiscard]] std::optional<uint64_t> tick_of_version_id(std::string_view id) noexcept;
// The stamp that an id of that form would have; nullopt for every other text.
[[nodiscard]] std::optional<store::Sequence> stamp_of_version_id(std::string_view id) noexcept;
// Whether the check value is right. It is not in a made-up id, nor in one from an older release.
[[nodiscard]] bool has_version_check(std::string_view id) noexcept;

// A marker names the place of a version in a listing, also once the version is deleted or replaced.
// It is the version's id, but for "null", which holds no stamp: that becomes "null.STAMP".
[[nodiscard]] std::string version_marker(std::string_view id, store::Sequence stamp);
// nullopt if the text is no such marker.
[[nodiscard]] std::optional<store::Sequence> stamp_of_version_marker(
    std::string_view marker) noexcept;
[[nodiscard]] std::string_view id_of_version_marker(std::string_view marker) noexcept;

// Converts between a snapshot's id and its time, in ticks of 100 ns since 1970.
[[nodiscard]] std::string snapshot_id(uint64_t tick);
[[nodiscard]] std::optional<uint64_t> tick_of_snapshot(std::string_view id) noexcept;

}  // namespace strata::object
