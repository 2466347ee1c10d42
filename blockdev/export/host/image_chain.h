// ImageChain: an image with its backing files, extents and data files, opened and checked for
// qemu-img.
//
// qemu-img never gets a name from an image. Each file is opened here, and the description for
// qemu-img gives every layer's format, its open files, and its backing layer or that it has none.
//
// Thread rule: one thread.
#pragma once

#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "blockdev/device/image/references.h"
#include "blockdev/export/host/image_archive.h"

namespace strata::host {

inline constexpr size_t kChainLayersMax = 200;
inline constexpr size_t kChainFilesMax = 8192;

// Opens a file that an image names, or says why not. The path is relative to where that image is.
using OpenReference = std::function<Result<std::shared_ptr<LocalImage>>(const std::string& path)>;

// What a chain is opened for. The default is a copy.
struct ChainUse {
  enum class Checks : uint8_t {
    kNames,   // only finds the files; the chain has no options
    kFiles,   // also that none is cut short
    kTables,  // also `qemu-img check`
  };
  Checks checks = Checks::kTables;
  // The disk is served in place, and the caller holds the locks.
  bool serves = false;
  // If set, the top image is written, and this opens its extents and its data file.
  OpenReference open_written = {};
  // More options for the top image's files, each after a comma.
  std::string_view io_options = {};
};

// A file that holds data of a VMDK.
struct ChainExtent {
  std::shared_ptr<LocalImage> file;
  image::VmdkExtent described;  // with 0 sectors if the file is the whole image
  uint64_t offset = 0;          // in the disk
  bool written = false;
};

class ImageChain {
 public:
  // folder: for temporary files. kCorrupt if a file is damaged or cut short; kUnsupported if
  // qemu-img is not installed or a name is not a file's.
  [[nodiscard]] static Result<ImageChain> open(const NamedImage& top, image::Type type,
                                               const OpenReference& open_reference,
                                               const std::string& folder, const ChainUse& use = {});

  // The disk as a JSON object of QEMU's block options; valid while this object lives.
  [[nodiscard]] const std::string& options() const noexcept { return options_; }
  // Each image of the chain and its type, the lowest first.
  using TypedFile = std::pair<std::shared_ptr<LocalImage>, image::Type>;
  [[nodiscard]] const std::vector<TypedFile>& images() const noexcept { return images_; }
  // The names of the files beside the top one.
  [[nodiscard]] std::vector<std::string> other_files() const;
  [[nodiscard]] const std::vector<ChainExtent>& extents() const noexcept { return extents_; }
  // Whether the log of a VHDX was replayed into an overlay, so that the file's tables are stale.
  [[nodiscard]] bool replayed_aside() const noexcept { return !overlays_.empty(); }
  // Puts the files' names into a message of qemu-img, for what it knows them by.
  [[nodiscard]] Error with_file_names(Error error) const;
  // kConflict if a header that was checked may have changed since, in a file that is not written.
  [[nodiscard]] Status check_unchanged() const;

 private:
  struct Layer;
  ImageChain() = default;
  [[nodiscard]] Result<NamedImage> follow(const NamedImage& from, std::string_view role,
                                          const std::string& name,
                                          const OpenReference& open_reference);
  [[nodiscard]] Result<std::string> describe_extents(const Layer& layer,
                                                     const OpenReference& open_reference);
  [[nodiscard]] Result<std::string> describe_served(const Layer& layer, std::string children,
                                                    const std::string& folder);
  [[nodiscard]] Result<std::string> describe(const Layer& layer,
                                             const OpenReference& open_reference,
                                             const std::string& folder);
  [[nodiscard]] Result<Layer> backing_of(const Layer& layer, const OpenReference& open_reference);

  std::vector<NamedImage> files_;                         // the top one first
  std::vector<std::shared_ptr<LocalImage>> descriptors_;  // rewritten for qemu-img
  std::vector<TypedFile> images_;
  bool raw_ = false;
  std::string options_;
  std::vector<ChainExtent> extents_;
  std::vector<std::shared_ptr<LocalImage>> overlays_;
  std::set<const LocalImage*> written_;
};

}  // namespace strata::host
