// Barriers for membership changes: wait until every drive in service has reached a point in the
// commit order.
//
// Thread rule: threads that may block, never a committer's or an event loop's.
#pragma once

#include <functional>
#include <memory>

#include "objstore/store/local/core.h"

namespace strata::store::local {

// The timeout for each drive in the calls below.
inline constexpr Duration kDriveWait = std::chrono::seconds(30);

// The instances in service of both plans of each view.
[[nodiscard]] std::vector<size_t> instances_in(const Core& core,
                                               std::initializer_list<const View*> views);

// Puts the view in force and, as the next change, a marker that goes to all its drives. Returns
// once each of them has flushed everything up to the marker or has gone out of service. kTimeout
// when that takes too long; the view is in force all the same.
[[nodiscard]] Status pass_barrier(Core& core, std::unique_ptr<View> view);

// A log says that a change succeeded only in a later entry. If one has since the last marker, this
// sends the drives that serve another. It does not wait, so any thread may call it.
void send_receipt(Core& core);

// See ReplicaSet::flush.
[[nodiscard]] Status flush_changes(Core& core, Duration wait);

// Runs the function on the thread that writes the drive's index, between two groups of changes, and
// waits for it. kIo when the drive is out of service, kTimeout when it takes too long: it may then
// still run, so it holds what it uses.
[[nodiscard]] Status run_on_drive(Core& core, size_t instance,
                                  std::function<Status(drive::Index&)> function);

}  // namespace strata::store::local
