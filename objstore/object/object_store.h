// ObjectStore: the protocol-independent interface to buckets, objects, versions and multipart
// uploads. The S3, GCS and Azure APIs are built on it.
//
// Guarantees: a success is durable on the replicas; a reader sees one complete version; operations
// on one key are linearizable, conditional ones included; a listing shows only what can be read.
//
// Thread rule: every method from any event loop of the server; readers by one task at a time.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/base/random.h"
#include "common/base/result.h"
#include "common/runtime/async/byte_source.h"
#include "common/runtime/async/task.h"
#include "common/runtime/io/clock.h"
#include "objstore/object/encryption/vault.h"
#include "objstore/object/records/archive.h"
#include "objstore/object/records/event.h"
#include "objstore/object/records/listed_object.h"
#include "objstore/object/records/lock_configuration.h"
#include "objstore/object/records/names.h"
#include "objstore/object/records/types.h"
#include "objstore/object/records/versioning.h"
#include "objstore/object/soft_deleted.h"
#include "objstore/store/store.h"

namespace strata::object {

// Callback that supplies the body's checksums after it has been read and verified. Checksums sent
// in a trailer are not known earlier.
using ChecksumsAtEnd = std::function<Result<std::vector<StoredChecksum>>()>;

struct PutRequest {
  std::string bucket;
  std::string key;
  Attributes attributes;
  Extras extras;
  Conditions conditions;
  std::optional<uint64_t> size_bytes;            // if known: a body of another length is an error
  ChecksumsAtEnd checksums;                      // may be empty: called once the body has ended
  std::optional<encryption::Choice> encryption;  // absent: stored in the clear
  // A content-derived ETag that the caller already has, formatted as ObjectInfo::etag. It saves
  // computing the MD5. Empty: the ETag is the MD5.
  std::string etag{};
  const CauseSource* cause = nullptr;  // for its event, here and below; null: the server itself
  bool by_form = false;
  bool discards_blocks = false;  // the key's uncommitted blocks go in the same commit
};

struct GetRequest {
  std::string bucket;
  std::string key;
  std::optional<std::string> version_id;  // absent: the current one
  Conditions conditions;
  std::optional<ByteRange> range;
  std::optional<IfRange> if_range;      // if it fails, the range is ignored
  std::optional<uint32_t> part_number;  // 1-based; excludes range
  // Required for an object stored with SSE-C, and rejected for any other.
  std::optional<encryption::CustomerKey> customer_key;
  bool from_archive = false;  // skip the restore check, which the caller does itself
};

// An open version: its record and, for a GET, its bytes.
struct OpenObject {
  ObjectInfo info;
  uint64_t first = 0;  // the bytes [first, first + length) will be read
  uint64_t length = 0;
  bool partial = false;                         // a range or part was asked for: 206
  std::optional<StoredChecksum> part_checksum;  // of the part asked for, if it has one
  std::unique_ptr<async::ByteSource> body;      // null for head
};

struct CopyRequest {
  std::string source_bucket;
  std::string source_key;
  std::optional<std::string> source_version_id;
  Conditions source_conditions;
  std::string bucket;
  std::string key;
  Conditions conditions;      // on the destination
  Extras extras;              // of the destination; its tags count only where replace_tags
  bool replace_tags = false;  // else the source's are copied
  bool may_copy_tags = true;  // else a source that has tags is kPermissionDenied
  std::optional<Attributes> attributes;  // replaces the source's; absent: the source's are copied
  std::optional<digest::ChecksumAlgorithm> checksum_algorithm;  // computed on the copied bytes
  std::optional<encryption::CustomerKey> source_customer_key;
  std::optional<encryption::Choice> encryption;  // of the destination; absent: in the clear
  bool from_archive = false;                     // as in GetRequest
  const CauseSource* cause = nullptr;
};

struct CopyResult {
  ObjectInfo info;
  std::string source_version_id;
};

// What becomes of a key's snapshots when its object is removed.
enum class Snapshots : uint8_t {
  kFollow,  // removed with the object, but kept behind a delete marker
  kForbid,  // kConflict/has_snapshots while there is one
  kRemove,  // removed too
  kOnly,    // only the snapshots are removed
};

struct RemoveRequest {
  std::string bucket;
  std::string key;
  std::optional<std::string> version_id;     // absent: the current version
  Conditions conditions;                     // on the version being removed
  std::string owner;                         // of a delete marker, should one be made
  bool bypass_governance = false;            // requested and authorized
  Snapshots snapshots = Snapshots::kFollow;  // without a version
  const CauseSource* cause = nullptr;
  bool report_missing = false;  // as on AWS, a key that is not there has its event too
  // The generation and metageneration that the key's current version or delete marker must have,
  // whichever version is removed; else kConflict.
  std::optional<std::pair<uint64_t, uint64_t>> if_current{};
  bool if_noncurrent = false;    // kConflict if the version is the current one
  bool discards_blocks = false;  // as in PutRequest, unless only a version or snapshots go
  // If the version is the current one, the next becomes current; false: a delete marker does.
  bool promotes_older = true;
};
struct Removal {
  std::string version_id;      // of the version removed, or of the marker made; empty: neither
  bool delete_marker = false;  // it is, or was, a delete marker
};

struct ListVersionsRequest {
  std::string bucket;
  std::string prefix;
  std::string delimiter;
  std::string key_marker;
  std::string version_id_marker;  // with key_marker: versions of that key after this one
  size_t versions_max = kListKeysMax;
};
struct ListedVersion {
  ObjectInfo info;  // also of delete markers
  bool latest = false;
};
struct ListVersionsPage {
  std::vector<ListedVersion> versions;  // by key, the newest first
  std::vector<std::string> common_prefixes;
  bool truncated = false;
  std::string next_key_marker;
  std::string next_version_id_marker;  // empty after a common prefix
};

struct ListRequest {
  std::string bucket;
  std::string prefix;
  std::string delimiter;
  std::string after;  // keys and common prefixes after this one (marker, start-after or token)
  size_t keys_max = kListKeysMax;
  std::string from{};  // nothing before this one; itself is listed
};
// Move-only. The views in `objects` stay valid across a move.
struct ListPage {
  std::vector<ListedObject> objects;         // in byte order of the key
  std::vector<std::string> common_prefixes;  // likewise; together at most keys_max
  bool truncated = false;
  std::string next;              // the `after` of the next page, when truncated
  std::vector<store::Row> rows;  // backs the views in `objects`; never reallocated

