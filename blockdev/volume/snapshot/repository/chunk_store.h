// ChunkStore: stores the chunks and manifests of snapshots on a RepositoryBackend, under the keys
// in docs/internals/snapshot-format.md.
//
// All reads are verified: chunks against their SHA-256, manifests against their checksum and the
// requested name.
//
// Thread rule: from any thread; every call may block.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "blockdev/volume/snapshot/repository/backend.h"
#include "blockdev/volume/snapshot/repository/chunk.h"
#include "blockdev/volume/snapshot/repository/manifest.h"
#include "common/base/mutex.h"

namespace strata::repository {

inline constexpr std::string_view kChunksPrefix = "chunks/";
inline constexpr std::string_view kManifestsPrefix = "snapshots/";
inline constexpr std::string_view kClaimsPrefix = "claims/";
// "damaged/HASH": an empty object that says that a read found this chunk damaged.
inline constexpr std::string_view kDamagedPrefix = "damaged/";
// "notes/NAME": a metadata record that other libraries keep about a snapshot. Removed with it.
inline constexpr std::string_view kMetadataRecordsPrefix = "notes/";
inline constexpr size_t kSnapshotsMax = 100'000;

// A manifest's entry in a listing.
struct StoredManifest {
  std::string name;
  uint64_t size_bytes = 0;
  int64_t modified_ms = 0;
  std::string etag = {};
};

class ChunkStore {
 public:
  explicit ChunkStore(std::unique_ptr<RepositoryBackend> backend) : backend_(std::move(backend)) {}

  // Stores the chunk unless the backend already has it intact. Returns whether it is new: of
  // concurrent calls that write it, only one says so. bytes: kChunkBytes, whose hash is `id`.
  [[nodiscard]] Result<bool> put_chunk(const ChunkId& id, Bytes bytes);
  // Reads a chunk into a buffer of kChunkBytes. kNotFound if it is missing; kCorrupt on a hash
  // mismatch, which is recorded as damage.
  [[nodiscard]] Status get_chunk(const ChunkId& id, MutableBytes into);
  [[nodiscard]] Status remove_chunk(const ChunkId& id);
  // One page of chunk ids after `after`, ascending; empty at the end. Skips foreign objects under
  // the chunks' prefix, and advances `after` to the next page.
  [[nodiscard]] Result<std::vector<ChunkId>> list_chunks(std::string& after);

  // The indexes, ascending, of the chunks of a snapshot that a new one must not reuse unchecked:
  // missing, of another size, written after the manifest, or recorded as damaged. All of them if
  // the backend has seen damage since. It lists, and reads no chunk. kConflict once `give_up` says
  // so.
  [[nodiscard]] Result<std::vector<uint32_t>> suspect_chunks(
      const Manifest& manifest, const std::function<bool()>& give_up = {});
  // The chunks that any server has recorded as damaged. After this call, a record is removed when
  // its chunk is stored or read intact.
  [[nodiscard]] Result<std::set<ChunkId>> damaged_chunks();
  void forget_damage(const ChunkId& id);

  // kAlreadyExists if there is a snapshot of that name.
  [[nodiscard]] Status put_manifest(const Manifest& manifest);
  [[nodiscard]] Result<bool> has_manifest(const std::string& name);
  [[nodiscard]] Result<Manifest> manifest(const std::string& name);
  [[nodiscard]] Status remove_manifest(const std::string& name);
  // By name. kTooLarge past kSnapshotsMax.
  [[nodiscard]] Result<std::vector<StoredManifest>> list_manifests(const std::string& prefix = {});
  // Snapshot names known independently of the current listing: those that this store has written,
  // read or listed, and those with a metadata record. Some may be deleted.
  [[nodiscard]] Result<std::set<std::string>> known_names();
  // The number of snapshots as far as this store has seen them. Does not block.
  [[nodiscard]] size_t known_count();
  // For a caller that empties the backend by other means.
  void forget_names();

  [[nodiscard]] RepositoryBackend& backend() noexcept { return *backend_; }

 private:
  // The concurrent puts of one chunk.
  struct Puts {
    size_t running = 0;
    bool counted = false;
  };

  [[nodiscard]] Result<bool> write_unless_intact(const ChunkId& id, Bytes bytes);
  [[nodiscard]] Status read_chunk(const ChunkId& id, MutableBytes into);
  void record_damage(const ChunkId& id);
  void remember(const std::string& name, bool exists);

  const std::unique_ptr<RepositoryBackend> backend_;
  Mutex mutex_;
  std::set<ChunkId> damaged_ GUARDED_BY(mutex_);    // even if the record could not be written
  std::set<std::string> names_ GUARDED_BY(mutex_);  // of manifests, kSnapshotsMax at most
  std::map<ChunkId, Puts> puts_ GUARDED_BY(mutex_);
};

// "chunks/ab/abcd..."
[[nodiscard]] std::string chunk_key(const ChunkId& id);

}  // namespace strata::repository
