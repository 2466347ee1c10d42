// Makes the namespaces, and brings their loopback interface up.
#include "strata/exec/own_network.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/capability.h>
#include <net/if.h>
#include <sched.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>

#include "common/base/unique_fd.h"

namespace strata::app {
namespace {

// Not errno_error(), which takes the ENOSPC of a limit on namespaces for a full disk.
Error namespace_error(std::string_view step) {
  const char* const why = errno == ENOSPC ? "their limit is reached" : std::strerror(errno);
  return {Code::kPermissionDenied, fmt::format("{}: {}", step, why)};
}

Status enter_network_namespace() {
  if (unshare(CLONE_NEWNET) != 0) return namespace_error("making a network namespace");
  const UniqueFd any(socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  ifreq loopback{};
  std::string_view("lo").copy(loopback.ifr_name, IFNAMSIZ - 1);
  loopback.ifr_flags = IFF_UP;
  if (!any.valid() || ioctl(any.get(), SIOCSIFFLAGS, &loopback) != 0) {
    return namespace_error("bringing loopback up");
  }
  return {};
}

Status write_process_setting(const char* path, std::string_view text) {
  const UniqueFd file(open(path, O_WRONLY | O_CLOEXEC));
  if (!file.valid() || write(file.get(), text.data(), text.size()) < 0)
    return namespace_error(path);
  return {};
}

Status enter_user_and_network_namespace() {
  const uid_t user = geteuid();
  const gid_t group = getegid();
  if (unshare(CLONE_NEWUSER) != 0) return namespace_error("making a user namespace");
  TRY(write_process_setting("/proc/self/setgroups", "deny"));  // the kernel's condition for gid_map
  TRY(write_process_setting("/proc/self/uid_map", fmt::format("{0} {0} 1", user)));
  TRY(write_process_setting("/proc/self/gid_map", fmt::format("{0} {0} 1", group)));
  TRY(enter_network_namespace());
  if (user == 0) return {};
  // A command loses the namespace's capabilities by its exec, but the server is only forked.
  __user_cap_header_struct header{.version = _LINUX_CAPABILITY_VERSION_3, .pid = 0};
  std::array<__user_cap_data_struct, _LINUX_CAPABILITY_U32S_3> none{};
  if (syscall(SYS_capset, &header, none.data()) != 0) return namespace_error("capset");
  return {};
}

}  // namespace

Status enter_own_network() {
  if (enter_network_namespace().ok()) return {};
  const Status entered = enter_user_and_network_namespace();
  if (entered.ok()) return {};
  return Error(
      Code::kPermissionDenied,
      fmt::format("--isolate is not possible here, so nothing was run ({}). It needs root with "
                  "CAP_SYS_ADMIN and CAP_NET_ADMIN, or user namespaces: see the sysctls "
                  "user.max_user_namespaces, user.max_net_namespaces and, on Ubuntu, "
                  "kernel.apparmor_restrict_unprivileged_userns. In a container, leave it out and "
                  "start the container with --network none",
                  entered.error().message));
}

}  // namespace strata::app
