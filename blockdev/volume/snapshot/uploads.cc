// SnapshotUploads: begin, put, complete and abandon.
#include "blockdev/volume/snapshot/uploads.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "blockdev/device/cipher/sector_cipher.h"
#include "blockdev/volume/image_file.h"
#include "blockdev/volume/metadata.h"
#include "blockdev/volume/snapshot/chunk_workers.h"
#include "blockdev/volume/snapshot/reencryptor.h"
#include "common/base/digest/checksum.h"
#include "common/base/log.h"

namespace strata::snapshot {
namespace {

constexpr std::chrono::minutes kUploadCollectWait{1};

const repository::ChunkId& zero_chunk() {
  static const repository::ChunkId kZero =
      repository::chunk_id(ByteVector(repository::kChunkBytes));
  return kZero;
}

// Masks or unmasks the SHA-256 of a block's plaintext. Stored unmasked, it would let anyone who has
// the same data confirm that it is here.
repository::ChunkId hide(const crypto::Secret& key, uint32_t index,
                         const repository::ChunkId& stored, const repository::ChunkId& shown) {
  std::string message = "strata upload hash 1";
  std::array<std::byte, sizeof index> number;
  store_little<uint32_t>(number.data(), index);
  message += as_text(number);
  message += as_text(stored.hash);
  const std::string mask = digest::hmac_sha256(key.bytes(), as_bytes(message));
  repository::ChunkId out = shown;
  for (size_t i = 0; i < repository::kHashBytes; ++i) out.hash.at(i) ^= as_bytes(mask)[i];
  return out;
}

Status check_claim(const UploadedBlocks& blocks, const std::optional<crypto::Secret>& key,
                   const UploadSummary& claim) {
  if (claim.blocks != blocks.size()) {
    return Error(Code::kInvalidArgument, kUploadMismatch,
                 fmt::format("{} blocks were written, not {}", blocks.size(), claim.blocks));
  }
  if (!claim.checksum) return {};
  const auto hasher = digest::make_sha256();
  for (const auto& [index, block] : blocks) {
    hasher->update((key ? hide(*key, index, block.id, block.hidden) : block.id).hash);
  }
  if (hasher->finish() == *claim.checksum) return {};
  return Error(Code::kInvalidArgument, kUploadMismatch,
               "the checksum is not that of the blocks that were written");
}

// parent: empty for an upload without one.
Result<repository::Manifest> manifest_of(const UploadSpec& spec, const UploadedBlocks& blocks,
                                         const repository::Manifest& parent) {
  repository::Manifest out;
  out.name = spec.name;
  out.id = spec.id;
  out.volume_name = kNoVolumeName;
  out.volume_id = kNoVolumeId;
  out.parent_id = spec.parent_id;
  out.size_bytes = spec.size_bytes;
  out.sector_bytes = parent.sector_bytes;
  out.created_ms = spec.created_ms;
  out.data_key = spec.data_key;
  out.chunks.reserve(blocks.size());
  for (const auto& [index, block] : blocks) {
    if (block.id != zero_chunk()) out.chunks.push_back({index, block.id});
  }
  out.new_bytes = out.chunks.size() * repository::kChunkBytes;
  for (const repository::ManifestEntry& entry : parent.chunks) {
    if (!blocks.contains(entry.index)) out.chunks.push_back(entry);
  }
  std::ranges::sort(out.chunks, {}, &repository::ManifestEntry::index);
  if (out.chunks.size() > repository::kManifestChunksMax) {
    return Error(Code::kTooLarge, "one snapshot can name 1 TiB of data");
  }
  return out;
}

}  // namespace

int64_t SnapshotUploads::now_ms() const {
  return deps_.clock.wall_now().time_since_epoch().count();
}

Result<Repository*> SnapshotUploads::repository() {
  return deps_.snapshots.repository(std::string(kOwnLocation));
}

Result<SnapshotUploads::Lock> SnapshotUploads::lock(const std::string& name, Duration timeout) {
  return deps_.snapshots.peers().lock("upload/" + name, timeout);
}

Result<std::optional<crypto::Secret>> SnapshotUploads::key_of(const UploadSpec& spec) const {
  if (!spec.data_key) return std::optional<crypto::Secret>();
  TRY_ASSIGN(const crypto::Secret key, open_data_key(deps_.snapshots.data_keys(), *spec.data_key));
  return std::optional(key);
}

Result<std::optional<unsigned>> SnapshotUploads::percent_of(const std::string& name) {
  TRY_ASSIGN(Repository * own, repository());
  const auto head = UploadJournal(own->store().backend()).head(name);
  if (head.ok()) return std::optional(static_cast<unsigned>(head->percent));
  // A damaged upload exists until it is abandoned.
  if (head.error().code == Code::kCorrupt) return std::optional(0U);
  if (head.error().code == Code::kNotFound) return std::optional<unsigned>();
  return head.error();
}

Status SnapshotUploads::begin(UploadSpec spec, const std::string& parent) {
  TRY(repository::check_snapshot_name(spec.name));
  // A copy has the size of its parent, which may end at any sector.
  TRY(parent.empty() ? volume::check_volume_size(spec.size_bytes)
                     : volume::check_image_size(spec.size_bytes));
  TRY_ASSIGN(Repository * own, repository());
  UploadJournal journal(own->store().backend());
  TRY_ASSIGN(const Lock alone, lock(spec.name));
  TRY_ASSIGN(const std::vector<std::string> names, journal.names());
  if (names.size() >= kUploadsMax) {
    return Error(Code::kBusy, fmt::format("{} snapshots are being written already; complete or "
                                          "delete one",
                                          kUploadsMax));
  }
  if (std::ranges::find(names, spec.name) != names.end()) {
    return Error(Code::kAlreadyExists, "a snapshot of that name is being written already");
  }
  if (!parent.empty()) {
    TRY_ASSIGN(const repository::Manifest begins_as, own->store().manifest(parent));
    if (begins_as.size_bytes > spec.size_bytes) {
      return Error(Code::kInvalidArgument, "volume_size",
                   "a snapshot is not smaller than the one that it begins as");
    }
    TRY(journal.keep_parent(spec, begins_as));
    spec.parent_id = begins_as.id;
    spec.data_key = begins_as.data_key;
  }
  TRY(key_of(spec));
  spec.created_ms = now_ms();
  const std::string head = encode_upload_head({.spec = spec, .used_ms = spec.created_ms});
  TRY(own->claims().enter(UploadJournal::head_key(spec.name), as_bytes(head),
                          Deadline::after(kUploadCollectWait)));
  if (parent.empty()) return {};
  // Check the parent again: it may have been deleted and collected during the wait.
  const auto parent_now = deps_.snapshots.show(parent, own->name());
  if (parent_now.ok() && parent_now->id == spec.parent_id) return {};
  TRY(forget(*own, spec));
  return parent_now.ok() ? Error(Code::kNotFound, "the parent was deleted meanwhile")
                         : parent_now.error();
}

Status SnapshotUploads::put(const std::string& name, uint64_t index, const repository::ChunkId& id,
                            Bytes bytes, unsigned percent) {
  TRY_ASSIGN(Repository * own, repository());
  UploadJournal journal(own->store().backend());
  TRY_ASSIGN(const UploadHead head, journal.head(name));
  if (index >= repository::chunks_of(head.spec.size_bytes)) {
    return Error(Code::kOutOfRange, "the block lies past the end of the snapshot");
  }
  TRY_ASSIGN(const std::optional<crypto::Secret> key, key_of(head.spec));
  UploadedBlock block{.id = id, .hidden = {}};
  if (key && id != zero_chunk()) {
    ByteVector stored(bytes.begin(), bytes.end());
    cipher::SectorCipher cipher(*key);
    cipher::reencrypt(index * repository::kChunkBytes, stored, nullptr, &cipher);
    block.id = repository::chunk_id(stored);
    TRY(own->store().put_chunk(block.id, stored));
  } else if (id != zero_chunk()) {
    TRY(own->store().put_chunk(id, bytes));
  }
  if (key) block.hidden = hide(*key, static_cast<uint32_t>(index), block.id, id);
  TRY(journal.add(head.spec, {{static_cast<uint32_t>(index), block}}));
  return confirm(*own, head.spec, percent);
}

Status SnapshotUploads::confirm(Repository& own, const UploadSpec& spec, unsigned percent) {
  UploadJournal journal(own.store().backend());
  TRY_ASSIGN(const UploadHead seen, journal.head(spec.name));
  Lock alone;
  if (seen.closing) {
    // If the upload still exists once the lock is held, the attempt to complete it has failed.
    TRY_ASSIGN(alone, lock(spec.name));
    TRY(unfinished(own, spec.name));
  }
  const int64_t now = now_ms();
  if (!seen.closing && percent <= seen.percent && now - seen.used_ms < spec.use_step_ms())
    return {};
  TRY(journal.change(spec.name, [&](UploadHead& head) {
    head.used_ms = std::max(head.used_ms, now);
    head.percent = std::max<uint64_t>(head.percent, percent);
    if (alone) head.closing = false;
  }));
  return {};
}

// Only the client can replace a lost chunk, since an upload has no source volume.
Status SnapshotUploads::check_chunks(Repository& own, const UploadHead& head,
                                     const UploadedBlocks& written,
                                     const repository::Manifest& parent,
                                     const repository::Manifest& manifest) {
  std::vector<uint32_t> suspects;
  if (!manifest.parent_id.empty()) {
    TRY_ASSIGN(suspects, own.store().suspect_chunks(parent));
    std::erase_if(suspects, [&](uint32_t index) { return written.contains(index); });
  }
  TRY_ASSIGN(const auto damaged, own.store().damaged_chunks());
  // A server's own drives may have lost something while it was stopped.
  const bool restarted = !deps_.snapshots.peers().shared() && manifest.created_ms <= started_ms_;
  const bool all =
      head.imported || restarted || own.store().backend().damage_seen_ms() > manifest.created_ms;
  for (const auto& [index, block] : written) {
    if (block.id != zero_chunk() && (all || damaged.contains(block.id))) suspects.push_back(index);
  }
  const ChunkWork verify_chunk = [&](size_t item, MutableBytes buffer) -> Status {
    Status read = own.store().get_chunk(*manifest.find(suspects[item]), buffer);
    if (read.ok() ||
        (read.error().code != Code::kNotFound && read.error().code != Code::kCorrupt)) {
      return read;
    }
    return Error(Code::kCorrupt, fmt::format("block {} is missing or damaged; write it again: {}",
                                             suspects[item], read.error().message));
  };
  return run_chunk_workers(
      suspects.size(), [&]() -> Result<ChunkWork> { return verify_chunk; },
      [] { return Status(); });
}

Status SnapshotUploads::complete(const std::string& name, const UploadSummary& claim) {
  TRY_ASSIGN(Repository * own, repository());
  UploadJournal journal(own->store().backend());
  TRY_ASSIGN(const Lock alone, lock(name));
  TRY(unfinished(*own, name));
  TRY_ASSIGN(const UploadHead head,
             journal.change(name, [](UploadHead& open) { open.closing = true; }));
  TRY_ASSIGN(const std::optional<crypto::Secret> key, key_of(head.spec));
  TRY_ASSIGN(const UploadedBlocks blocks, journal.blocks(head.spec));
  TRY(check_claim(blocks, key, claim));
  repository::Manifest parent;
  if (!head.spec.parent_id.empty()) {
    TRY_ASSIGN(parent, journal.parent(head.spec));
  }
  TRY_ASSIGN(const repository::Manifest manifest, manifest_of(head.spec, blocks, parent));
  TRY(check_chunks(*own, head, blocks, parent, manifest));
  TRY(worker::check_held(alone.get()));
  TRY(own->store().put_manifest(manifest));
  log::info("snapshot.uploaded", {{"snapshot", name}, {"bytes", manifest.new_bytes}});
  // Even a completed upload may leave garbage: a block may have been written twice.
  if (const Status forgotten = forget(*own, head.spec, 1); !forgotten.ok()) {
    log::warning("snapshot.upload_left",
                 {{"snapshot", name}, {"error", forgotten.error().message}});
  }
  return {};
}

Result<UploadHead> SnapshotUploads::unfinished(Repository& own, const std::string& name) {
  TRY_ASSIGN(UploadHead head, UploadJournal(own.store().backend()).head(name));
  if (!head.closing) return head;
  TRY_ASSIGN(const bool made, own.store().has_manifest(name));
  if (!made) return head;
  TRY(forget(own, head.spec));
  return Error(Code::kNotFound, fmt::format("the snapshot '{}' is complete", name));
}

Status SnapshotUploads::forget(Repository& own, const UploadSpec& spec, uint64_t garbage_chunks) {
  TRY(own.claims().leave(UploadJournal::head_key(spec.name)));
  own.flag_garbage(garbage_chunks);
  // The worker removes the rest.
  (void)UploadJournal(own.store().backend()).remove_some(spec);
  return {};
}

Status SnapshotUploads::abandon(const std::string& name) {
  TRY_ASSIGN(Repository * own, repository());
  UploadJournal journal(own->store().backend());
  const auto head = journal.head(name);
  if (!head.ok() && head.error().code == Code::kNotFound) return {};
  TRY_ASSIGN(const Lock alone, lock(name));
  return forget(*own, head.ok() ? head->spec : UploadSpec{.name = name, .id = {}});
}

Status SnapshotUploads::abandon_all() {
  TRY_ASSIGN(Repository * own, repository());
  TRY_ASSIGN(const auto names, UploadJournal(own->store().backend()).names());
  for (const std::string& name : names) TRY(abandon(name));
  return {};
}

}  // namespace strata::snapshot