  ListPage() = default;
  ListPage(ListPage&&) noexcept = default;
  ListPage& operator=(ListPage&&) noexcept = default;
  ListPage(const ListPage&) = delete;
  ListPage& operator=(const ListPage&) = delete;
  ~ListPage() = default;
};

struct CreateUploadRequest {
  std::string bucket;
  std::string key;
  Attributes attributes;
  Extras extras;
  std::optional<digest::ChecksumAlgorithm> checksum_algorithm;
  bool checksum_full_object = false;             // FULL_OBJECT, else COMPOSITE
  std::optional<encryption::Choice> encryption;  // of all its parts; absent: in the clear
};
struct UploadInfo {
  std::string key;
  std::string upload_id;
  WallTime started{};
  Attributes attributes;
  Extras extras;
  std::optional<digest::ChecksumAlgorithm> checksum_algorithm;
  bool checksum_full_object = false;
};
struct UploadPartRequest {
  std::string bucket;
  std::string key;
  std::string upload_id;
  uint32_t part_number = 0;  // 1 to kPartNumberMax
  std::optional<uint64_t> size_bytes;
  ChecksumsAtEnd checksums;
  std::optional<encryption::CustomerKey> customer_key;  // the upload's SSE-C key
};
struct PartInfo {
  uint32_t number = 0;
  uint64_t size_bytes = 0;
  std::string etag;
  WallTime modified{};
  std::vector<StoredChecksum> checksums;
  Extras extras;  // of its upload: how it is encrypted
};
// A part whose bytes are another object's, all of them or a range.
struct CopyPartRequest {
  std::string source_bucket;
  std::string source_key;
  std::optional<std::string> source_version_id;
  Conditions source_conditions;
  std::optional<ByteRange> range;  // first and last, inside the source
  std::string bucket;
  std::string key;
  std::string upload_id;
  uint32_t part_number = 0;
  std::optional<encryption::CustomerKey> source_customer_key;
  std::optional<encryption::CustomerKey> customer_key;  // the upload's SSE-C key
};
struct CopyPartResult {
  PartInfo part;
  std::string source_version_id;
};
// Asks for a version's metadata and a page of its parts.
struct ObjectPartsRequest {
  VersionName name;
  uint32_t after_number = 0;
  size_t parts_max = 1000;
  std::optional<encryption::CustomerKey> customer_key;
};
struct ObjectPart {
  uint32_t number = 0;
  uint64_t size_bytes = 0;
  std::optional<StoredChecksum> checksum;
};
struct ObjectPartsPage {
  ObjectInfo info;
  std::vector<ObjectPart> parts;
  bool truncated = false;
  uint32_t next_part_number = 0;
};
struct CompletePart {
  uint32_t number = 0;
  std::string etag;                       // without quotes
  std::vector<StoredChecksum> checksums;  // as the client repeated them; each must match the part's
};
struct CompleteRequest {
  std::string bucket;
  std::string key;
  std::string upload_id;
  std::vector<CompletePart> parts;  // ascending numbers
  Conditions conditions;
  std::vector<StoredChecksum>
      checksums;                       // of the whole object, as the client states them; verified
  std::optional<uint64_t> size_bytes;  // as the client states it; verified
  // The upload's SSE-C key. Verified if given; required if the upload has a checksum algorithm.
  std::optional<encryption::CustomerKey> customer_key;
  // As on AWS, an upload with a checksum algorithm needs its SSE-C key, and if it is COMPOSITE,
  // consecutive part numbers.
  bool strict = false;
  // For APIs whose clients do not see the parts of an upload.
  bool any_part_size = false;         // else all but the last need kPartBytesMin
  std::vector<StoredChecksum> known;  // of the whole object, computed by the caller; stored
  const CauseSource* cause = nullptr;
};
struct ListPartsPage {
  UploadInfo upload;
  std::vector<PartInfo> parts;
  bool truncated = false;
  uint32_t next_part_number = 0;
};
struct ListUploadsRequest {
  std::string bucket;
  std::string prefix;
  std::string delimiter;
  std::string key_marker;
  std::string upload_id_marker;
  size_t uploads_max = kListKeysMax;
};
struct ListUploadsPage {
  std::vector<UploadInfo> uploads;  // by key, then by start
  std::vector<std::string> common_prefixes;
  bool truncated = false;
  std::string next_key_marker;
  std::string next_upload_id_marker;
};

struct CreateBucketRequest {
  std::string name{};
  std::string region{};
  std::string owner{};  // the account's number; empty: the account created at first start
  BucketSettings settings{};
};

// An in-place update of a version's metadata.
struct UpdateRequest {
  VersionName name;
  Conditions conditions;  // on that version
  // Makes the change; an error cancels it. Runs under the key's lock: it must not block.
  std::function<Status(Attributes& attributes, Extras& extras)> edit;
  bool bypass_governance = false;  // requested and authorized
  bool unseen = false;             // invisible to clients: the metageneration stays
  bool from_archive = false;       // the edit may bring an archived version online
  bool if_noncurrent = false;      // kConflict if the version is the current one
  const CauseSource* cause = nullptr;
  std::optional<EventKind> event = EventKind::kMetadata;  // absent: no event
};

// Edits all of a bucket's settings at once; an error cancels it.
using BucketEdit = std::function<Status(const BucketInfo& bucket, BucketSettings& settings)>;

struct WipeRequest;  // wipe.h
class Outbox;        // outbox.h

class ObjectStore {
 public:
  // The store, clock, random source and keys outlive this. Where something is encrypted, random is
  // cryptographically secure and safe from any thread. keys: null where there is no key file.
  ObjectStore(store::Store& store, const io::Clock& clock, RandomSource& random,
              encryption::KeyRing* keys = nullptr);
  ~ObjectStore();
  ObjectStore(const ObjectStore&) = delete;
  ObjectStore& operator=(const ObjectStore&) = delete;

