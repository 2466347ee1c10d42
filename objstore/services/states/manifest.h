// Manifest: all of a saved state but the bytes of its blobs. docs/internals/saved-states.md has the
// grammar. Input that does not decode is kInvalidArgument.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "objstore/services/states/saved_states.h"
#include "objstore/store/store.h"

namespace strata::states {

struct PlacedBlob {
  std::string placement;
  store::BlobRef ref;
  friend bool operator==(const PlacedBlob&, const PlacedBlob&) = default;
};

struct SavedRow {
  std::string key;
  std::string value;
  [[nodiscard]] uint64_t memory_bytes() const noexcept {
    return sizeof(SavedRow) + key.size() + value.size();
  }
};

struct Manifest {
  int64_t saved_ms = 0;
  store::Sequence stamp;  // the store's, when it was saved
  std::string account;    // the owner's
  std::string keys;       // the text of the key file; empty if that is the user's
  std::string attachment;
  std::vector<SavedRow> rows;     // sorted by key
  std::vector<PlacedBlob> blobs;  // blobs_of(rows)

  // Null if there is no such row.
  [[nodiscard]] const std::string* find(std::string_view key) const;
  [[nodiscard]] uint64_t memory_bytes() const;
  [[nodiscard]] StateInfo info(std::string name) const;
  // Makes the rows refer to copies of the blobs, given in the order of `blobs`.
  void replace_blobs(std::vector<PlacedBlob> copies);
};

// The blobs that the rows refer to, each once, in the order of their first use.
[[nodiscard]] Result<std::vector<PlacedBlob>> blobs_of(std::span<const SavedRow> rows);

// An encoded manifest begins with the encoded list of its blobs.
[[nodiscard]] std::string encode_blob_list(std::span<const PlacedBlob> blobs);
[[nodiscard]] std::string encode_manifest(const Manifest& manifest);
[[nodiscard]] Result<std::vector<PlacedBlob>> read_blob_list(const ReadBytes& in);
[[nodiscard]] Result<Manifest> read_manifest(const ReadBytes& in);

// Reads from memory, which outlives the result.
[[nodiscard]] ReadBytes read_from(Bytes bytes);
[[nodiscard]] Error damaged_state(std::string_view why);
// kTooLarge, for kMemoryBytesMax.
[[nodiscard]] Error states_too_large();

}  // namespace strata::states
