// The object store's basic types, limits and error reasons. Independent of HTTP.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/digest/checksum.h"
#include "common/runtime/io/clock.h"
#include "objstore/object/records/bucket_settings.h"

namespace strata::bucket_config {
struct Replication;
}  // namespace strata::bucket_config

namespace strata::object {

// Limits: S3's own where it has one.
inline constexpr size_t kKeyBytesMax = 1024;
inline constexpr size_t kUserMetadataBytesMax = 8 * kKiB;  // S3 itself takes less
inline constexpr uint64_t kSinglePutBytesMax = 5 * kGiB;
inline constexpr uint64_t kPartBytesMin = 5 * kMiB;  // except the last part
inline constexpr uint64_t kPartBytesMax = 5 * kGiB;
inline constexpr uint32_t kPartNumberMax = 10'000;
inline constexpr uint64_t kObjectBytesMax = 50 * kTiB;
inline constexpr size_t kListKeysMax = 1000;
inline constexpr size_t kDeleteKeysMax = 1000;
inline constexpr size_t kBucketsMax = 10'000;
inline constexpr size_t kObjectTagsMax = 10;
inline constexpr size_t kBucketTagsMax = 50;
inline constexpr size_t kTagKeyCharactersMax = 128;
inline constexpr size_t kTagValueCharactersMax = 256;
inline constexpr size_t kAclBytesMax = 32 * kKiB;        // the document, opaque here
inline constexpr size_t kEncryptionBytesMax = 8 * kKiB;  // likewise
inline constexpr size_t kAzureBytesMax = 8 * kKiB;       // likewise
inline constexpr size_t kExtentsMax = 50'000;            // of an object that is composed
inline constexpr size_t kRetentionDaysMax = 36'500;
inline constexpr size_t kRetentionYearsMax = 100;

// Reasons that refine an Error's code in this library; each API maps them to its own errors.
namespace reason {
inline constexpr std::string_view kNoSuchBucket = "no_such_bucket";
inline constexpr std::string_view kNoSuchKey = "no_such_key";
inline constexpr std::string_view kNoSuchUpload = "no_such_upload";
inline constexpr std::string_view kBucketExists = "bucket_already_owned_by_you";
inline constexpr std::string_view kBucketOfAnother = "bucket_already_exists";
inline constexpr std::string_view kTooManyBuckets = "too_many_buckets";
inline constexpr std::string_view kBucketNotEmpty = "bucket_not_empty";
inline constexpr std::string_view kInvalidBucketName = "invalid_bucket_name";
inline constexpr std::string_view kInvalidKey = "invalid_key";
inline constexpr std::string_view kKeyTooLong = "key_too_long";
inline constexpr std::string_view kMetadataTooLarge = "metadata_too_large";
inline constexpr std::string_view kEntityTooLarge = "entity_too_large";
inline constexpr std::string_view kEntityTooSmall = "entity_too_small";
inline constexpr std::string_view kIncompleteBody = "incomplete_body";  // not of the stated length
inline constexpr std::string_view kInvalidPart = "invalid_part";
inline constexpr std::string_view kInvalidPartOrder = "invalid_part_order";
inline constexpr std::string_view kWrongTotalSize = "wrong_total_size";  // of an upload's parts
inline constexpr std::string_view kInvalidPartNumber = "invalid_part_number";
inline constexpr std::string_view kInvalidRange = "invalid_range";
inline constexpr std::string_view kBadDigest = "bad_digest";  // a checksum the caller sent
inline constexpr std::string_view kConditionalConflict = "conditional_request_conflict";
inline constexpr std::string_view kCopyToItself = "copy_to_itself";
inline constexpr std::string_view kNoSuchVersion = "no_such_version";
inline constexpr std::string_view kInvalidVersionId = "invalid_version_id";
// The current version is a delete marker: there is no object, but the marker can be reported.
inline constexpr std::string_view kDeleted = "deleted";
inline constexpr std::string_view kIsDeleteMarker = "is_delete_marker";  // the version asked for
inline constexpr std::string_view kInvalidTag = "invalid_tag";
inline constexpr std::string_view kTooManyTags = "too_many_tags";
inline constexpr std::string_view kLocked = "object_locked";  // by retention or a legal hold
inline constexpr std::string_view kInvalidBucketState = "invalid_bucket_state";
inline constexpr std::string_view kBucketNotLockable = "bucket_without_object_lock";
inline constexpr std::string_view kInvalidLockRequest = "invalid_lock_request";
inline constexpr std::string_view kInvalidCopyRange = "invalid_copy_range";
inline constexpr std::string_view kHasSnapshots = "has_snapshots";  // they must be removed too
inline constexpr std::string_view kNotComposed = "not_composed";    // its bytes cannot be changed
inline constexpr std::string_view kTooManyBlocks = "too_many_blocks";
inline constexpr std::string_view kEventBacklog = "event_backlog";  // too many events wait
// For archived versions: see archive.h.
inline constexpr std::string_view kInGlacier = "in_glacier";
inline constexpr std::string_view kInDeepArchive = "in_deep_archive";
inline constexpr std::string_view kNotArchived = "not_archived";
inline constexpr std::string_view kRestoreInProgress = "restore_under_way";
inline constexpr std::string_view kNoSuchSpeed = "no_such_restore_speed";
// The drives that hold the data are out of service or missing: store::kReasonTooFewDrives.
inline constexpr std::string_view kTooFewDrives = "too_few_drives";
}  // namespace reason

using io::WallTime;

// Content headers and user metadata from the client; empty means absent.
struct Attributes {
  std::string content_type;
  std::string content_encoding;
  std::string content_language;
  std::string content_disposition;
  std::string cache_control;
  std::string expires;  // as sent
  std::string website_redirect_location;
  std::string storage_class;  // empty means STANDARD
  // Names in lower case without "x-amz-meta-", sorted; values as sent.
  std::vector<std::pair<std::string, std::string>> user_metadata;
  friend bool operator==(const Attributes&, const Attributes&) = default;
};

// Key and value, in the order given.
using Tags = std::vector<std::pair<std::string, std::string>>;

enum class RetentionMode : uint8_t { kGovernance = 1, kCompliance = 2 };  // numbers on disk
// A version may not be removed before that time; governance may be bypassed, compliance may not.
struct Retention {
  RetentionMode mode = RetentionMode::kGovernance;
  WallTime until{};
  friend bool operator==(const Retention&, const Retention&) = default;
};

// An event-based hold. The bucket's retention period counts from its release.
struct EventHold {
  bool on = true;
  WallTime released{};  // when it ended
  friend bool operator==(const EventHold&, const EventHold&) = default;
};

// When a version was soft-deleted, and until when it is retained.
struct SoftDeletion {
  WallTime at{};
  WallTime until{};
  friend bool operator==(const SoftDeletion&, const SoftDeletion&) = default;
};

// How an archived version is read. Numbers on disk.
enum class RestoreKind : uint8_t {
  kTemporaryCopy = 1,  // S3's: readable from `ready` to `until`
  kRehydration = 2,    // Azure's: it has its online class already, and is readable from `ready`
  kNotNeeded = 3,      // Google's archive is always readable
};
enum class RestoreSpeed : uint8_t { kExpedited = 1, kStandard = 2, kBulk = 3 };
struct Restore {
  RestoreKind kind = RestoreKind::kTemporaryCopy;
  RestoreSpeed speed = RestoreSpeed::kStandard;
  WallTime ready{};
  WallTime until{};
  friend bool operator==(const Restore&, const Restore&) = default;
};

// How far a version has been replicated to one bucket.
struct ReplicaProgress {
  enum class Stage : uint8_t { kPending = 1, kCompleted = 2, kFailed = 3 };  // numbers on disk
  std::string bucket{};
  Stage stage = Stage::kPending;
  uint64_t round = 1;  // grows with each change that is to be replicated
  friend bool operator==(const ReplicaProgress&, const ReplicaProgress&) = default;
};
inline constexpr size_t kReplicaBucketsMax = 64;  // of one version

// A version's part in replication between buckets.
struct ReplicationState {
  bool is_replica = false;
  std::vector<ReplicaProgress> destinations{};
  friend bool operator==(const ReplicationState&, const ReplicationState&) = default;
};

// A version's metadata beyond Attributes: ownership, tags, locks, encryption.
struct Extras {
  std::string owner;  // the account's number; empty: the bucket's owner
  Tags tags;
  std::string acl;  // a document, opaque here; empty: nobody but the owner
  std::optional<Retention> retention;
  std::optional<bool> legal_hold;  // on or off; absent: never set
  std::string encryption;          // how the bytes are encrypted, opaque here; empty: not at all
  std::optional<WallTime> custom_time;  // for lifecycle rules, as the client chose it
  std::optional<EventHold> event_hold;  // absent: there never was one
  std::string azure{};                  // Azure-specific properties, opaque here
  uint16_t custom_micros = 0;           // the sub-millisecond part of custom_time
  std::optional<Restore> restore{};
  std::optional<ReplicationState> replication{};  // set by the store alone
  // When Google's API last changed the metadata. A time before the version's own is its source's.
  std::optional<WallTime> updated{};
  friend bool operator==(const Extras&, const Extras&) = default;
};

// A checksum that the client sent or asked for, kept with the object.
struct StoredChecksum {
  digest::ChecksumAlgorithm algorithm{};
  std::string value;       // raw bytes, not base64
  bool composite = false;  // of the parts' checksums (multipart), else of the whole object
  uint32_t parts = 0;      // for a composite one
};

struct Hierarchy;     // hierarchy.h
struct Subscription;  // event.h

struct BucketInfo {
  std::string name;
  WallTime created{};
  std::string region;
  std::string owner;  // the account's number; empty: the account created at first start
  std::shared_ptr<const BucketSettings> settings;                    // never null in a result
  std::shared_ptr<const std::vector<Subscription>> subscriptions{};  // parsed; null: none
  std::shared_ptr<const bucket_config::Replication> replication{};   // likewise
};

struct ObjectInfo {
  std::string key;
  std::string version_id = "null";
  uint64_t size_bytes = 0;
  std::string etag;  // without quotes: 32 hex digits, or 32 hex digits "-" number of parts
  WallTime modified{};
  Attributes attributes;
  std::vector<StoredChecksum> checksums;
  uint32_t parts = 0;  // of a multipart object; 0 for a simple one
  Extras extras;
  bool delete_marker = false;   // says that the key was deleted; without bytes or attributes
  uint64_t generation = 0;      // of this version: later versions of a key have greater ones
  uint64_t metageneration = 1;  // incremented by each in-place update
  std::optional<SoftDeletion> soft_deleted;
  bool snapshots = false;  // the key may have snapshots
  // Raw; empty: none. Computed after the version was written: see ObjectStore::keep_crc32c.
  std::string later_crc32c{};
};

// Conditions on the current version. ETags without quotes; "*" matches any version.
struct Conditions {
  std::optional<std::string> if_match;       // a list as sent, or "*"
  std::optional<std::string> if_none_match;  // a list as sent, or "*"
  std::optional<WallTime> if_modified_since;
  std::optional<WallTime> if_unmodified_since;
  std::optional<WallTime> if_match_modified;    // of a removal: exactly that time, in seconds
  std::optional<uint64_t> if_match_size_bytes;  // of a removal
  std::optional<uint64_t> if_generation;        // 0: there is no object
  std::optional<uint64_t> if_not_generation;    // 0: there is one
  std::optional<uint64_t> if_metageneration;
  std::optional<uint64_t> if_not_metageneration;
  // An API's own precondition for a write. Runs last, with the current object (null if none), and
  // may edit the new version's extras. Runs under the key's lock, possibly several times: it must
  // not block.
  std::function<Status(const ObjectInfo* current, Extras& next)> decide{};
  // For put, copy, restore and composed objects; null: keys have no directories.
  std::shared_ptr<const Hierarchy> hierarchy{};
  [[nodiscard]] bool empty() const noexcept {
    return !if_match && !if_none_match && !if_modified_since && !if_unmodified_since &&
           !if_match_modified && !if_match_size_bytes && !has_generations() && !decide &&
           !hierarchy;
  }
  [[nodiscard]] bool has_generations() const noexcept {
    return if_generation || if_not_generation || if_metageneration || if_not_metageneration;
  }
};

// RFC 9110 section 13.1.5: one strong entity tag, or exactly that time of modification. Neither:
// never holds.
struct IfRange {
  std::optional<std::string> etag;
  std::optional<WallTime> modified;
};

// One version of a key: the named one, or the current one.
struct VersionName {
  std::string bucket;
  std::string key;
  std::optional<std::string> version_id;
};

// As HTTP has it: first-last, first-, -suffix.
struct ByteRange {
  std::optional<uint64_t> first;
  std::optional<uint64_t> last;    // inclusive
  std::optional<uint64_t> suffix;  // the last N bytes
};

}  // namespace strata::object