  // Call before serving. Where the rules apply, reading or copying the bytes of an archived version
  // fails with offline_error() until it is restored.
  void set_archive_rules(ArchiveRules rules);
  [[nodiscard]] const ArchiveRules& archive_rules() const noexcept;
  // The queue of undelivered notification events.
  [[nodiscard]] Outbox& outbox() noexcept;

  // kAlreadyExists if it is there: bucket_already_owned_by_you, or bucket_already_exists if it is
  // another owner's.
  [[nodiscard]] async::Task<Status> create_bucket(CreateBucketRequest request);
  // Cached after the first call.
  [[nodiscard]] async::Task<Result<BucketInfo>> bucket(std::string name);
  [[nodiscard]] async::Task<Result<std::vector<BucketInfo>>> list_buckets();  // sorted by name
  // Aborts the bucket's unfinished uploads. kConflict/bucket_not_empty if it holds an object or,
  // with Markers::kCount, a delete marker.
  enum class Markers { kCount, kRemove };
  [[nodiscard]] async::Task<Status> delete_bucket(std::string name,
                                                  Markers markers = Markers::kCount);
  // Transfers the bucket to this account. Its objects keep their owners.
  [[nodiscard]] async::Task<Status> set_bucket_owner(std::string name, std::string owner);
  // Sets one configuration document of a bucket; nullopt removes it. kTooLarge past
  // kBucketSettingBytesMax; the check's own error. Later lookups see the change; requests in flight
  // may still use the old settings.
  [[nodiscard]] async::Task<Status> set_bucket_setting(std::string bucket, BucketSetting kind,
                                                       std::optional<std::string> document,
                                                       BucketCheck check = {});
  // Changes several configuration documents atomically.
  [[nodiscard]] async::Task<Status> edit_bucket(std::string bucket, BucketEdit edit);

