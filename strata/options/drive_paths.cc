// Detects list syntax in drive paths, and splits comma-separated lists.
#include "strata/options/drive_paths.h"

#include <fmt/format.h>
#include <sys/stat.h>

#include <cerrno>

#include "strata/options/options.h"

namespace strata::app {

Status check_one_drive(const std::string& text) {
  for (const char* const sign : {",", " /", ";/", ":/", "..."}) {
    const size_t at = text.rfind(sign);
    if (at == std::string::npos) continue;
    struct stat info{};
    // A folder that lstat cannot examine may still exist.
    const std::string folder = text.substr(0, text.find('/', at));
    if (lstat(folder.c_str(), &info) == 0 || errno != ENOENT) continue;
    return Error(Code::kInvalidArgument,
                 fmt::format("'{}' looks like several drives: repeat the option or command for "
                             "each; if it is one folder, make or mount it first",
                             text));
  }
  return {};
}

Result<std::vector<std::string>> drives_named_by(const std::string& text) {
  const Status one = check_one_drive(text);
  if (one.ok()) return std::vector<std::string>{text};
  std::vector<std::string> items = split_list(text);
  if (items.empty()) return one.error();
  for (const std::string& item : items) {
    if (item.starts_with('/') != items.front().starts_with('/')) return one.error();
    TRY(check_one_drive(item));
  }
  return items;
}

}  // namespace strata::app
