// The marker rows that record a migration's stage in its source and target stores.
// docs/internals/object-format.md has their format. The two never accept writes at the same time:
//
//   source                                target
//   open                                  unfinished: no server starts   claim_target
//   closed: changes are refused           unfinished                     CutoverFence::change
//   copied: the target has everything     unfinished
//   copied                                ready                          open_target
//   finished                              ready, then in use             mark_in_use
//
// A cancel goes back in the other order: close_target, then the source is opened.
//
// `source` is the name of the source location. The stores outlive the tasks.
#pragma once

#include <optional>
#include <string>

#include "common/base/result.h"
#include "common/runtime/async/task.h"
#include "objstore/store/store.h"

namespace strata::migration {

// Requires an empty store, or an unfinished copy of the same source; else kConflict.
[[nodiscard]] async::Task<Status> claim_target(store::Store& target, std::string source);
// Allows servers to start on the target. Idempotent.
[[nodiscard]] async::Task<Status> open_target(store::Store& target, std::string source);
// Marks the target as unfinished again. False, and nothing is changed, if a server has started
// there.
[[nodiscard]] async::Task<Result<bool>> close_target(store::Store& target, std::string source);
// Before a server uses the store. kConflict, saying what to do, if it is an unfinished copy.
[[nodiscard]] async::Task<Status> mark_in_use(store::Store& store);

// The list of volumes that the migration has created in the target; empty at first.
[[nodiscard]] async::Task<Result<std::string>> read_copied_volumes(store::Store& target);
[[nodiscard]] async::Task<Status> write_copied_volumes(store::Store& target, std::string text);

// The marker of a source that rejects writes.
struct CutoverMarker {
  enum class Stage { kClosed, kCopied, kFinished };
  Stage stage = Stage::kClosed;
  std::string to;
  store::Sequence written{};  // distinguishes it from an equal earlier marker
  bool operator==(const CutoverMarker&) const = default;
};

[[nodiscard]] async::Task<Result<std::optional<CutoverMarker>>> read_cutover_marker(
    store::Store& source);
// store::kReasonRaced if another process has changed it since `before` was read.
[[nodiscard]] async::Task<Status> write_cutover_marker(store::Store& source,
                                                       std::optional<CutoverMarker> before,
                                                       std::optional<CutoverMarker> next);

}  // namespace strata::migration
