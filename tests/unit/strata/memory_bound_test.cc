#include "strata/options/memory_bound.h"

#include <gtest/gtest.h>

#include <map>

#include "common/base/bytes.h"
#include "strata/options/options.h"

namespace strata::app {
namespace {

constexpr uint64_t kMachine = 8 * kGiB;
constexpr const char* kMounts =
    "22 1 0:21 / /proc rw - proc proc rw\n"
    "30 24 0:26 / /sys/fs/cgroup/unified rw,nosuid shared:9 - cgroup2 cgroup2 rw\n"
    "31 24 0:27 / /sys/fs/cgroup/cpu rw shared:10 - cgroup cgroup rw,cpu,cpuacct\n"
    "36 24 0:33 / /sys/fs/cgroup/memory rw,nosuid - cgroup cgroup rw,memory\n";

MemoryBound bound_of(const std::map<std::string, std::string>& files) {
  return memory_bound(kMachine, [&](const std::string& path) -> std::optional<std::string> {
    const auto found = files.find(path);
    if (found == files.end()) return std::nullopt;
    return found->second;
  });
}

TEST(MemoryBound, without_a_group_it_is_the_machine) {
  const MemoryBound bound = bound_of({});
  EXPECT_EQ(bound.bytes, kMachine);
  EXPECT_FALSE(bound.of_group);
  EXPECT_EQ(default_memory(bound), kMachine / 2);
}

TEST(MemoryBound, a_group_of_version_1_and_those_above_it_count) {
  std::map<std::string, std::string> files = {
      {"/proc/self/mountinfo", kMounts},
      {"/proc/self/cgroup", "4:memory:/a/b\n1:cpu,cpuacct:/c\n0::/d\n"},
      {"/sys/fs/cgroup/memory/a/b/memory.limit_in_bytes", "9223372036854771712\n"},
      {"/sys/fs/cgroup/memory/memory.limit_in_bytes", "9223372036854771712\n"}};
  EXPECT_FALSE(bound_of(files).of_group);
  files["/sys/fs/cgroup/memory/a/memory.limit_in_bytes"] = "268435456\n";
  const MemoryBound bound = bound_of(files);
  EXPECT_EQ(bound.bytes, 256 * kMiB);
  EXPECT_EQ(default_memory(bound), 192 * kMiB);
}

TEST(MemoryBound, a_group_of_version_2_has_two_limits) {
  std::map<std::string, std::string> files = {
      {"/proc/self/mountinfo", kMounts},
      {"/proc/self/cgroup", "0::/user.slice/x\n"},
      {"/sys/fs/cgroup/unified/user.slice/x/memory.max", "max\n"},
      {"/sys/fs/cgroup/unified/user.slice/memory.max", "1073741824\n"}};
  EXPECT_EQ(bound_of(files).bytes, kGiB);
  files["/sys/fs/cgroup/unified/user.slice/x/memory.high"] = "536870912\n";
  EXPECT_EQ(bound_of(files).bytes, 512 * kMiB);
}

// In a container only its own group is mounted, under the name that it has outside or as "/".
TEST(MemoryBound, in_a_container_the_mounted_group_is_its_own) {
  const std::string mounts =
      "36 24 0:33 /docker/f00 /sys/fs/cgroup/memory ro - cgroup cgroup rw,memory\n";
  for (const char* group : {"4:memory:/docker/f00\n", "4:memory:/\n", "4:memory:/../f00\n"}) {
    const MemoryBound bound =
        bound_of({{"/proc/self/mountinfo", mounts},
                  {"/proc/self/cgroup", group},
                  {"/sys/fs/cgroup/memory/memory.limit_in_bytes", "268435456"}});
    EXPECT_EQ(bound.bytes, 256 * kMiB) << group;
  }
}

TEST(MemoryBound, a_tiny_group_leaves_what_the_server_needs) {
  EXPECT_EQ(default_memory({.bytes = 64 * kMiB, .of_group = true}), kMemoryBytesMin);
}

}  // namespace
}  // namespace strata::app
