// Asks the kernel for this process's capabilities and namespaces.
#include "blockdev/export/host/own_rights.h"

#include <fcntl.h>
#include <linux/capability.h>
#include <linux/nsfs.h>
#include <sys/ioctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstdint>
#include <fstream>

#include "common/base/unique_fd.h"

namespace strata::host {

bool has_sys_admin() {
  __user_cap_header_struct header{.version = _LINUX_CAPABILITY_VERSION_3, .pid = 0};
  std::array<__user_cap_data_struct, _LINUX_CAPABILITY_U32S_3> sets{};
  return syscall(SYS_capget, &header, sets.data()) != 0 ||
         (sets.front().effective & (1U << CAP_SYS_ADMIN)) != 0;
}

// Only the host's namespace maps all user ids.
bool is_in_user_namespace() {
  std::ifstream map("/proc/self/uid_map");
  uint64_t inside = 0;
  uint64_t outside = 0;
  uint64_t count = 0;
  return map >> inside >> outside >> count && count != UINT32_MAX;
}

// ioctl_ns(2): EPERM means that the owner lies outside the caller's user namespace. A seccomp
// filter may also give EPERM, so the host's namespace is not asked.
bool owns_mount_namespace() {
  if (!is_in_user_namespace()) return true;
  const UniqueFd mounts(open("/proc/self/ns/mnt", O_RDONLY | O_CLOEXEC));
  if (!mounts.valid()) return true;
  const UniqueFd owner(ioctl(mounts.get(), NS_GET_USERNS));
  return owner.valid() || errno != EPERM;
}

}  // namespace strata::host
