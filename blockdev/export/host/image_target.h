// The image file that a volume is exported to: its format, and how qemu-img writes it.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "blockdev/export/host/unnamed_file.h"

namespace strata::host {

// The formats that can be written: "raw", "qcow2" and so on.
[[nodiscard]] std::vector<std::string> export_format_names();

// `format`, unless that is "auto": then the one that the file's ending stands for, or raw if that
// is none. kInvalidArgument for the ending of an archive or of a format that is only read.
[[nodiscard]] Result<std::string> export_format_for(const std::string& path,
                                                    const std::string& format);

struct ImageExport {
  std::string uri;  // of the disk's NBD export, whose block status lets the copy skip the holes
  uint64_t size_bytes = 0;
  std::string format;     // one of export_format_names()
  std::string file_name;  // that the image will get, without its folder
};

// Writes the image, with the disk's exact size, into an empty file. kTooLarge if the format cannot
// hold such a disk.
[[nodiscard]] Status export_image(const ImageExport& wanted, const UnnamedFile& file);

}  // namespace strata::host
