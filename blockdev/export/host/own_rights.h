// What the kernel lets this process do with mounts and devices. Its user id does not tell: root in
// a container or a user namespace may be refused. Where the kernel gives no answer, the process
// counts as the host's root.
#pragma once

namespace strata::host {

// Whether it has CAP_SYS_ADMIN in its own user namespace.
[[nodiscard]] bool has_sys_admin();

// Whether it is in another user namespace than the host's. There the kernel refuses its NBD client
// and mounts of block devices.
[[nodiscard]] bool is_in_user_namespace();

// Whether its capabilities hold in its mount namespace, so that it may mount FUSE there. They do
// after `unshare -rm`, but not after `unshare -r`.
[[nodiscard]] bool owns_mount_namespace();

}  // namespace strata::host
