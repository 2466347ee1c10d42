// Takes a disk image out of a compressed file or a tar archive, into temporary files.
//
// Thread rule: one thread.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "blockdev/device/image/ova_chunks.h"
#include "blockdev/export/host/local_image.h"

namespace strata::host {

// A file, and the name by which its type is guessed and the files that it names are found.
struct NamedImage {
  std::shared_ptr<LocalImage> file;
  std::string name;
};

// "gzip", "tar" and so on if the file is packed by that; else empty. A raw disk may itself hold an
// archive, written to it as to a tape, so without `by_magic_alone` the name's ending must match
// too.
[[nodiscard]] Result<std::string_view> packing_of(const NamedImage& image, bool by_magic_alone);

// Decompresses the file into `folder` and drops the ending of its name. A tar archive, and a file
// that is not packed, are returned as they are. kUnsupported for other archives.
[[nodiscard]] Result<NamedImage> decompress(NamedImage image, bool by_magic_alone,
                                            const std::string& folder);

class ImageArchive {
 public:
  // folder: for the members that are taken out.
  [[nodiscard]] static Result<ImageArchive> open(std::shared_ptr<LocalImage> tar,
                                                 std::string folder);

  // The name of the one disk, without the members that are its extents or backing files.
  // kUnsupported, naming the members, if there is none or more than one.
  [[nodiscard]] Result<std::string> find_disk() const;
  // kNotFound unless a regular file of the archive has that name.
  [[nodiscard]] Result<std::shared_ptr<LocalImage>> extract(const std::string& name);

 private:
  ImageArchive() = default;
  [[nodiscard]] Result<std::vector<std::string>> candidates() const;

  std::shared_ptr<LocalImage> tar_;
  std::string folder_;
  image::TarMembers members_;
  std::map<std::string, std::shared_ptr<LocalImage>> extracted_;
};

}  // namespace strata::host
