// The binary encoding and size limit of each kind of extra.
#include "objstore/object/records/record_extras.h"

#include <fmt/format.h>

#include "objstore/object/records/names.h"
#include "objstore/object/records/tags.h"

namespace strata::object {
namespace {

// Numbers on disk: never reused, never changed.
enum class Kind : uint8_t {
  kOwner = 1,
  kTags = 2,
  kAcl = 3,
  kRetention = 4,
  kLegalHold = 5,
  kEncryption = 6,
  kDeleteMarker = 7,
  kNullStamp = 8,
  kMetageneration = 9,
  kCustomTime = 10,
  kEventHold = 11,
  kSoftDeletion = 12,
  kAzure = 13,
  kExtents = 14,
  kSharesBlobs = 15,
  kSnapshots = 16,
  kRestore = 17,
  kReplication = 18,
  kUpdated = 19,
};
constexpr uint8_t kKindsMax = 19;
constexpr size_t kTagsBytesMax = 16 * kKiB;
constexpr size_t kReplicationBytesMax = 16 * kKiB;
constexpr size_t kRetentionBytesMax = 16;
constexpr size_t kTwoTimesBytesMax = 24;
constexpr std::string_view kHoldEnded = "-";  // an active hold has an empty value

size_t count_extras(const Extras& extras, const VersionMarks& marks) noexcept {
  return (extras.owner.empty() ? 0u : 1u) + (extras.tags.empty() ? 0u : 1u) +
         (extras.acl.empty() ? 0u : 1u) + (extras.retention ? 1u : 0u) +
         (extras.legal_hold ? 1u : 0u) + (extras.encryption.empty() ? 0u : 1u) +
         (marks.delete_marker ? 1u : 0u) + (marks.null_stamp ? 1u : 0u) +
         (marks.metageneration > 1 ? 1u : 0u) + (extras.custom_time ? 1u : 0u) +
         (extras.event_hold ? 1u : 0u) + (marks.soft_deleted ? 1u : 0u) +
         (extras.azure.empty() ? 0u : 1u) + (marks.extents ? 1u : 0u) +
         (marks.shares_blobs ? 1u : 0u) + (marks.snapshots ? 1u : 0u) + (extras.restore ? 1u : 0u) +
         (extras.replication ? 1u : 0u) + (extras.updated ? 1u : 0u);
}

void write_extra(RecordWriter& out, Kind kind, std::string_view value) {
  out.u8(static_cast<uint8_t>(kind));
  out.text(value);
}

std::string encode_tags(const Tags& tags) {
  RecordWriter out;
  out.varint(tags.size());
  for (const auto& [key, value] : tags) {
    out.text(key);
    out.text(value);
  }
  return std::move(out).take();
}

bool decode_tags(std::string_view bytes, Tags& tags) {
  RecordReader in(bytes);
  const uint64_t count = in.varint(kObjectTagsMax);
  for (uint64_t i = 0; i < count && in.ok(); ++i) {
    std::string key(in.text(kTagKeyBytesMax));
    std::string value(in.text(kTagValueBytesMax));
    tags.emplace_back(std::move(key), std::move(value));
  }
  return in.ok() && in.at_end() && count > 0;
}

std::string encode_retention(const Retention& retention) {
  RecordWriter out;
  out.u8(static_cast<uint8_t>(retention.mode));
  out.time(retention.until);
  return std::move(out).take();
}

bool decode_retention(std::string_view bytes, std::optional<Retention>& into) {
  RecordReader in(bytes);
  const uint8_t mode = in.u8();
  into = Retention{static_cast<RetentionMode>(mode), in.time()};
  return in.ok() && in.at_end() && (mode == 1 || mode == 2);
}

std::string encode_time(WallTime time) {
  RecordWriter out;
  out.time(time);
  return std::move(out).take();
}

bool decode_time(std::string_view bytes, std::optional<WallTime>& into) {
  RecordReader in(bytes);
  into = in.time();
  return in.ok() && in.at_end();
}

// Microseconds are appended only if nonzero.
std::string encode_custom_time(const Extras& extras) {
  RecordWriter out;
  out.time(*extras.custom_time);
  if (extras.custom_micros > 0) out.varint(extras.custom_micros);
  return std::move(out).take();
}

bool decode_custom_time(std::string_view bytes, Extras& extras) {
  constexpr uint64_t kMicrosMax = 999;
  RecordReader in(bytes);
  extras.custom_time = in.time();
  if (in.at_end()) return in.ok();
  extras.custom_micros = static_cast<uint16_t>(in.varint(kMicrosMax));
  return in.ok() && in.at_end() && extras.custom_micros > 0;
}

// The value is empty for an active hold, else the time of its release.
bool decode_event_hold(std::string_view bytes, std::optional<EventHold>& into) {
  into.emplace();
  if (bytes.empty()) return true;
  RecordReader in(bytes);
  into = EventHold{false, in.time()};
  return in.ok() && in.at_end();
}

bool decode_soft_deletion(std::string_view bytes, std::optional<SoftDeletion>& into) {
  RecordReader in(bytes);
  into = SoftDeletion{.at = in.time(), .until = in.time()};
  return in.ok() && in.at_end();
}

std::string encode_restore(const Restore& restore) {
  RecordWriter out;
  out.u8(static_cast<uint8_t>(restore.kind));
  out.u8(static_cast<uint8_t>(restore.speed));
  return std::move(out).take() + encode_time(restore.ready) + encode_time(restore.until);
}

bool decode_restore(std::string_view bytes, std::optional<Restore>& into) {
  RecordReader in(bytes);
  const uint8_t kind = in.u8();
  const uint8_t speed = in.u8();
  into = Restore{static_cast<RestoreKind>(kind), static_cast<RestoreSpeed>(speed)};
  into->ready = in.time();
  into->until = in.time();
  return in.ok() && in.at_end() && kind >= 1 && kind <= 3 && speed >= 1 && speed <= 3;
}

std::string encode_replication(const ReplicationState& state) {
  RecordWriter out;
  out.boolean(state.is_replica);
  out.varint(state.destinations.size());
  for (const ReplicaProgress& progress : state.destinations) {
    out.text(progress.bucket);
    out.u8(static_cast<uint8_t>(progress.stage));
    out.varint(progress.round);
  }
  return std::move(out).take();
}

bool decode_replication(std::string_view bytes, ReplicationState& into) {
  RecordReader in(bytes);
  into.is_replica = in.boolean();
  into.destinations.resize(in.varint(kReplicaBucketsMax));
  for (ReplicaProgress& progress : into.destinations) {
    progress.bucket = in.text(kReplicationBytesMax);
    const uint8_t stage = in.u8();
    if (stage < 1 || stage > 3) return false;
    progress.stage = static_cast<ReplicaProgress::Stage>(stage);
    progress.round = in.varint();
  }
  return in.ok() && in.at_end();
}

bool decode_stamp(std::string_view bytes, std::optional<store::Sequence>& into) {
  RecordReader in(bytes);
  into = store::Sequence(in.varint());
  return in.ok() && in.at_end();
}

bool decode_metageneration(std::string_view bytes, uint64_t& into) {
  RecordReader in(bytes);
  into = in.varint();
  return in.ok() && in.at_end() && into > 1;
}

// The size limit of a kind's value.
size_t bytes_max(Kind kind) noexcept {
  switch (kind) {
    case Kind::kOwner:
      return kAccountBytesMax;
    case Kind::kTags:
      return kTagsBytesMax;
    case Kind::kAcl:
      return kAclBytesMax;
    case Kind::kRetention:
    case Kind::kNullStamp:
    case Kind::kMetageneration:
    case Kind::kCustomTime:
    case Kind::kEventHold:
    case Kind::kUpdated:
      return kRetentionBytesMax;
    case Kind::kSoftDeletion:
    case Kind::kRestore:
      return kTwoTimesBytesMax;
    case Kind::kEncryption:
      return kEncryptionBytesMax;
    case Kind::kLegalHold:
      return kHoldEnded.size();
    case Kind::kAzure:
      return kAzureBytesMax;
    case Kind::kReplication:
      return kReplicationBytesMax;
    case Kind::kDeleteMarker:
    case Kind::kExtents:
    case Kind::kSharesBlobs:
    case Kind::kSnapshots:
      return 0;
  }
  return 0;
}

bool set_mark(VersionMarks* marks, bool VersionMarks::* mark) noexcept {
  if (marks == nullptr) return false;
  marks->*mark = true;
  return true;
}

bool take_extra(Kind kind, std::string_view value, Extras& extras, VersionMarks* marks) {
  switch (kind) {
    case Kind::kOwner:
      extras.owner = value;
      return !value.empty();
    case Kind::kTags:
      return decode_tags(value, extras.tags);
    case Kind::kAcl:
      extras.acl = value;
      return !value.empty();
    case Kind::kRetention:
      return decode_retention(value, extras.retention);
    case Kind::kLegalHold:
      extras.legal_hold = value.empty();
      return value.empty() || value == kHoldEnded;
    case Kind::kEncryption:
      extras.encryption = value;
      return !value.empty();
    case Kind::kDeleteMarker:
      return set_mark(marks, &VersionMarks::delete_marker);
    case Kind::kNullStamp:
      return marks != nullptr && decode_stamp(value, marks->null_stamp);
    case Kind::kMetageneration:
      return marks != nullptr && decode_metageneration(value, marks->metageneration);
    case Kind::kCustomTime:
      return decode_custom_time(value, extras);
    case Kind::kEventHold:
      return decode_event_hold(value, extras.event_hold);
    case Kind::kSoftDeletion:
      return marks != nullptr && decode_soft_deletion(value, marks->soft_deleted);
    case Kind::kAzure:
      extras.azure = value;
      return !value.empty();
    case Kind::kExtents:
      return set_mark(marks, &VersionMarks::extents);
    case Kind::kSharesBlobs:
      return set_mark(marks, &VersionMarks::shares_blobs);
    case Kind::kSnapshots:
      return set_mark(marks, &VersionMarks::snapshots);
    case Kind::kRestore:
      return decode_restore(value, extras.restore);
    case Kind::kReplication:
      return decode_replication(value, extras.replication.emplace());
    case Kind::kUpdated:
      return decode_time(value, extras.updated);
  }
  return false;
}

// Calls take(kind, value) for each entry of a list, as long as the reader is good.
template <typename Take>
void for_each_extra(RecordReader& in, bool may_be_empty, Take take) {
  const uint64_t count = in.varint(kKindsMax);
  if (count == 0 && !may_be_empty) in.fail();
  uint8_t last = 0;
  for (uint64_t i = 0; i < count && in.ok(); ++i) {
    const uint8_t kind = in.u8();
    if (kind <= last || kind > kKindsMax) return in.fail();
    last = kind;
    const std::string_view value = in.text(bytes_max(static_cast<Kind>(kind)));
    if (in.ok()) take(static_cast<Kind>(kind), value);
  }
}

}  // namespace

bool has_extras(const Extras& extras, const VersionMarks& marks) noexcept {
  return count_extras(extras, marks) > 0;
}

bool has_later_extras(const Extras& extras, const VersionMarks& marks) noexcept {
  return marks.metageneration > 1 || extras.custom_time || extras.event_hold ||
         marks.soft_deleted || !extras.azure.empty() || marks.extents || marks.shares_blobs ||
         marks.snapshots || extras.restore || extras.replication || extras.updated;
}

void write_extras(RecordWriter& out, const Extras& extras, const VersionMarks& marks) {
  out.varint(count_extras(extras, marks));
  if (!extras.owner.empty()) write_extra(out, Kind::kOwner, extras.owner);
  if (!extras.tags.empty()) write_extra(out, Kind::kTags, encode_tags(extras.tags));
  if (!extras.acl.empty()) write_extra(out, Kind::kAcl, extras.acl);
  if (extras.retention) write_extra(out, Kind::kRetention, encode_retention(*extras.retention));
  if (extras.legal_hold) {
    write_extra(out, Kind::kLegalHold, *extras.legal_hold ? std::string_view() : kHoldEnded);
  }
  if (!extras.encryption.empty()) write_extra(out, Kind::kEncryption, extras.encryption);
  if (marks.delete_marker) write_extra(out, Kind::kDeleteMarker, "");
  if (marks.null_stamp) {
    RecordWriter stamp;
    stamp.varint(marks.null_stamp->value());
    write_extra(out, Kind::kNullStamp, std::move(stamp).take());
  }
  if (marks.metageneration > 1) {
    RecordWriter number;
    number.varint(marks.metageneration);
    write_extra(out, Kind::kMetageneration, std::move(number).take());
  }
  if (extras.custom_time) write_extra(out, Kind::kCustomTime, encode_custom_time(extras));
  if (extras.event_hold) {
    const EventHold& hold = *extras.event_hold;
    write_extra(out, Kind::kEventHold, hold.on ? std::string() : encode_time(hold.released));
  }
  if (marks.soft_deleted) {
    write_extra(out, Kind::kSoftDeletion,
                encode_time(marks.soft_deleted->at) + encode_time(marks.soft_deleted->until));
  }
  if (!extras.azure.empty()) write_extra(out, Kind::kAzure, extras.azure);
  if (marks.extents) write_extra(out, Kind::kExtents, "");
  if (marks.shares_blobs) write_extra(out, Kind::kSharesBlobs, "");
  if (marks.snapshots) write_extra(out, Kind::kSnapshots, "");
  if (extras.restore) write_extra(out, Kind::kRestore, encode_restore(*extras.restore));
  if (extras.replication) {
    write_extra(out, Kind::kReplication, encode_replication(*extras.replication));
  }
  if (extras.updated) write_extra(out, Kind::kUpdated, encode_time(*extras.updated));
}

void read_extras(RecordReader& in, Extras& extras, VersionMarks* marks, bool may_be_empty) {
  for_each_extra(in, may_be_empty, [&](Kind kind, std::string_view value) {
    if (!take_extra(kind, value, extras, marks)) in.fail();
  });
}

ExtrasSummary read_extras_summary(RecordReader& in, bool may_be_empty) {
  ExtrasSummary summary;
  for_each_extra(in, may_be_empty, [&](Kind kind, std::string_view value) {
    if (kind == Kind::kOwner) summary.owner = value;
    if (kind == Kind::kDeleteMarker) summary.delete_marker = true;
  });
  return summary;
}

Status check_extras(const Extras& extras) {
  TRY(check_tags(extras.tags, kObjectTagsMax));
  if (extras.owner.size() > kAccountBytesMax || extras.acl.size() > kAclBytesMax ||
      extras.encryption.size() > kEncryptionBytesMax || extras.azure.size() > kAzureBytesMax) {
    return Error(Code::kTooLarge,
                 fmt::format("an object's access control list has at most {} bytes", kAclBytesMax));
  }
  return {};
}

}  // namespace strata::object
