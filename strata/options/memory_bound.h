// Finds the process's memory limit: the machine's memory, or a lower cgroup limit.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

namespace strata::app {

struct MemoryBound {
  uint64_t bytes = 0;
  bool of_group = false;  // a control group allows less than the machine has
};

// The text of a file; nullopt if it cannot be read.
using ReadText = std::function<std::optional<std::string>(const std::string& path)>;

// Looks at the process's own control group and all groups above it, of version 1 and 2, as far as
// they can be seen.
[[nodiscard]] MemoryBound memory_bound(uint64_t machine_bytes, const ReadText& read_text);
// Of this process on this machine.
[[nodiscard]] MemoryBound memory_bound();

// The default of --memory. A cgroup's memory is shared only with the page cache, but a machine's
// with all other programs.
[[nodiscard]] uint64_t default_memory(const MemoryBound& bound) noexcept;

}  // namespace strata::app
