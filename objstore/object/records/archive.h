// Archive storage classes: whether a version is readable, and the states of a restore. The state is
// derived from the record and the clock, so no write is needed when a restore completes or expires.
#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <string_view>

#include "common/base/result.h"
#include "objstore/object/records/types.h"

namespace strata::object {

struct ArchiveRules {
  // Whether archived versions of this bucket need a restore; empty: never. Called from any thread,
  // also under a key's lock: it must not block.
  std::function<bool(std::string_view bucket)> need_restore{};
  bool at_once = false;  // restores complete instantly

  [[nodiscard]] bool applies_to(std::string_view bucket) const {
    return need_restore && need_restore(bucket);
  }
  [[nodiscard]] bool delays_restores_in(std::string_view bucket) const {
    return !at_once && applies_to(bucket);
  }
};

[[nodiscard]] inline bool is_archive_class(std::string_view storage_class) noexcept {
  return storage_class == "GLACIER" || storage_class == "DEEP_ARCHIVE";
}

// Stored in Restore::ready once the restore-completed event has been raised.
inline constexpr WallTime kRestoreAnnounced{};

// Whether the version is unreadable in a bucket whose archived versions need a restore.
[[nodiscard]] bool is_offline(const Attributes& attributes, const Extras& extras,
                              WallTime now) noexcept;
// kConflict with reason::kInGlacier or reason::kInDeepArchive.
[[nodiscard]] Error offline_error(const Attributes& attributes);

// The temporary copy that is being made or has not expired; null: there is none.
[[nodiscard]] const Restore* temporary_copy(const Attributes& attributes, const Extras& extras,
                                            WallTime now) noexcept;
// The move to an online class that is in progress; null: there is none.
[[nodiscard]] const Restore* pending_rehydration(const Extras& extras, WallTime now) noexcept;

// Sets a storage class as GCS does: its archive class is readable without a restore.
void set_online_class(std::string_view storage_class, Attributes& attributes, Extras& extras);

struct RestoreOptions {
  RestoreSpeed speed = RestoreSpeed::kStandard;
  std::optional<std::chrono::days> days;  // lifetime of the restored copy
  bool takes_time = false;
};
// S3's restore: begins one, speeds up the one in progress, or gives the finished copy a new end.
// Returns whether the copy was there before. Errors: reason::kNotArchived, kRestoreInProgress,
// kNoSuchSpeed, and kInvalidArgument without days.
[[nodiscard]] Result<bool> restore_archived(const RestoreOptions& options,
                                            const Attributes& attributes, Extras& extras,
                                            WallTime now);

}  // namespace strata::object
