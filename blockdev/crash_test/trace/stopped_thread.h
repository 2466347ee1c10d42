// StoppedThread: the memory, descriptors and paths of a thread that waits in a system call. It uses
// only /proc, which a container allows by default.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "blockdev/crash_test/trace/held_file.h"

namespace strata::crash_test {

// What an argument of a call names. Any part can be missing.
struct NamedFile {
  HeldFile file = {};
  HeldFile parent = {};     // missing for a descriptor
  std::string name = {};    // in the parent
  std::string path = {};    // absolute
  bool unresolved = false;  // a folder on the way is missing
};

struct DescriptorState {
  uint64_t position = 0;
  uint64_t flags = 0;  // of open(2)
};

struct MappedRange {
  ino_t inode = 0;
  std::string path;
  uint64_t offset = 0;  // in the file
  uint64_t length = 0;
};

class StoppedThread {
 public:
  explicit StoppedThread(pid_t id) : id_(id) {}

  // The result is shorter where the memory ends, and empty if it is unreadable.
  [[nodiscard]] std::string memory(uint64_t address, size_t length);
  template <typename Value>
  [[nodiscard]] Value value_at(uint64_t address) {
    Value value{};
    memory(address, sizeof value).copy(reinterpret_cast<char*>(&value), sizeof value);
    return value;
  }
  // Up to its NUL.
  [[nodiscard]] std::string text_at(uint64_t address, size_t length_max);

  [[nodiscard]] NamedFile file_of(int descriptor);
  [[nodiscard]] DescriptorState state_of(int descriptor);
  // Resolves a path as the thread's openat(2) would. An empty one names the descriptor.
  // in_root: the descriptor counts as "/", as with RESOLVE_IN_ROOT.
  [[nodiscard]] NamedFile look_up(int descriptor, std::string path, bool follows_link,
                                  bool in_root = false);
  // The parts of files that are mapped with MAP_SHARED at these addresses.
  [[nodiscard]] std::vector<MappedRange> shared_mappings(uint64_t address, uint64_t length);

  // Whether the kernel has refused any of the above, as it does for a process that is not dumpable.
  [[nodiscard]] bool was_denied() const noexcept { return denied_; }

 private:
  [[nodiscard]] UniqueFd open_in_proc(const std::string& name, int flags, int folder);
  [[nodiscard]] UniqueFd open_own(const std::string& name, int flags);
  [[nodiscard]] std::string read_own(const std::string& name);
  [[nodiscard]] HeldFile hold_descriptor(int descriptor);
  [[nodiscard]] HeldFile follow_proc_link(const HeldFile& folder, const std::string& name);

  pid_t id_;
  bool denied_ = false;
};

}  // namespace strata::crash_test
