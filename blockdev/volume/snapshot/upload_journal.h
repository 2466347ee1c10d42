// UploadJournal: the persistent state of snapshots that clients upload block by block. It is stored
// in the repository, so any server can continue an upload. The format is in
// docs/internals/snapshot-format.md.
//
// An upload exists as long as its head object, which is also its claim on the chunks
// (blockdev/volume/snapshot/repository/claims.h).
//
// Thread rule: from any thread; calls block.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "blockdev/volume/snapshot/repository/backend.h"
#include "blockdev/volume/snapshot/repository/chunk.h"
#include "blockdev/volume/snapshot/repository/manifest.h"
#include "common/base/crypto/sealed_key.h"

namespace strata::snapshot {

// A snapshot that is to be written by a client.
struct UploadSpec {
  std::string name;
  std::string id;  // 32 hexadecimal digits
  uint64_t size_bytes = 0;
  std::string parent_id = {};        // of the snapshot with its initial content; empty: zeroes
  std::chrono::minutes timeout{60};  // idle timeout
  int64_t created_ms = 0;
  std::optional<crypto::SealedKey> data_key = {};  // its chunks are encrypted with it

  // The granularity at which the time of the last block is stored.
  [[nodiscard]] int64_t use_step_ms() const {
    return std::chrono::milliseconds(timeout).count() / 60;
  }
};

struct UploadHead {
  UploadSpec spec;
  int64_t used_ms = 0;    // about when the last block came
  uint64_t percent = 0;   // the highest progress that the client has reported
  bool closing = false;   // completion has begun: a new block may be missed
  bool imported = false;  // from a legacy file: it had no claim, and may have lost chunks
};

// A block's stored chunk and, if encrypted, the masked SHA-256 of its plaintext (uploads.cc).
struct UploadedBlock {
  repository::ChunkId id;
  repository::ChunkId hidden;  // zeroes if unencrypted
  friend bool operator==(const UploadedBlock&, const UploadedBlock&) = default;
};
using UploadedBlocks = std::map<uint32_t, UploadedBlock>;

[[nodiscard]] std::string encode_upload_head(const UploadHead& head);

// The upload file of older releases. A tail torn by a crash was never acknowledged, and is ignored.
// Decoding any other kind of file gives kCorrupt.
struct UploadFile {
  static constexpr size_t kBytesMax = 320 * kMiB;
  UploadSpec spec;
  UploadedBlocks blocks;
};
[[nodiscard]] Result<UploadFile> decode_upload_file(Bytes file);

class UploadJournal {
 public:
  // The backend outlives this.
  explicit UploadJournal(repository::RepositoryBackend& backend) : backend_(backend) {}

  [[nodiscard]] static std::string head_key(const std::string& name);
  // The names of all uploads.
  [[nodiscard]] Result<std::vector<std::string>> names();
  // Both: kNotFound if there is no such upload.
  [[nodiscard]] Result<UploadHead> head(const std::string& name);
  // Edits the head by compare-and-swap, and returns the new value.
  [[nodiscard]] Result<UploadHead> change(const std::string& name,
                                          const std::function<void(UploadHead& head)>& edit);

  // Durably maps the blocks to these chunks.
  [[nodiscard]] Status add(const UploadSpec& spec, const UploadedBlocks& blocks);
  [[nodiscard]] Result<UploadedBlocks> blocks(const UploadSpec& spec);
  // Stores a copy of the manifest, since the parent may be deleted before the upload ends.
  [[nodiscard]] Status keep_parent(const UploadSpec& spec, const repository::Manifest& parent);
  [[nodiscard]] Result<repository::Manifest> parent(const UploadSpec& spec);

  // The names and ids of the uploads that have blocks or a parent here, with a head or without.
  [[nodiscard]] Result<std::vector<UploadSpec>> owners();
  // Removes a few hundred of the upload's journal objects. Returns whether more remain.
  [[nodiscard]] Result<bool> remove_some(const UploadSpec& spec);

 private:
  [[nodiscard]] Result<std::vector<std::string>> keys(const std::string& prefix, size_t most);

  repository::RepositoryBackend& backend_;
};

}  // namespace strata::snapshot