  // Removes all buckets, objects (locked or not) and metadata records, except for what the request
  // keeps. Other changes wait. The request outlives the task.
  [[nodiscard]] async::Task<Status> wipe(const WipeRequest& request);

  // Reads a store-wide metadata record, such as an API's service settings. Names are short; values
  // have at most kBucketSettingBytesMax. Absent: no such record.
  [[nodiscard]] async::Task<Result<std::optional<std::string>>> metadata_record(std::string name);
  // Compare-and-swap: kBusy/raced, and nothing is changed, unless the document is still `before`.
  [[nodiscard]] async::Task<Status> replace_metadata_record(std::string name,
                                                            std::optional<std::string> before,
                                                            std::string text);

  // Reads the body to its end; nothing is visible unless the body ended well and the conditions
  // held.
  [[nodiscard]] async::Task<Result<ObjectInfo>> put(PutRequest request, async::ByteSource& body);
  [[nodiscard]] async::Task<Result<OpenObject>> get(GetRequest request);
  [[nodiscard]] async::Task<Result<OpenObject>> head(GetRequest request);
  // The metadata of a version or delete marker. Checks no conditions.
  [[nodiscard]] async::Task<Result<ObjectInfo>> describe(VersionName name);
  // Without a version: removes the object, or hides it behind a delete marker where the bucket is
  // or was versioned. With one: removes it permanently; the next newest becomes current. Removing
  // what is not there succeeds. kPermissionDenied/object_locked for a protected version.
  [[nodiscard]] async::Task<Result<Removal>> remove(RemoveRequest request);
  // Shorthand for removing the current version.
  [[nodiscard]] async::Task<Status> remove(std::string bucket, std::string key,
                                           Conditions conditions);
  [[nodiscard]] async::Task<Result<CopyResult>> copy(CopyRequest request);
  [[nodiscard]] async::Task<Result<ListPage>> list(ListRequest request);
  [[nodiscard]] async::Task<Result<ListVersionsPage>> list_versions(ListVersionsRequest request);

  // Soft-deleted versions: see soft_deleted.h. kNotFound/no_such_key for a missing one. Purging
  // frees a version's data even before it expires.
  [[nodiscard]] async::Task<Result<ListSoftDeletedPage>> list_soft_deleted(
      ListSoftDeletedRequest request);
  [[nodiscard]] async::Task<Result<ObjectInfo>> find_soft_deleted(SoftDeletedName name);
  [[nodiscard]] async::Task<Result<ObjectInfo>> restore(RestoreRequest request);
  [[nodiscard]] async::Task<Status> purge_soft_deleted(SoftDeletedName name);

