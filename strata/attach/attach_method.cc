// Detects which attach methods this host supports, and chooses one.

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>

#include "blockdev/export/host/command.h"
#include "blockdev/export/host/own_rights.h"
#include "common/base/unique_fd.h"
#include "strata/attach/attach.h"
#include "strata/attach/attach_job.h"

namespace strata::app {
namespace {

constexpr const char* kLacksSysAdmin =
    "root lacks CAP_SYS_ADMIN here, as in an unprivileged container";

// Root in a container may see the nodes, and still not be allowed to use them. Empty if it may.
std::string what_root_lacks_for_nbd() {
  if (geteuid() != 0) return {};
  if (!host::has_sys_admin()) return kLacksSysAdmin;
  if (host::is_in_user_namespace()) return "the NBD client needs root outside a user namespace";
  return {};
}

std::string what_root_lacks_for_fuse() {
  if (geteuid() != 0) return {};
  if (!host::has_sys_admin()) return kLacksSysAdmin;
  if (!host::owns_mount_namespace()) return "root of this user namespace may not mount FUSE";
  for (const char* node : {"/dev/fuse", "/dev/loop-control"}) {
    const std::string what = std::string("opening ") + node;
    if (!UniqueFd(open(node, O_RDWR | O_CLOEXEC)).valid()) return errno_error(errno, what).message;
  }
  return {};
}

}  // namespace

Status check_device_possible(const std::string& method) {
  std::string why;
  TRY_ASSIGN(const std::string chosen, choose_method(method, why));
  return check_attach_rights(chosen);
}

Result<std::string> choose_method(const std::string& wanted, std::string& why,
                                  std::string no_ublk) {
  if (no_ublk.empty()) no_ublk = missing_ublk_support();
  if (wanted == "ublk" || wanted == "auto") {
    if (no_ublk.empty()) {
      why = "the kernel's ublk is here";
      return std::string("ublk");
    }
    if (wanted == "ublk") {
      return Error(Code::kUnsupported, kNoDeviceReason,
                   no_ublk + "; the next best ways are --as nbd and --as fuse");
    }
  }
  std::string nbd_lacks;
  if (!std::filesystem::exists("/sys/module/nbd") && !std::filesystem::exists("/dev/nbd0")) {
    nbd_lacks = "this kernel has no NBD client (try: modprobe nbd)";
  } else if (!host::has_program("nbd-client")) {
    nbd_lacks = "nbd-client is not installed (Debian: nbd-client)";
  } else {
    nbd_lacks = what_root_lacks_for_nbd();
  }
  std::string fuse_lacks = what_root_lacks_for_fuse();
  if (!std::filesystem::exists("/dev/fuse")) fuse_lacks = "this kernel has no FUSE";
  if (!std::filesystem::exists("/dev/loop-control")) fuse_lacks = "this kernel has no loop devices";
  if (!host::has_program("losetup")) fuse_lacks = "losetup is not installed (Debian: mount)";
  if (wanted != "fuse" && nbd_lacks.empty()) {
    why = "the kernel's own NBD client is here";
    return std::string("nbd");
  }
  if (wanted == "nbd") return Error(Code::kUnsupported, kNoDeviceReason, nbd_lacks);
  if (!fuse_lacks.empty()) {
    return Error(Code::kUnsupported, kNoDeviceReason,
                 wanted == "fuse" ? fuse_lacks : nbd_lacks + "; " + fuse_lacks);
  }
  why = wanted == "fuse" ? "as asked" : nbd_lacks + "; FUSE and a loop device do it anywhere";
  return std::string("fuse");
}

}  // namespace strata::app
