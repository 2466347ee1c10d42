// Operation: the columns that the operation tables of all APIs share. An API's row derives from it
// and adds the route and the handler. docs/reference/operations.md explains the columns to users.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

namespace strata::gateway {

// What profiles set latencies and rates for. kHead reads metadata; kPart writes to an unfinished
// upload; kManage is about buckets and their settings.
enum class OperationKind : uint8_t { kRead, kHead, kList, kWrite, kPart, kDelete, kManage };
inline constexpr auto kKindNames =
    std::to_array<std::string_view>({"read", "head", "list", "write", "part", "delete", "manage"});

// Sources: Azure's "Map each REST operation to a price", Google's "Cloud Storage pricing".
enum class PriceClass : uint8_t {
  kFree,
  kWrite,     // of an object, a part or a block; a copy; a new bucket
  kRestore,   // shown as a write, but an archive may have its own price for it
  kChunk,     // continues a resumable upload or a rewrite, which Google bills once
  kList,      // of buckets, objects, versions, uploads or parts
  kChange,    // of settings or metadata, which Azure bills as "other"
  kRead,      // of an object
  kDescribe,  // any other query
  // The EBS direct API.
  kSnapshotList,
  kSnapshotRead,
  kSnapshotWrite,
  kNotPriced,  // the cloud bills it, but the estimate leaves it out
};
inline constexpr auto kPriceClassNames = std::to_array<std::string_view>(
    {"free", "write", "write", "chunk", "list", "change", "read", "describe", "snapshot_list",
     "snapshot_read", "snapshot_write", "not_priced"});

[[nodiscard]] constexpr std::string_view name_of(OperationKind kind) {
  return kKindNames.at(static_cast<size_t>(kind));
}
[[nodiscard]] constexpr std::string_view name_of(PriceClass price) {
  return kPriceClassNames.at(static_cast<size_t>(price));
}

// As in RFC 9110, section 9.2: what a repeated request does to the state, whatever its response.
enum class Idempotence : uint8_t { kReadOnly, kIdempotent, kNone };

// The faults that only some operations can have, as bits.
enum SpecialFault : uint8_t { kErrorIn200 = 1, kKeyErrors = 2, kShortPage = 4, kEmptyPage = 8 };

struct OperationTraits {
  OperationKind kind = OperationKind::kManage;
  PriceClass price = PriceClass::kFree;
  Idempotence idempotence = Idempotence::kIdempotent;
  uint8_t special_faults = 0;

  [[nodiscard]] constexpr bool is_read_only() const {
    return idempotence == Idempotence::kReadOnly;
  }
  [[nodiscard]] constexpr bool is_idempotent() const { return idempotence != Idempotence::kNone; }

  // These return a variant of a preset.
  [[nodiscard]] constexpr OperationTraits priced(PriceClass other) const {
    return {kind, other, idempotence, special_faults};
  }
  [[nodiscard]] constexpr OperationTraits not_idempotent() const {
    return {kind, price, Idempotence::kNone, special_faults};
  }
  [[nodiscard]] constexpr OperationTraits with(SpecialFault fault) const {
    return {kind, price, idempotence, static_cast<uint8_t>(special_faults | fault)};
  }
};

// Rows have static storage. Several rows may share a name, if several routes lead to an operation.
struct Operation : OperationTraits {
  constexpr Operation(std::string_view own_name, OperationTraits preset,
                      std::string_view policy_action = {})
      : OperationTraits(preset), name(own_name), action(policy_action) {}

  std::string_view name;    // as its cloud names it
  std::string_view action;  // to authorize; if empty, see Api::action_of()
};

// The vocabulary of the tables.
namespace presets {

using enum SpecialFault;
using gateway::PriceClass;

// clang-format off
inline constexpr OperationTraits kReadsObject{OperationKind::kRead, PriceClass::kRead, Idempotence::kReadOnly};
inline constexpr OperationTraits kDescribes{OperationKind::kHead, PriceClass::kDescribe, Idempotence::kReadOnly};
inline constexpr OperationTraits kLists{OperationKind::kList, PriceClass::kList, Idempotence::kReadOnly};
inline constexpr OperationTraits kListsObjects = kLists.with(kShortPage).with(kEmptyPage);
inline constexpr OperationTraits kWritesObject{OperationKind::kWrite, PriceClass::kWrite};
inline constexpr OperationTraits kChangesObject{OperationKind::kWrite, PriceClass::kChange};
inline constexpr OperationTraits kWritesPart{OperationKind::kPart, PriceClass::kWrite};
inline constexpr OperationTraits kContinuesUpload{OperationKind::kPart, PriceClass::kChunk};
inline constexpr OperationTraits kDeletes{OperationKind::kDelete, PriceClass::kFree};
inline constexpr OperationTraits kAddsBucket{OperationKind::kManage, PriceClass::kWrite};
inline constexpr OperationTraits kRemovesBucket{OperationKind::kManage, PriceClass::kFree};
inline constexpr OperationTraits kGetsSetting{OperationKind::kManage, PriceClass::kDescribe, Idempotence::kReadOnly};
inline constexpr OperationTraits kSetsSetting{OperationKind::kManage, PriceClass::kChange};
inline constexpr OperationTraits kRemovesSetting{OperationKind::kManage, PriceClass::kFree};
// Each call in a batch is billed, and meets fault rules, by its own row.
inline constexpr OperationTraits kRunsBatch{OperationKind::kManage, PriceClass::kFree};
// For the APIs whose requests are free, or not priced (Api::is_priced).
inline constexpr OperationTraits kFreeGet = kDescribes.priced(PriceClass::kFree);
inline constexpr OperationTraits kFreeList = kLists.priced(PriceClass::kFree);
inline constexpr OperationTraits kFreeWrite = kWritesObject.priced(PriceClass::kFree);
// clang-format on

}  // namespace presets
}  // namespace strata::gateway