  // Enables or suspends versioning; never goes back to kNever. kConflict/invalid_bucket_state:
  // suspended under object lock or replication.
  [[nodiscard]] async::Task<Status> set_versioning(std::string bucket, Versioning versioning);

  // The version of this generation; kNotFound/no_such_key if it is gone or a delete marker.
  [[nodiscard]] async::Task<Result<ObjectInfo>> find_generation(std::string bucket, std::string key,
                                                                uint64_t generation);
  // The current version, if that upload made it; kNotFound/no_such_upload otherwise.
  [[nodiscard]] async::Task<Result<ObjectInfo>> find_by_upload(std::string bucket, std::string key,
                                                               std::string upload_id);
  // Applies the request's edit to attributes, tags, ACL and holds, and records when an event-based
  // hold was released. A retention change fails as in set_retention.
  [[nodiscard]] async::Task<Result<ObjectInfo>> update(UpdateRequest request);
  // Keeps the CRC32C (raw) that a reader computed of that version's bytes, as later_crc32c. Nothing
  // else changes. kPreconditionFailed if the bytes have changed since. `read` outlives the task.
  [[nodiscard]] async::Task<Status> keep_crc32c(std::string bucket, const ObjectInfo& read,
                                                std::string value);
  // In-place updates of one version, which keep its data, id and time. They return the updated
  // version.
  [[nodiscard]] async::Task<Result<ObjectInfo>> set_tags(VersionName name, Tags tags,
                                                         const CauseSource* cause = nullptr);
  [[nodiscard]] async::Task<Result<ObjectInfo>> set_acl(VersionName name, std::string acl,
                                                        const CauseSource* cause = nullptr);
  // kInvalidArgument/bucket_without_object_lock; kPermissionDenied/object_locked for a retention
  // that may not be shortened, removed or given another mode.
  [[nodiscard]] async::Task<Result<ObjectInfo>> set_retention(VersionName name,
                                                              std::optional<Retention> retention,
                                                              bool bypass_governance,
                                                              const CauseSource* cause = nullptr);
  [[nodiscard]] async::Task<Result<ObjectInfo>> set_legal_hold(VersionName name, bool hold,
                                                               const CauseSource* cause = nullptr);
  // Turns object lock on, permanently, or changes the default retention. kConflict/
  // invalid_bucket_state where versions are not kept.
  [[nodiscard]] async::Task<Status> set_object_lock(std::string bucket,
                                                    LockConfiguration configuration);

  [[nodiscard]] async::Task<Result<UploadInfo>> create_upload(CreateUploadRequest request);
  [[nodiscard]] async::Task<Result<PartInfo>> upload_part(UploadPartRequest request,
                                                          async::ByteSource& body);
  // kInvalidArgument/invalid_copy_range for a range that is not inside the source.
  [[nodiscard]] async::Task<Result<CopyPartResult>> copy_part(CopyPartRequest request);
  // Fails like a read if the name refers to no object.
  [[nodiscard]] async::Task<Result<ObjectPartsPage>> object_parts(ObjectPartsRequest request);
  [[nodiscard]] async::Task<Result<ListPartsPage>> list_parts(std::string bucket, std::string key,
                                                              std::string upload_id,
                                                              uint32_t after_number,
                                                              size_t parts_max);
  [[nodiscard]] async::Task<Result<ListUploadsPage>> list_uploads(ListUploadsRequest request);
  [[nodiscard]] async::Task<Result<ObjectInfo>> complete_upload(CompleteRequest request);
  [[nodiscard]] async::Task<Status> abort_upload(std::string bucket, std::string key,
                                                 std::string upload_id);

  struct Impl;  // for the files of this library only

 private:
  friend class ComposedObjects;
  friend class BucketReplicas;
  friend class Trees;
  std::unique_ptr<Impl> impl_;
};

}  // namespace strata::object
