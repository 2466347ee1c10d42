// Restore durations and state transitions of archived versions.
#include "objstore/object/records/archive.h"

#include <algorithm>

namespace strata::object {
namespace {

// The longest restore times in the S3 User Guide, under "Archive retrieval options".
std::chrono::minutes restore_time(bool deep, RestoreSpeed speed) noexcept {
  if (speed == RestoreSpeed::kExpedited) return std::chrono::minutes(5);
  if (speed == RestoreSpeed::kStandard) return std::chrono::hours(deep ? 12 : 5);
  return std::chrono::hours(deep ? 48 : 12);
}

// S3 rounds up to midnight UTC.
WallTime end_of_copy(WallTime ready, std::chrono::days days) noexcept {
  return std::chrono::ceil<std::chrono::days>(ready + days);
}

bool is_always_online(const Extras& extras) noexcept {
  return extras.restore && extras.restore->kind == RestoreKind::kNotNeeded;
}

}  // namespace

const Restore* temporary_copy(const Attributes& attributes, const Extras& extras,
                              WallTime now) noexcept {
  const bool there = extras.restore && extras.restore->kind == RestoreKind::kTemporaryCopy &&
                     now < extras.restore->until && is_archive_class(attributes.storage_class);
  return there ? &*extras.restore : nullptr;
}

const Restore* pending_rehydration(const Extras& extras, WallTime now) noexcept {
  const bool pending = extras.restore && extras.restore->kind == RestoreKind::kRehydration &&
                       now < extras.restore->ready;
  return pending ? &*extras.restore : nullptr;
}

bool is_offline(const Attributes& attributes, const Extras& extras, WallTime now) noexcept {
  if (pending_rehydration(extras, now) != nullptr) return true;
  if (!is_archive_class(attributes.storage_class) || is_always_online(extras)) return false;
  const Restore* const copy = temporary_copy(attributes, extras, now);
  return copy == nullptr || now < copy->ready;
}

Error offline_error(const Attributes& attributes) {
  return {Code::kConflict,
          attributes.storage_class == "GLACIER" ? reason::kInGlacier : reason::kInDeepArchive,
          "The operation is not valid for the object's storage class"};
}

void set_online_class(std::string_view storage_class, Attributes& attributes, Extras& extras) {
  const bool archive = is_archive_class(storage_class);
  // A client that writes back the class it has read changes nothing.
  if (archive && is_archive_class(attributes.storage_class)) return;
  if (attributes.storage_class == storage_class) return;
  attributes.storage_class = storage_class;
  extras.restore.reset();
  if (archive) extras.restore = Restore{.kind = RestoreKind::kNotNeeded};
}

Result<bool> restore_archived(const RestoreOptions& options, const Attributes& attributes,
                              Extras& extras, WallTime now) {
  Error in_progress(Code::kConflict, reason::kRestoreInProgress,
                    "Object restore is already in progress");
  if (pending_rehydration(extras, now) != nullptr) return in_progress;
  if (!is_archive_class(attributes.storage_class)) {
    return Error(Code::kConflict, reason::kNotArchived,
                 "Restore is not allowed for the object's current storage class");
  }
  if (!options.days) return Error(Code::kInvalidArgument, "A restore from this class needs Days.");
  const bool deep = attributes.storage_class == "DEEP_ARCHIVE";
  if (options.takes_time && deep && options.speed == RestoreSpeed::kExpedited) {
    return Error(Code::kInvalidArgument, reason::kNoSuchSpeed,
                 "Retrieval option is not supported by this storage class");
  }
  if (is_always_online(extras)) return true;
  const Restore* const before = temporary_copy(attributes, extras, now);
  if (before != nullptr && before->ready <= now) {
    extras.restore->until = end_of_copy(now, *options.days);
    return true;
  }
  WallTime ready = now;
  if (options.takes_time) {
    if (before != nullptr && options.speed >= before->speed) return in_progress;
    ready += restore_time(deep, options.speed);
    if (before != nullptr) ready = std::min(ready, before->ready);
  }
  extras.restore =
      Restore{RestoreKind::kTemporaryCopy, options.speed, ready, end_of_copy(ready, *options.days)};
  return false;
}

}  // namespace strata::object
