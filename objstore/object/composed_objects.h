// ComposedObjects: block lists, appendable and sparse objects, and object snapshots, as in Azure's
// block, append and page blobs.
//
// Committing a list of named blocks creates a new version. Appends and page writes change the
// current version in place. Unwritten pages take no space.
//
// Guarantees: as ObjectStore. Thread rule: every method from any event loop.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "objstore/object/extents.h"
#include "objstore/object/object_store.h"
#include "objstore/object/ranges.h"
#include "objstore/object/resumable_upload.h"

namespace strata::object {

// Per key.
inline constexpr size_t kUncommittedBlocksMax = 100'000;

struct PutBlockRequest {
  std::string bucket;
  std::string key;
  std::string name;       // 1 to kBlockNameBytesMax bytes
  Conditions conditions;  // on the current version
  std::optional<uint64_t> size_bytes;
  std::optional<encryption::Choice> encryption;  // of the object that the blocks will make
  // The key's uncommitted blocks are meant for the end of the current version. They are void once
  // that is removed or replaced, except by a commit that keeps them.
  bool extends_current = false;
};

enum class BlockSource : uint8_t {
  kCommitted,    // part of the current version
  kUncommitted,  // uploaded but not yet committed
  kLatest,       // uncommitted if present, else committed
};
struct BlockChoice {
  std::string name;
  BlockSource source = BlockSource::kLatest;
};
struct CommitBlocksRequest {
  std::string bucket;
  std::string key;
  Attributes attributes;
  Extras extras;
  Conditions conditions;
  std::vector<BlockChoice> blocks;          // in the order of the object; at most kExtentsMax
  bool append_to_current = false;           // append to the current version, which must exist
  std::vector<StoredChecksum> checksums{};  // of the whole, as the client states them; not verified
  const CauseSource* cause = nullptr;
  bool keeps_unlisted = false;  // the key's other uncommitted blocks stay for a later commit
};

struct BlockInfo {
  std::string name;
  uint64_t size_bytes = 0;
};
struct BlockLists {
  std::optional<ObjectInfo> object;    // absent: there are only blocks
  std::vector<BlockInfo> committed;    // in the order of the object
  std::vector<BlockInfo> uncommitted;  // by name
};

struct CreateSparseRequest {
  std::string bucket;
  std::string key;
  Attributes attributes;
  Extras extras;
  Conditions conditions;
  uint64_t size_bytes = 0;  // of zeroes
  std::optional<encryption::Choice> encryption;
  const CauseSource* cause = nullptr;
  bool discards_blocks = false;  // as in PutRequest
};

struct ChangeBytesRequest {
  enum class Kind : uint8_t { kAppend, kWrite, kClear, kResize };
  std::string bucket;
  std::string key;
  Kind kind = Kind::kAppend;
  uint64_t first = 0;                  // offset to write or clear; inside the object
  uint64_t size_bytes = 0;             // bytes to clear, or the new object size
  std::optional<uint64_t> body_bytes;  // if known
  Conditions conditions;
  const CauseSource* cause = nullptr;
};

struct SnapshotRequest {
  std::string bucket;
  std::string key;
  Conditions conditions;  // may edit the snapshot's extras
  // Replaces the object's metadata in the snapshot; absent: it is copied.
  std::optional<std::vector<std::pair<std::string, std::string>>> metadata;
  const CauseSource* cause = nullptr;
};

// Here the extras and metadata are those of the new version.
using ReviseRequest = SnapshotRequest;

class ComposedObjects {
 public:
  // The store outlives this.
  explicit ComposedObjects(ObjectStore& store);

  // kInvalidArgument/invalid_part if the name's length differs from that of the key's other blocks.
  [[nodiscard]] async::Task<Result<PartInfo>> put_block(PutBlockRequest request,
                                                        async::ByteSource& body);
  // kInvalidArgument/invalid_part if a block is not in its BlockSource. Discards the key's unlisted
  // blocks, unless the request keeps them.
  [[nodiscard]] async::Task<Result<ObjectInfo>> commit_blocks(CommitBlocksRequest request);
  // Discards the key's uncommitted blocks, unless they extend another generation than this one.
  [[nodiscard]] async::Task<Status> discard_extension(std::string bucket, std::string key,
                                                      uint64_t generation);
  // kNotFound/no_such_key if there is neither an object nor a block.
  [[nodiscard]] async::Task<Result<BlockLists>> list_blocks(VersionName name);

  // Opens an upload from ObjectStore::create_upload for appending.
  [[nodiscard]] ResumableUpload resumable(UploadName name);

  // Creates a zero-filled object that change_bytes() can modify.
  [[nodiscard]] async::Task<Result<ObjectInfo>> create_sparse(CreateSparseRequest request);
  // body: null where nothing is written. kConflict/not_composed for an object that was uploaded.
  [[nodiscard]] async::Task<Result<ObjectInfo>> change_bytes(ChangeBytesRequest request,
                                                             async::ByteSource* body);

  struct Written {
    ObjectInfo info;
    std::vector<Extent> runs;
    std::vector<ChangedRun> changes{};  // replaces `runs` if since_version is set
  };
  [[nodiscard]] async::Task<Result<Written>> written(
      VersionName name, std::optional<ByteRange> range = std::nullopt,
      std::optional<std::string> since_version = std::nullopt);

  // Snapshots the current version. It stays readable under the returned id after the object
  // changes.
  [[nodiscard]] async::Task<Result<ObjectInfo>> snapshot(SnapshotRequest request);
  // Lists the key's snapshots, oldest first.
  [[nodiscard]] async::Task<Result<std::vector<ObjectInfo>>> snapshots(std::string bucket,
                                                                       std::string key);

  // Makes a new current version that shares the bytes of the present one. Retention and holds stay
  // with the old version.
  [[nodiscard]] async::Task<Result<ObjectInfo>> revise(ReviseRequest request);
  // Returns a soft-deleted version to the key's noncurrent versions, with its id. kConflict if the
  // key has no newer version, or another with that id.
  [[nodiscard]] async::Task<Status> reinstate(SoftDeletedName name);

 private:
  ObjectStore::Impl& impl_;
};

}  // namespace strata::object
