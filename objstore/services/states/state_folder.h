// StateFolder: the files of saved states. NAME.state is a manifest. N.loose lists blobs that may
// have lost their last user, so that a crash does not leak them. The first write makes the folder.
//
// Thread rule: one thread at a time. Calls block.
#pragma once

#include "common/runtime/io/file_system.h"
#include "objstore/services/states/manifest.h"

namespace strata::states {

class StateFolder {
 public:
  // `files` outlives this.
  StateFolder(io::FileSystem& files, std::string path) : files_(files), path_(std::move(path)) {}

  // Call it first. Returns the names of the states, and removes unfinished files.
  [[nodiscard]] Result<std::vector<std::string>> open();
  [[nodiscard]] Result<Manifest> read(const std::string& name);
  // Atomic and durable.
  [[nodiscard]] Status write(const std::string& name, const Manifest& manifest);
  // Turns the state's file into a list of loose blobs, which works on a full disk.
  [[nodiscard]] Status remove(const std::string& name);

  [[nodiscard]] Status add_loose(std::span<const PlacedBlob> blobs);
  [[nodiscard]] bool has_loose() const noexcept { return !loose_.empty(); }
  // A damaged list is logged and left out.
  [[nodiscard]] Result<std::vector<PlacedBlob>> read_loose();
  [[nodiscard]] Status forget_loose();

 private:
  [[nodiscard]] std::string state_path(const std::string& name) const;
  [[nodiscard]] std::string loose_path(uint64_t number) const;
  [[nodiscard]] std::string new_loose_path();

  io::FileSystem& files_;
  const std::string path_;
  std::vector<uint64_t> loose_;  // ascending; after a failure, the file of one may be missing
};

[[nodiscard]] Status check_state_name(std::string_view name);

}  // namespace strata::states
