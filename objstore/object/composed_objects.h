// ComposedObjects: objects that clients put together from what they sent before, and snapshots.
//
// An object is made of blocks that the client names; or it grows by appending; or its pages are
// written in any order, and those that never were take no space. The first is a new version, the
// other two change the current version in place.
//
// Guarantees: as ObjectStore. Thread rule: every method from any event loop.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "objstore/object/extents.h"
#include "objstore/object/growing_upload.h"
#include "objstore/object/object_store.h"
#include "objstore/object/ranges.h"

namespace strata::object {

// Of one key, before they make an object.
inline constexpr size_t kLooseBlocksMax = 100'000;

struct PutBlockRequest {
  std::string bucket;
  std::string key;
  std::string name;       // 1 to kBlockNameBytesMax bytes
  Conditions conditions;  // on the current version
  std::optional<uint64_t> size_bytes;
  std::optional<encryption::Choice> encryption;  // of the object that the blocks will make
};

enum class BlockPlace : uint8_t {
  kCommitted,    // the current version has it
  kUncommitted,  // it was put since
  kLatest,       // the second if there is one, else the first
};
struct BlockChoice {
  std::string name;
  BlockPlace place = BlockPlace::kLatest;
};
struct CommitBlocksRequest {
  std::string bucket;
  std::string key;
  Attributes attributes;
  Extras extras;
  Conditions conditions;
  std::vector<BlockChoice> blocks;  // in the order of the object; at most kExtentsMax
  bool behind_current = false;      // after all bytes of the current version, which must be there
  std::vector<StoredChecksum> checksums{};  // of the whole, as the client states them; not verified
  const CauseSource* cause = nullptr;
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
};

struct ChangeBytesRequest {
  enum class Kind : uint8_t { kAppend, kWrite, kClear, kResize };
  std::string bucket;
  std::string key;
  Kind kind = Kind::kAppend;
  uint64_t first = 0;                  // of what is written or cleared: inside the object
  uint64_t size_bytes = 0;             // cleared, or the new size of all
  std::optional<uint64_t> body_bytes;  // if known
  Conditions conditions;
  const CauseSource* cause = nullptr;
};

struct SnapshotRequest {
  std::string bucket;
  std::string key;
  Conditions conditions;  // may edit what the snapshot carries
  // In the place of the object's own; absent: those stay.
  std::optional<std::vector<std::pair<std::string, std::string>>> metadata;
  const CauseSource* cause = nullptr;
};

class ComposedObjects {
 public:
  // The store outlives this.
  explicit ComposedObjects(ObjectStore& store);

  // kInvalidArgument/invalid_part for a name of another length than the others have.
  [[nodiscard]] async::Task<Result<PartInfo>> put_block(PutBlockRequest request,
                                                        async::ByteSource& body);
  // kInvalidArgument/invalid_part for a block that is not where it was looked for. All other blocks
  // of the key go.
  [[nodiscard]] async::Task<Result<ObjectInfo>> commit_blocks(CommitBlocksRequest request);
  // kNotFound/no_such_key if there is neither an object nor a block.
  [[nodiscard]] async::Task<Result<BlockLists>> list_blocks(VersionName name);
  // The blocks that belong to no object yet go; success if there are none.
  [[nodiscard]] async::Task<Status> discard_blocks(std::string bucket, std::string key);

  // An upload that ObjectStore::create_upload began, to be continued at its end.
  [[nodiscard]] GrowingUpload growing(UploadName name);

  // An object whose bytes can be changed.
  [[nodiscard]] async::Task<Result<ObjectInfo>> create_sparse(CreateSparseRequest request);
  // body: null where nothing is written. kConflict/not_composed for an object that was uploaded.
  [[nodiscard]] async::Task<Result<ObjectInfo>> change_bytes(ChangeBytesRequest request,
                                                             async::ByteSource* body);

  struct Written {
    ObjectInfo info;
    std::vector<Extent> runs;
    std::vector<ChangedRun> changes{};  // instead, where an older version was named
  };
  [[nodiscard]] async::Task<Result<Written>> written(
      VersionName name, std::optional<ByteRange> range = std::nullopt,
      std::optional<std::string> since_version = std::nullopt);

  // The current version stays readable under the id that is returned, whatever happens to it.
  [[nodiscard]] async::Task<Result<ObjectInfo>> snapshot(SnapshotRequest request);
  // The oldest first.
  [[nodiscard]] async::Task<Result<std::vector<ObjectInfo>>> snapshots(std::string bucket,
                                                                       std::string key);

 private:
  ObjectStore::Impl& impl_;
};

}  // namespace strata::object
