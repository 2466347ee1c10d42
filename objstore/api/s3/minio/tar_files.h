// Walks the files and folders of a tar archive that is in memory.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/result.h"

namespace strata::s3 {

// The views are of the archive.
struct TarFile {
  std::string path{};
  bool is_folder = false;
  bool is_special = false;  // a link, device or pipe
  std::string_view content{};
  std::map<std::string_view, std::string_view> pax{};
};

// Takes the next entry off the front of `archive`; nullopt at its end.
// kCorrupt; kUnsupported for a sparse file.
[[nodiscard]] Result<std::optional<TarFile>> take_tar_file(std::string_view& archive);

}  // namespace strata::s3
