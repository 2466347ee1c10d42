// Applies a Hierarchy to a write. A task's arguments outlive it.
#pragma once

#include <string>

#include "common/runtime/records/race_retry.h"
#include "objstore/object/records/hierarchy.h"
#include "objstore/object/store_impl.h"

namespace strata::object {

inline constexpr std::string_view kReasonNoParent = "no_parent";

// Checks that `record` may become the key's current version: kReasonNoParent, kReasonPathConflict.
// The caller holds the key's lock, and the bucket's, which keeps Trees from removing the parent.
[[nodiscard]] async::Task<Status> check_hierarchy(ObjectStore::Impl& impl,
                                                  const Hierarchy& hierarchy,
                                                  const std::string& bucket, const std::string& key,
                                                  const MaybeRecord& current,
                                                  const ObjectRecord& record);

enum class Parents : uint8_t { kAll, kImplied };
// Stores missing parents from the top down, without events. The caller holds no lock.
[[nodiscard]] async::Task<Status> make_parents(ObjectStore::Impl& impl, const Hierarchy& hierarchy,
                                               const std::string& bucket, const std::string& key,
                                               Parents which);

// Like records::retry_on_race(), but also makes the parents that an attempt misses.
template <typename Attempt>
auto retry_with_parents(ObjectStore::Impl& impl, const std::string& bucket, const std::string& key,
                        const Conditions& conditions, const Attempt& attempt)
    -> decltype(attempt()) {
  for (int left = records::kRaceAttemptsMax; left > 0; --left) {
    auto outcome = co_await attempt();
    if (records::was_raced(outcome)) continue;
    if (outcome.ok() || outcome.error().reason != kReasonNoParent) co_return std::move(outcome);
    CO_TRY(co_await make_parents(impl, *conditions.hierarchy, bucket, key, Parents::kAll));
  }
  co_return Error(Code::kBusy, "others keep changing the same key or its directory; try again");
}

}  // namespace strata::object
