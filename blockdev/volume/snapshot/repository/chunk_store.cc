// ChunkStore: writes, verifies, lists and removes chunks and manifests.
#include "blockdev/volume/snapshot/repository/chunk_store.h"

#include <fmt/format.h>

#include <utility>

#include "common/base/check.h"
#include "common/base/log.h"

namespace strata::repository {
namespace {

std::string manifest_key(const std::string& name) {
  return std::string(kManifestsPrefix) + name;
}

}  // namespace

std::string chunk_key(const ChunkId& id) {
  const std::string hex = id.to_hex();
  return fmt::format("{}{}/{}", kChunksPrefix, hex.substr(0, 2), hex);
}

Result<bool> ChunkStore::put_chunk(const ChunkId& id, Bytes bytes) {
  CHECK(bytes.size() == kChunkBytes);
  {
    const MutexLock lock(mutex_);
    ++puts_[id].running;
  }
  Result<bool> is_new = write_unless_intact(id, bytes);
  const MutexLock lock(mutex_);
  Puts& puts = puts_[id];
  if (is_new.ok() && *is_new) is_new = !std::exchange(puts.counted, true);
  if (--puts.running == 0) puts_.erase(id);
  return is_new;
}

Result<bool> ChunkStore::write_unless_intact(const ChunkId& id, Bytes bytes) {
  const std::string key = chunk_key(id);
  const Result<ByteVector> there = backend_->get(key, kChunkBytes);
  const bool intact = there.ok() && as_text(*there) == as_text(bytes);
  // A concurrent put of this key is harmless: it stores the same bytes.
  if (!intact) TRY(backend_->put(key, bytes, false));
  forget_damage(id);
  return !intact;
}

Status ChunkStore::read_chunk(const ChunkId& id, MutableBytes into) {
  const std::string key = chunk_key(id);
  const Result<size_t> length = backend_->get_into(key, into);
  if (!length.ok() && length.error().code != Code::kTooLarge) return length.error();
  if (length.ok() && *length == kChunkBytes && chunk_id(into) == id) return {};
  return Error(Code::kCorrupt, "snapshot_chunk",
               fmt::format("{}: the object {} does not hold the chunk that it is called by",
                           backend_->name(), key));
}

Status ChunkStore::get_chunk(const ChunkId& id, MutableBytes into) {
  CHECK(into.size() == kChunkBytes);
  Status read = read_chunk(id, into);
  // Retry once: the chunk may have been damaged in transit.
  if (!read.ok() && read.error().code == Code::kCorrupt) read = read_chunk(id, into);
  if (read.ok()) {
    forget_damage(id);
  } else if (read.error().code == Code::kCorrupt || read.error().code == Code::kNotFound) {
    log::error(
        "snapshot.chunk_corrupt",
        {{"place", backend_->name()}, {"key", chunk_key(id)}, {"error", read.error().message}});
    record_damage(id);
  }
  return read;
}

Status ChunkStore::remove_chunk(const ChunkId& id) {
  return backend_->remove(chunk_key(id));
}

Result<std::vector<ChunkId>> ChunkStore::list_chunks(std::string& after) {
  std::vector<ChunkId> out;
  // A page may hold only foreign objects; then fetch the next one.
  while (out.empty()) {
    TRY_ASSIGN(const auto page, backend_->list(std::string(kChunksPrefix), after));
    if (page.empty()) break;
    for (const BackendObject& object : page) {
      const std::string_view key = object.key;
      const auto id = parse_chunk_id(key.substr(key.rfind('/') + 1));
      if (id && chunk_key(*id) == key) out.push_back(*id);
    }
    after = page.back().key;
  }
  return out;
}

void ChunkStore::remember(const std::string& name, bool exists) {
  const MutexLock lock(mutex_);
  if (!exists) {
    names_.erase(name);
  } else if (names_.size() < kSnapshotsMax) {
    names_.insert(name);
  }
}

Result<std::set<std::string>> ChunkStore::known_names() {
  std::set<std::string> names;
  TRY_ASSIGN(const auto records, backend_->list_all(std::string(kMetadataRecordsPrefix)));
  for (const auto& record : records) names.insert(record.key.substr(kMetadataRecordsPrefix.size()));
  std::erase_if(names, [](const std::string& name) { return !check_snapshot_name(name).ok(); });
  const MutexLock lock(mutex_);
  names.insert(names_.begin(), names_.end());
  return names;
}

size_t ChunkStore::known_count() {
  const MutexLock lock(mutex_);
  return names_.size();
}

void ChunkStore::forget_names() {
  const MutexLock lock(mutex_);
  names_.clear();
}

Status ChunkStore::put_manifest(const Manifest& manifest) {
  TRY(check_snapshot_name(manifest.name));
  remember(manifest.name, true);
  Status put = backend_->put(manifest_key(manifest.name), encode_manifest(manifest), true);
  if (!put.ok() && put.error().code == Code::kAlreadyExists) {
    return Error(Code::kAlreadyExists,
                 fmt::format("there is a snapshot '{}' already", manifest.name));
  }
  return put;
}

Result<bool> ChunkStore::has_manifest(const std::string& name) {
  TRY(check_snapshot_name(name));
  TRY_ASSIGN(const bool exists, backend_->exists(manifest_key(name)));
  remember(name, exists);
  return exists;
}

Result<Manifest> ChunkStore::manifest(const std::string& name) {
  TRY(check_snapshot_name(name));
  auto bytes = backend_->get(manifest_key(name), kManifestBytesMax);
  if (!bytes.ok()) {
    if (bytes.error().code != Code::kNotFound) return std::move(bytes).error();
    return Error(Code::kNotFound,
                 fmt::format("there is no snapshot '{}' in {}", name, backend_->name()));
  }
  remember(name, true);
  auto decoded = decode_manifest(*bytes);
  if (!decoded.ok()) {
    return std::move(decoded).error().with_context(fmt::format("the snapshot '{}'", name));
  }
  if (decoded->name != name) {
    return Error(Code::kCorrupt, "snapshot_manifest",
                 fmt::format("the manifest of '{}' is that of '{}'", name, decoded->name));
  }
  return decoded;
}

Status ChunkStore::remove_manifest(const std::string& name) {
  TRY(check_snapshot_name(name));
  TRY(backend_->remove(manifest_key(name)));
  remember(name, false);
  // Best effort: the snapshot is gone even if its metadata record stays.
  (void)backend_->remove(std::string(kMetadataRecordsPrefix) + name);
  return {};
}

Result<std::vector<StoredManifest>> ChunkStore::list_manifests(const std::string& prefix) {
  TRY_ASSIGN(const auto objects, backend_->list_all(manifest_key(prefix), kSnapshotsMax));
  std::vector<StoredManifest> out;
  for (const BackendObject& object : objects) {
    std::string name = object.key.substr(kManifestsPrefix.size());
    if (!check_snapshot_name(name).ok()) continue;
    remember(name, true);
    out.push_back({std::move(name), object.size_bytes, object.modified_ms, object.etag});
  }
  return out;
}

}  // namespace strata::repository
