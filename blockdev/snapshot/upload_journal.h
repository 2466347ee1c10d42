// UploadJournal: what clients have stored so far of the snapshots that they write block by block.
// Objects in the place of the snapshots, so that any server goes on with an upload. The format is
// docs/internals/snapshot-format.md.
//
// An upload exists as long as its head, which is also its claim on the chunks (chunks/claims.h).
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

#include "blockdev/chunks/chunk.h"
#include "blockdev/chunks/manifest.h"
#include "blockdev/chunks/object_place.h"
#include "common/crypto/sealed_key.h"

namespace strata::snapshot {

// A snapshot that is to be written by a client.
struct UploadWish {
  std::string name;
  std::string id;  // 32 hexadecimal digits
  uint64_t size_bytes = 0;
  std::string parent_id = {};         // of the snapshot that it begins as; empty: zeroes
  std::chrono::minutes patience{60};  // how long it waits for its client
  int64_t created_ms = 0;
  std::optional<crypto::SealedKey> data_key = {};  // its chunks are encrypted with it

  // The time of the last block is stored only when it has moved on by so much.
  [[nodiscard]] int64_t use_step_ms() const {
    return std::chrono::milliseconds(patience).count() / 60;
  }
};

struct UploadHead {
  UploadWish wish;
  int64_t used_ms = 0;    // about when the last block came
  uint64_t percent = 0;   // the most that the client has said of its progress
  bool closing = false;   // somebody has begun to complete it: a block may come too late
  bool taken_up = false;  // from a file: it was without a claim, and may have lost chunks
};

// What is known of a block: the stored chunk and, of an encrypted one, the SHA-256 of its plain
// bytes, hidden (uploads.cc).
struct UploadedBlock {
  chunks::ChunkId id;
  chunks::ChunkId hidden;  // zeroes in the clear
  friend bool operator==(const UploadedBlock&, const UploadedBlock&) = default;
};
using UploadedBlocks = std::map<uint32_t, UploadedBlock>;

[[nodiscard]] std::string encode_upload_head(const UploadHead& head);

// The file in which older releases kept an upload. What a crash cut off at its end was told to
// nobody, and is left out. kCorrupt for what is no such file.
struct UploadFile {
  static constexpr size_t kBytesMax = 320 * kMiB;
  UploadWish wish;
  UploadedBlocks blocks;
};
[[nodiscard]] Result<UploadFile> decode_upload_file(Bytes file);

class UploadJournal {
 public:
  // The place outlives this.
  explicit UploadJournal(chunks::ObjectPlace& place) : place_(place) {}

  [[nodiscard]] static std::string head_key(const std::string& name);
  // Of all uploads.
  [[nodiscard]] Result<std::vector<std::string>> names();
  // Both: kNotFound if there is no such upload.
  [[nodiscard]] Result<UploadHead> head(const std::string& name);
  // By compare-and-swap; what it is afterwards.
  [[nodiscard]] Result<UploadHead> change(const std::string& name,
                                          const std::function<void(UploadHead& head)>& edit);

  // The blocks are these chunks from now on; durable when it returns.
  [[nodiscard]] Status add(const UploadWish& wish, const UploadedBlocks& blocks);
  [[nodiscard]] Result<UploadedBlocks> blocks(const UploadWish& wish);
  // Its own copy: the parent may be deleted before the upload ends.
  [[nodiscard]] Status keep_parent(const UploadWish& wish, const chunks::Manifest& parent);
  [[nodiscard]] Result<chunks::Manifest> parent(const UploadWish& wish);

  // The names and ids of the uploads that have blocks or a parent here, with a head or without.
  [[nodiscard]] Result<std::vector<UploadWish>> owners();
  // Removes some hundred of those objects. Whether there are more.
  [[nodiscard]] Result<bool> remove_some(const UploadWish& wish);

 private:
  [[nodiscard]] Result<std::vector<std::string>> keys(const std::string& prefix, size_t most);

  chunks::ObjectPlace& place_;
};

}  // namespace strata::snapshot
