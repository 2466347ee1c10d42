// Checks the tree of mounts before an unmount.
#include "blockdev/export/host/unmount.h"

#include <fmt/format.h>

#include <algorithm>

#include "blockdev/export/host/command.h"
#include "common/base/strings.h"

namespace strata::host {
namespace {

Error mounted_over(const guard::Mount& own) {
  return Error(Code::kConflict,
               fmt::format("another filesystem is mounted over {} on {}; unmount that first",
                           own.source, own.point));
}

Status check_inside(const std::vector<guard::Mount>& all, const guard::Mount& own,
                    const MountTest& is_own, const MountTest& may_go) {
  for (const guard::Mount* inner : guard::mounts_below(all, own)) {
    if (is_own(*inner)) continue;
    if (inner->point == own.point) return mounted_over(own);
    if (may_go && may_go(*inner)) continue;
    return Error(Code::kConflict,
                 fmt::format("another filesystem is mounted on {}, inside that of {}; unmount "
                             "that first",
                             inner->point, own.source));
  }
  return {};
}

}  // namespace

bool is_served_file(const guard::Mount& mount) {
  return is_one_of(mount.type, {"fuse.strata", "fuse.nbdfuse", "fuse"});
}

bool leads_to(const std::string& point, const MountTest& is_own) {
  const std::vector<guard::Mount> all = guard::mounts();
  const guard::Mount* const reached = guard::mount_reached(all, point);
  return reached != nullptr && reached->point == point && is_own(*reached);
}

Status check_no_foreign_mount(const MountTest& is_own, const MountTest& may_go) {
  const std::vector<guard::Mount> all = guard::mounts();
  for (const guard::Mount& one : all) {
    if (!is_own(one)) continue;
    const guard::Mount* const reached = guard::mount_reached(all, one.point);
    if (reached != nullptr && reached->point == one.point && !is_own(*reached)) {
      return mounted_over(one);
    }
    TRY(check_inside(all, one, is_own, may_go));
  }
  return {};
}

Status unmount_lazily(const std::string& point, const MountTest& is_own, const MountTest& may_go) {
  const std::vector<guard::Mount> all = guard::mounts();
  const auto own = std::ranges::find_if(
      all, [&](const guard::Mount& one) { return one.point == point && is_own(one); });
  if (own == all.end()) return {};
  const guard::Mount* const reached = guard::mount_reached(all, point);
  if (reached == nullptr || reached->point != point || !is_own(*reached)) return mounted_over(*own);
  TRY(check_inside(all, *reached, is_own, may_go));
  TRY(run_or_fail({"umount", "-l", point}));
  return {};
}

}  // namespace strata::host
