// Parses and validates the arguments of `strata crash-test`.
#include "blockdev/crash_test/settings.h"

#include <fmt/format.h>

#include "blockdev/crash_test/filesystems.h"
#include "blockdev/crash_test/model/folder_model.h"
#include "blockdev/crash_test/states.h"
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
  const std::string size = arguments.size.empty() ? "1G" : arguments.size;
  TRY_ASSIGN(out.size_bytes,
             option_in_range("--size", parse_size(size), least, UINT64_MAX,
                             "at least 16M for ext4, 128M for btrfs and 300M for XFS"));
  TRY_ASSIGN(const uint64_t sector,
             option_in_range("--sector-size", parse_size(arguments.sector_size), 512,
                             kUntornBytesMax, "512 or 4096, or else 8K or 16K"));
  out.sector_bytes = static_cast<uint32_t>(sector);
  TRY(check_volume(out));
  if (out.has_filesystem() && !no_mounts.empty()) {
    return Error(Code::kInvalidArgument,
                 fmt::format("--fs {}: {}; without --fs the pass posix runs, and with --fs none "
                             "the disk is served over NBD",
                             out.filesystem, no_mounts));
  }
  if (xfs && out.mount_options.find("nobarrier") != std::string::npos) {
    return Error(Code::kInvalidArgument, "XFS has no nobarrier since Linux 4.19; ext4 has it");
  }
  return out;
}

Status parse_passes(const CrashArguments& arguments, CrashSettings& out) {
  TRY_ASSIGN(out.disk_passes, choose_passes(arguments.passes, out.volume));
  out.posix = std::erase(out.disk_passes, Pass::kPosix) > 0;
  const bool bare = !out.volume.has_filesystem();
  if (arguments.passes.empty()) {
    const bool names_disk = arguments.run.find("CRASH_NBD") != std::string::npos;
    if (bare && (names_disk || !arguments.filesystem.empty())) out.posix = false;
  } else if (out.disk_passes.empty()) {
    if (arguments.filesystem.empty() && arguments.mount_options.empty()) return {};
    return Error(Code::kInvalidArgument,
                 "--passes posix uses no disk, so it excludes --fs and --mount-options");
  } else if (out.posix && bare) {
    return Error(Code::kInvalidArgument,
                 "--passes: beside posix, plain needs a filesystem, and that needs root");
  }
  return {};
}

Result<FailOn> parse_fail_on(const std::string& word, const CrashSettings& settings) {
  if (word.empty() || (word == "posix" && settings.posix)) return FailOn::kPosix;
  if (word == "posix") {
    return Error(Code::kInvalidArgument,
                 "--fail-on posix needs the pass posix, which --passes or a bare disk leaves out");
  }
  if (word != "filesystem") {
    return Error(Code::kInvalidArgument,
                 fmt::format("--fail-on is posix or filesystem, not '{}'", word.substr(0, 32)));
  }
  if (settings.volume.has_filesystem() && !settings.disk_passes.empty()) return FailOn::kFilesystem;
  return Error(Code::kInvalidArgument,
               "--fail-on filesystem needs a pass on a real filesystem" +
                   (settings.no_mounts.empty() ? "" : ", but " + settings.no_mounts));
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
  out.no_mounts = no_mounts;
  TRY(parse_passes(arguments, out));
  TRY_ASSIGN(out.fail_on, parse_fail_on(arguments.fail_on, out));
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
  // Only the recording tells which of the two kinds of name it must be.
  if (!arguments.state.empty() && !parse_cut(arguments.state).ok()) {
    TRY(parse_state(arguments.state));
  }
  return out;
}

}  // namespace strata::crash_test
