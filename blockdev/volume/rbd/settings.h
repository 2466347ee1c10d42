// The settings of Ceph's client that volumes need, because other values lose acknowledged writes.
//
// librbd takes a setting from the image, else from its pool (both `rbd config`), else from the
// connection. It reads these when the image is opened.
//
// Thread rule: any thread; both functions wait for the cluster.
#pragma once

#include <array>

#include "blockdev/volume/rbd/image.h"
#include "common/net/ceph/cluster.h"

namespace strata::rbd {

inline constexpr auto kRequiredSettings = std::to_array<ceph::Preference>({
    // librbd goes on after an update of the object map has timed out, and the object is then lost.
    // A pool or an image cannot set this one.
    {"rados_osd_op_timeout", ceph::Preference::kAnyValue, "0"},
    // librbd tells a flush of a cached write that failed only if some cached write is in flight
    // when the flush arrives (WriteAroundObjectDispatch::flush). Its other caches keep data for
    // reads, which another server's writes do not replace.
    {"rbd_cache", ceph::Preference::kAnyValue, "false"},
    // With it a flush reaches only this machine's disk.
    {"rbd_persistent_cache_mode", ceph::Preference::kAnyValue, "disabled"},
    // This fences the last writer.
    {"rbd_blocklist_on_break_lock", ceph::Preference::kAnyValue, "true"},
});

// Stores the required value with the image wherever its pool or the image itself has another, and
// logs that. It applies to handles that are opened afterwards.
[[nodiscard]] Status restore_required_settings(Image& image);

// kConflict, naming the setting, if one has another value.
[[nodiscard]] Status check_required_settings(Image& image);

}  // namespace strata::rbd
