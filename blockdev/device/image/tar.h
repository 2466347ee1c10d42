// Lists and reads the files in a tar archive, such as an OVA: ustar, pax and GNU's format, with
// sparse files. Names are only compared; nothing is ever created under one.
#pragma once

#include <string>
#include <vector>

#include "blockdev/device/image/disk_image.h"

namespace strata::image {

inline constexpr size_t kTarEntriesMax = 10'000;  // of all kinds
inline constexpr size_t kTarRunsMax = 1'000'000;  // of all sparse files together

// A range of a file that the archive stores. The rest of the file is zeroes.
struct TarRun {
  uint64_t offset = 0;
  uint64_t length = 0;
  uint64_t archive_offset = 0;
};

struct TarMember {
  std::string name;
  uint64_t size_bytes = 0;
  std::vector<TarRun> runs;  // in the order of the file; they lie within it and the archive
};

// The regular files; links, devices and folders are left out. kCorrupt if the archive is damaged or
// cut short, kTooLarge beyond the limits.
[[nodiscard]] Result<std::vector<TarMember>> list_tar(ImageFile& archive);

// One member as a file. The archive and the member outlive it.
class TarMemberFile final : public ImageFile {
 public:
  TarMemberFile(ImageFile& archive, const TarMember& member) : archive_(archive), member_(member) {}
  [[nodiscard]] uint64_t size_bytes() const override { return member_.size_bytes; }
  [[nodiscard]] Status read(uint64_t offset, MutableBytes to) override;

 private:
  ImageFile& archive_;
  const TarMember& member_;
};

}  // namespace strata::image
