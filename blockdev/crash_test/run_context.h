// What all phases of one run of a crash test share, and how they start the user's commands.
#pragma once

#include "blockdev/crash_test/log_device.h"
#include "blockdev/crash_test/served_disk.h"
#include "blockdev/crash_test/settings.h"
#include "common/runtime/harness/user_command.h"

namespace strata::crash_test {

struct RunContext {
  const CrashArguments& arguments;
  const CrashSettings& settings;
  const WorkFolder& folder;
  const harness::Output& output;

  // CRASH_DIR is set without a filesystem too: `rm -r $CRASH_DIR/*` must never mean the root.
  [[nodiscard]] harness::UserCommand user_command(const std::string& text, LogDevice& disk,
                                                  bool mounted) const {
    return {.text = text,
            .environment = {"CRASH_DIR=" + folder.mount_point(), "CRASH_MARKS=" + folder.marks(),
                            "CRASH_NBD=" + (mounted ? "" : folder.nbd_uri())},
            .output_file = folder.output(),
            .timeout = settings.timeout,
            .watch = [&disk] { return disk.catch_up(); }};
  }

  void note_nbd_only() const {
    output.note("No filesystem is mounted, because " + why_cannot_mount() +
                ": the disk is at $CRASH_NBD.");
  }
};

}  // namespace strata::crash_test
