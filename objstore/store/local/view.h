// View: an immutable snapshot of the membership: the members, their drives, and each drive's role.
// It is replaced under the lock of Order, so every change goes to the drives of exactly one view.
#pragma once

#include <optional>
#include <vector>

#include "objstore/store/local/drive/identity.h"
#include "objstore/store/local/placement.h"

namespace strata::store::local {

// What a drive may be used for.
enum class Role : uint8_t {
  kJoining,  // is given changes; nobody waits for it or reads from it
  kCounted,  // commits wait for it too; nobody reads from it yet
  kServing,
};

// Binds a member to the drive instance (Core::instance) that represents it, in service or not.
struct Assignment {
  drive::MemberRecord member;
  size_t instance = 0;
  Role role = Role::kServing;
};

// One list of members with its placement.
struct Plan {
  Plan(std::vector<Assignment> members, size_t replicas);
  [[nodiscard]] bool holds(size_t instance, uint64_t hash) const;
  // The assignment of this instance, or null.
  [[nodiscard]] const Assignment* assignment_of(size_t instance) const;
  // Whether any `serving` members together hold all data: every placement includes one of them, or
  // no absent member can return.
  [[nodiscard]] bool knows_all(size_t serving) const;
  // Whether nothing of this placement is left: all its drives are lost.
  [[nodiscard]] bool is_lost(uint64_t hash) const;

  std::vector<Assignment> assignments;
  Placement placement;
};

struct View {
  uint64_t layout = 1;  // the number in the identities
  Plan current;
  // The members after the current move. Their drives receive every change from the move's start.
  std::optional<Plan> next;
  bool next_counted = false;  // commits wait for the drives of `next` too
  // Some drive may hold misplaced rows, so scans must check each row's placement.
  bool strays = false;
};

}  // namespace strata::store::local
