// Parses mountinfo, and follows a path through its tree of mounts.
#include "blockdev/device/guard/mount_table.h"

#include <sys/stat.h>
#include <sys/sysmacros.h>

#include <algorithm>
#include <fstream>
#include <set>
#include <sstream>

#include "common/base/parse.h"
#include "common/base/strings.h"

namespace strata::guard {

bool Mount::is_on(dev_t device) const {
  // btrfs reports its own device numbers, so check the source too.
  return number == device || (source.starts_with("/dev/") && number_of_node(source) == device);
}

// ID PARENT MAJOR:MINOR ROOT POINT OPTIONS [TAG...] - TYPE SOURCE OPTIONS
std::vector<Mount> mounts(const std::string& process) {
  std::ifstream in("/proc/" + process + "/mountinfo");
  std::vector<Mount> all;
  for (std::string line; std::getline(in, line);) {
    std::istringstream words(line);
    std::string word;
    Mount& one = all.emplace_back();
    words >> one.id >> one.parent_id >> word >> one.root >> one.point;
    one.number = device_number(word);
    while (words >> word && word != "-") {
    }
    words >> one.type >> one.source >> word;
    one.read_only = word == "ro" || word.starts_with("ro,");
    for (std::string* path : {&one.root, &one.point, &one.source}) *path = unescaped(*path);
  }
  return all;
}

const Mount* mount_reached(const std::vector<Mount>& all, const std::string& path) {
  // A path begins in the root, whatever is mounted over that. A chroot's root may not be listed.
  std::set<std::string> inner;
  for (const Mount& one : all) {
    if (one.point != "/") inner.insert(one.id);
  }
  const Mount* reached = nullptr;
  for (size_t depth = 0; depth < all.size(); ++depth) {
    const Mount* next = nullptr;
    for (const Mount& one : all) {
      if (one.point == "/" || !is_below(path, one.point)) continue;
      const bool is_child =
          reached == nullptr ? !inner.contains(one.parent_id) : one.parent_id == reached->id;
      // A mount on a folder hides its siblings below that folder.
      if (is_child && (next == nullptr || one.point.size() <= next->point.size())) next = &one;
    }
    if (next == nullptr) break;
    reached = next;
  }
  if (reached != nullptr) return reached;
  const auto root = std::ranges::find(all, "/", &Mount::point);
  return root == all.end() ? nullptr : &*root;
}

std::vector<const Mount*> mounts_below(const std::vector<Mount>& all, const Mount& top) {
  std::vector<const Mount*> found = {&top};
  for (size_t i = 0; i < found.size() && found.size() <= all.size(); ++i) {
    for (const Mount& one : all) {
      if (one.parent_id == found[i]->id && one.id != one.parent_id) found.push_back(&one);
    }
  }
  found.erase(found.begin());
  return found;
}

bool is_below(const std::string& path, const std::string& folder) {
  return path == folder || (path.starts_with(folder) && path[folder.size()] == '/');
}

std::string unescaped(const std::string& text) {
  std::string out;
  for (size_t i = 0; i < text.size(); ++i) {
    const bool octal = text[i] == '\\' && i + 3 < text.size() && text[i + 1] >= '0' &&
                       text[i + 1] <= '3' && text[i + 2] >= '0' && text[i + 2] <= '7' &&
                       text[i + 3] >= '0' && text[i + 3] <= '7';
    if (!octal) {
      out += text[i];
      continue;
    }
    out +=
        static_cast<char>((text[i + 1] - '0') * 64 + (text[i + 2] - '0') * 8 + (text[i + 3] - '0'));
    i += 3;
  }
  return out;
}

std::optional<dev_t> device_number(std::string_view text) {
  const auto major_part = parse_u64(take_until(text, ':'));
  const auto minor_part = parse_u64(text);
  if (!major_part || !minor_part) return std::nullopt;
  return makedev(static_cast<unsigned>(*major_part), static_cast<unsigned>(*minor_part));
}

std::optional<dev_t> number_of_node(const std::string& path) {
  struct stat info{};
  if (stat(path.c_str(), &info) != 0 || !S_ISBLK(info.st_mode)) return std::nullopt;
  return info.st_rdev;
}

}  // namespace strata::guard
