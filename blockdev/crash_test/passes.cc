// Which passes apply to a volume, and how many states each checks.
#include "blockdev/crash_test/passes.h"

#include <fmt/format.h>

#include "blockdev/crash_test/filesystems.h"
#include "common/base/strings.h"

namespace strata::crash_test {
namespace {

constexpr std::string_view kPassNames[] = {"plain", "syscalls", "noauto_da_alloc", "posix"};

// Empty if the pass applies.
std::string_view why_not_pass(Pass pass, const VolumeSpec& volume) {
  if (pass == Pass::kPlain || pass == Pass::kPosix) return "";
  if (!volume.has_filesystem()) return "needs a filesystem, and that needs root";
  if (pass == Pass::kSyscalls) return "";
  if (volume.filesystem != "ext4") return "is only for ext4";
  const bool decided = volume.mount_options.find("auto_da_alloc") != std::string::npos;
  return decided ? "sets an option that --mount-options sets already" : "";
}

}  // namespace

std::string_view pass_name(Pass pass) {
  return kPassNames[static_cast<size_t>(pass)];
}

Result<std::vector<Pass>> choose_passes(std::string_view list, const VolumeSpec& volume) {
  std::vector<Pass> out;
  if (list.empty()) {
    for (const Pass pass : {Pass::kPosix, Pass::kPlain, Pass::kSyscalls, Pass::kNoAutoDaAlloc}) {
      if (why_not_pass(pass, volume).empty()) out.push_back(pass);
    }
    return out;
  }
  for (const std::string_view name : split(list, ',')) {
    const std::optional<Pass> pass = enum_named<Pass>(name, kPassNames);
    if (!pass) {
      return Error(Code::kInvalidArgument,
                   fmt::format("--passes lists posix, plain, syscalls or noauto_da_alloc, not '{}'",
                               name.substr(0, 32)));
    }
    const std::string_view why =
        is_one_of(*pass, out) ? "is listed twice" : why_not_pass(*pass, volume);
    if (!why.empty()) {
      return Error(Code::kInvalidArgument, fmt::format("--passes: {} {}", name, why));
    }
    out.push_back(*pass);
  }
  return out;
}

VolumeSpec volume_for(Pass pass, VolumeSpec volume) {
  volume.has_steps = pass == Pass::kSyscalls;
  if (pass == Pass::kNoAutoDaAlloc) {
    volume.mount_options += volume.mount_options.empty() ? "noauto_da_alloc" : ",noauto_da_alloc";
  }
  return volume;
}

Pass pass_of(const VolumeSpec& volume) {
  if (volume.has_steps) return Pass::kSyscalls;
  return has_mount_option(volume, "noauto_da_alloc") ? Pass::kNoAutoDaAlloc : Pass::kPlain;
}

uint64_t states_for(Pass pass, size_t index, uint64_t states) {
  return pass == Pass::kNoAutoDaAlloc && index > 0 ? (states + 1) / 2 : states;
}

uint64_t seed_for(Pass pass, uint64_t seed) {
  return pass == Pass::kNoAutoDaAlloc ? ~seed : seed;
}

}  // namespace strata::crash_test
