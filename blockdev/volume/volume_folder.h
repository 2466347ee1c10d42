// VolumeFolder: the on-disk layout of a catalogue, and crash-safe changes to it.
//
//   ROOT/NAME/image          the volume's bytes, sparse; none of a volume on a block device
//   ROOT/NAME/metadata       docs/internals/volume-format.md
//   ROOT/NAME/*              seeds, and what other libraries keep there
//   ROOT/.creating-ID/       a volume that is being made; undone at the next open
//   ROOT/.removing-ID/       a volume that is being removed; finished at the next open
//   ROOT/.incoming-*         an image that is about to become a volume's; removed at the next open
//
// A volume has files exactly while ROOT/NAME exists: creation ends, and removal begins, with one
// rename that is flushed. Both are acknowledged only after that flush.
//
// Thread rule: one change at a time; the catalogue sees to it.
#pragma once

#include <string>
#include <vector>

#include "blockdev/volume/metadata.h"
#include "blockdev/volume/volume_hooks.h"
#include "common/runtime/io/file_system.h"

namespace strata::volume {

// Name prefix of incoming images.
inline constexpr std::string_view kIncomingImage = ".incoming-";

class VolumeFolder {
 public:
  VolumeFolder(io::FileSystem& files, std::string root) : files_(files), root_(std::move(root)) {}

  [[nodiscard]] const std::string& root() const noexcept { return root_; }
  [[nodiscard]] std::string path(std::string_view name) const;
  [[nodiscard]] std::string image_path(std::string_view name) const;
  [[nodiscard]] std::string metadata_path(std::string_view name) const;

  // Atomic and durable. incoming: the name of a file in ROOT that is moved in as the image; empty:
  // an image of zeroes.
  [[nodiscard]] Status create(const Metadata& metadata, const std::vector<SeedFile>& seeds = {},
                              const std::string& incoming = {}) const;
  // The volume is gone for good when this returns; its space is given back before it returns,
  // or, if that fails, at the next open. An error means that it is still there.
  [[nodiscard]] Status remove(const Metadata& metadata) const;
  // Atomically replaces the volume's metadata.
  [[nodiscard]] Status store(const Metadata& metadata) const;
  // Both return the new metadata. They record their intent in the metadata first, so the next open
  // completes the change after a crash. After an error they roll back, if the disk allows it.
  [[nodiscard]] Result<Metadata> grow(const Metadata& metadata, uint64_t size_bytes) const;
  [[nodiscard]] Result<Metadata> rename(const Metadata& metadata, const std::string& name) const;
  // The metadata as it is on disk. kNotFound only if the volume's whole folder is gone; kCorrupt if
  // the file is missing or damaged; kUnsupported if it is of a newer format.
  [[nodiscard]] Result<Metadata> read(const std::string& name) const;
  // Like read(), after recovering a change that a crash interrupted.
  [[nodiscard]] Result<Metadata> recover(const std::string& name) const;
  // Whether the image can be opened for writing and has the volume's size.
  [[nodiscard]] Status check_image(const Metadata& metadata) const;
  // Removes the leftovers of interrupted creations and removals, and returns the volume names.
  // Unknown folders and files are left alone.
  [[nodiscard]] Result<std::vector<std::string>> open_all() const;

 private:
  [[nodiscard]] Status fill(const std::string& folder, const Metadata& metadata,
                            const std::vector<SeedFile>& seeds, const std::string& incoming) const;
  [[nodiscard]] Status make_image(const std::string& path, uint64_t size_bytes) const;
  [[nodiscard]] Status take_image(const std::string& incoming, const std::string& path,
                                  uint64_t size_bytes) const;
  // kTooLarge, with the filesystem's limit, if it cannot hold a file of this size.
  [[nodiscard]] Status check_size_fits(uint64_t size_bytes) const;
  [[nodiscard]] Status remove_tree(const std::string& folder) const;
  // Completes the interrupted change recorded in the metadata of the folder `name`.
  [[nodiscard]] Result<Metadata> finish_change(const std::string& name, Metadata metadata) const;
  [[nodiscard]] Status set_image_size(std::string_view name, uint64_t size_bytes) const;

  io::FileSystem& files_;
  const std::string root_;
};

}  // namespace strata::volume
