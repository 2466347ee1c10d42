// ChunkStore: records damaged chunks, and finds those that a new snapshot must not reuse unchecked.
#include <fmt/format.h>

#include <algorithm>

#include "blockdev/volume/snapshot/repository/chunk_store.h"
#include "common/base/log.h"

namespace strata::repository {
namespace {

// Up to this many chunks cost less to list one by one than in whole pages.
constexpr size_t kListedSinglyMax = 16;

std::string damage_key(const ChunkId& id) {
  return std::string(kDamagedPrefix) + id.to_hex();
}

// Looks up ascending keys in the listing of the chunks, and skips the pages between them.
class ChunkFinder {
 public:
  ChunkFinder(RepositoryBackend& backend, bool singly) : backend_(backend), singly_(singly) {}

  // Null if there is no such object. Valid until the next call.
  [[nodiscard]] Result<const BackendObject*> find(const std::string& key) {
    if (singly_) {
      TRY_ASSIGN(page_, backend_.list(key, ""));
    }
    while (!singly_ && !ended_ && (page_.empty() || page_.back().key < key)) {
      std::string after = key.substr(0, key.size() - 1);
      if (!page_.empty()) after = std::max(after, page_.back().key);
      TRY_ASSIGN(page_, backend_.list(std::string(kChunksPrefix), after));
      ended_ = page_.empty();
    }
    const auto found = std::ranges::lower_bound(page_, key, {}, &BackendObject::key);
    return found != page_.end() && found->key == key ? &*found : nullptr;
  }

 private:
  RepositoryBackend& backend_;
  const bool singly_;
  std::vector<BackendObject> page_;
  bool ended_ = false;
};

}  // namespace

void ChunkStore::record_damage(const ChunkId& id) {
  {
    const MutexLock lock(mutex_);
    damaged_.insert(id);
  }
  const Status recorded = backend_->put(damage_key(id), {}, false);
  if (!recorded.ok())
    log::warning("snapshot.damage_not_noted", {{"error", recorded.error().message}});
}

void ChunkStore::forget_damage(const ChunkId& id) {
  {
    const MutexLock lock(mutex_);
    if (damaged_.erase(id) == 0) return;
  }
  // A leftover record only costs the next snapshot one comparison.
  (void)backend_->remove(damage_key(id));
}

Result<std::set<ChunkId>> ChunkStore::damaged_chunks() {
  std::string after;
  for (;;) {
    TRY_ASSIGN(const auto page, backend_->list(std::string(kDamagedPrefix), after));
    const MutexLock lock(mutex_);
    if (page.empty()) return damaged_;
    for (const BackendObject& record : page) {
      const auto id = parse_chunk_id(std::string_view(record.key).substr(kDamagedPrefix.size()));
      if (id) damaged_.insert(*id);
    }
    if (damaged_.size() > kManifestChunksMax) {
      return Error(Code::kTooLarge,
                   fmt::format("{} holds more than {} damaged chunks; use another repository",
                               backend_->name(), kManifestChunksMax));
    }
    after = page.back().key;
  }
}

Result<std::vector<uint32_t>> ChunkStore::suspect_chunks(const Manifest& manifest,
                                                         const std::function<bool()>& give_up) {
  TRY_ASSIGN(const std::set<ChunkId> damaged, damaged_chunks());
  const std::string key = std::string(kManifestsPrefix) + manifest.name;
  TRY_ASSIGN(const auto stored, backend_->list(key, ""));
  const bool trusted = backend_->damage_seen_ms() <= manifest.created_ms && !stored.empty() &&
                       stored.front().key == key;
  std::vector<ManifestEntry> entries = manifest.chunks;
  std::ranges::sort(entries, {}, &ManifestEntry::id);
  ChunkFinder finder(*backend_,
                     entries.size() <= kListedSinglyMax && known_count() > entries.size());
  std::vector<uint32_t> out;
  for (const ManifestEntry& entry : entries) {
    if (give_up && give_up()) return Error(Code::kConflict, "it was cancelled");
    const BackendObject* chunk = nullptr;
    if (trusted && !damaged.contains(entry.id)) {
      TRY_ASSIGN(chunk, finder.find(chunk_key(entry.id)));
    }
    if (chunk == nullptr || chunk->size_bytes != kChunkBytes ||
        chunk->modified_ms > stored.front().modified_ms) {
      out.push_back(entry.index);
    }
  }
  std::ranges::sort(out);
  return out;
}

}  // namespace strata::repository
