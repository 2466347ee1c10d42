// Parses and validates the arguments of `strata crash-test`.
#include "blockdev/crash_test/settings.h"

#include <fmt/format.h>

#include "blockdev/crash_test/filesystems.h"
#include "common/base/parse.h"
#include "common/runtime/harness/number_options.h"

namespace strata::crash_test {
namespace {

using harness::option_in_range;
using harness::whole_number;

constexpr uint64_t kStatesMax = 1'000'000;

Result<VolumeSpec> parse_volume(const CrashArguments& arguments, const std::string& no_mounts) {
  VolumeSpec out{.filesystem = ascii_lower(arguments.filesystem),
                 .mount_options = arguments.mount_options};
  if (out.filesystem.empty()) out.filesystem = no_mounts.empty() ? "ext4" : "none";
  const bool xfs = out.filesystem == "xfs";
  const Filesystem* const filesystem = find_filesystem(out.filesystem);
  const uint64_t least = filesystem == nullptr ? 0 : filesystem->size_bytes_min;
  TRY_ASSIGN(out.size_bytes,
             option_in_range("--size", parse_size(arguments.size), least, UINT64_MAX,
                             "at least 16M for ext4, 128M for btrfs and 300M for XFS"));
  TRY_ASSIGN(const uint64_t sector,
             option_in_range("--sector-size", parse_size(arguments.sector_size), 512, 4096,
                             "512 or 4096"));
  out.sector_bytes = static_cast<uint32_t>(sector);
  TRY(check_volume(out));
  if (out.has_filesystem() && !no_mounts.empty()) {
    return Error(Code::kInvalidArgument,
                 fmt::format("--fs {}: {}; with --fs none the disk is served over NBD",
                             out.filesystem, no_mounts));
  }
  if (xfs && out.mount_options.find("nobarrier") != std::string::npos) {
    return Error(Code::kInvalidArgument, "XFS has no nobarrier since Linux 4.19; ext4 has it");
  }
  return out;
}

}  // namespace

Result<CrashSettings> parse_settings(const CrashArguments& arguments,
                                     const std::string& no_mounts) {
  const bool complete = arguments.replay.empty()
                            ? !arguments.run.empty() && !arguments.check.empty()
                            : !arguments.check.empty() || !arguments.state.empty();
  if (!complete) {
    return Error(Code::kInvalidArgument,
                 "crash-test needs --run and --check, or --replay with --check or --state");
  }
  CrashSettings out;
  TRY_ASSIGN(out.volume, parse_volume(arguments, no_mounts));
  TRY_ASSIGN(out.passes, choose_passes(arguments.passes, out.volume));
  TRY_ASSIGN(out.states, option_in_range("--states", whole_number(arguments.states), 1, kStatesMax,
                                         "from 1 to 1000000"));
  TRY_ASSIGN(out.seed, option_in_range("--seed", whole_number(arguments.seed), 0, UINT64_MAX, ""));
  TRY_ASSIGN(out.limit_bytes,
             option_in_range("--recording-limit", parse_size(arguments.recording_limit), kMiB,
                             UINT64_MAX, "at least 1M"));
  TRY_ASSIGN(const uint64_t timeout_ms,
             option_in_range("--timeout", parse_duration_ms(arguments.timeout), 1, UINT64_MAX,
                             "at least 1ms"));
  out.timeout = std::chrono::milliseconds(timeout_ms);
  if (!arguments.state.empty()) {
    TRY_ASSIGN(out.state, parse_state(arguments.state));
  }
  return out;
}

}  // namespace strata::crash_test
