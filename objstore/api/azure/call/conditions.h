// Parses and evaluates the preconditions of a blob request: If-* headers, lease id and tags.
//
// Source: "Specifying conditional headers for Blob service operations".
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/result.h"
#include "common/net/http/message.h"
#include "common/runtime/io/clock.h"
#include "objstore/api/azure/call/blob_state.h"
#include "objstore/api/azure/call/call.h"
#include "objstore/api/azure/request/tag_query.h"
#include "objstore/object/records/types.h"

namespace strata::azure {

struct BlobConditions {
  std::optional<std::string> if_match;       // a list as sent, or "*"
  std::optional<std::string> if_none_match;  // likewise
  std::optional<io::WallTime> if_modified_since;
  std::optional<io::WallTime> if_unmodified_since;
  std::optional<io::WallTime> if_tier_modified_since;
  std::optional<io::WallTime> if_tier_unmodified_since;
  std::optional<TagQuery> tags;
  std::string lease_id;     // empty if not sent
  bool needs_lease = true;  // false: this write, like a read, may omit an active lease's id
};

// prefix: "" for the blob itself, "x-ms-source-" for a copy source. Fails with InvalidHeaderValue.
[[nodiscard]] Result<BlobConditions> parse_conditions(const http::Headers& headers,
                                                      std::string_view prefix = "");

// The conditions on the call's own blob, without one that its operation ignores.
[[nodiscard]] Result<BlobConditions> parse_conditions(const Call& call);

// UnsatisfiableCondition for a read with "If-None-Match: *", whether or not the blob exists.
[[nodiscard]] Status check_satisfiable(const Call& call);

// Checks a read. Fails with ConditionNotMet (412 or 304), or because the lease id is wrong.
[[nodiscard]] Status check_read(const BlobConditions& conditions, const object::ObjectInfo& info,
                                const BlobState& state, io::WallTime now);

enum class Change : uint8_t {
  kNewVersion,  // resets the state, except for lease and creation time
  kOfVersion,   // modifies an existing version, which keeps its state
  kOfState,     // likewise, but not its bytes, so it keeps its KeptValidators too
};

// Checks a write. info: null if the blob does not exist.
[[nodiscard]] Status check_write(const BlobConditions& conditions, const object::ObjectInfo* info,
                                 const BlobState& state, io::WallTime now,
                                 Change change = Change::kOfVersion);

// Updates a blob's state as part of a write. An error cancels the write.
using StateEdit = std::function<Status(const object::ObjectInfo* before, BlobState& state)>;

// Conditions for the object store to evaluate under the key's lock. Everything that `edit` captures
// must outlive the store's call.
[[nodiscard]] object::Conditions conditions_of_change(BlobConditions conditions, io::WallTime now,
                                                      Change change, StateEdit edit = {});

// An update of a version's state under these conditions. Set its `edit` to change attributes too.
[[nodiscard]] object::UpdateRequest update_request(const Call& call, object::VersionName name,
                                                   BlobConditions conditions, StateEdit edit = {});

}  // namespace strata::azure
