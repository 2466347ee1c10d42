// The mounts that a process sees, from /proc/PID/mountinfo.
//
// Thread rule: any thread.
#pragma once

#include <sys/types.h>

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace strata::guard {

struct Mount {
  std::string id;
  std::string parent_id;
  std::optional<dev_t> number;
  std::string root;  // the folder or file of the filesystem that is mounted
  std::string point;
  std::string type;
  std::string source;
  bool read_only = false;  // the filesystem itself, not only this mount of it

  // Whether the filesystem is on that block device.
  [[nodiscard]] bool is_on(dev_t device) const;
};

// process: a process id, or "self". Empty if the table cannot be read.
[[nodiscard]] std::vector<Mount> mounts(const std::string& process = "self");
// The mount that a path without symbolic links leads to; null if the table has none. The table's
// order does not tell, since a mount that was moved keeps its position.
[[nodiscard]] const Mount* mount_reached(const std::vector<Mount>& all, const std::string& path);
// The mounts on and below `top`, at any depth: those that a lazy unmount takes with it.
[[nodiscard]] std::vector<const Mount*> mounts_below(const std::vector<Mount>& all,
                                                     const Mount& top);

// Whether the path is the folder or lies in it.
[[nodiscard]] bool is_below(const std::string& path, const std::string& folder);
// The kernel writes spaces, tabs, newlines and backslashes in paths as \040 and so on.
[[nodiscard]] std::string unescaped(const std::string& text);
// Reads "MAJOR:MINOR".
[[nodiscard]] std::optional<dev_t> device_number(std::string_view text);
// The device number of the node at `path`, following links; nullopt if it is not a block device.
[[nodiscard]] std::optional<dev_t> number_of_node(const std::string& path);

}  // namespace strata::guard
