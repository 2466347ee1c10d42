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

  // CRASH_DIR is set for a bare disk too: `rm -r $CRASH_DIR/*` must never mean the root.
  [[nodiscard]] harness::UserCommand user_command(const std::string& text) const {
    return {.text = text,
            .environment = {"CRASH_DIR=" + folder.mount_point(), "CRASH_MARKS=" + folder.marks(),
                            "CRASH_NBD="},
            .output_file = folder.output(),
            .timeout = settings.timeout};
  }

  [[nodiscard]] harness::UserCommand user_command(const std::string& text, LogDevice& disk,
                                                  bool mounted) const {
    harness::UserCommand command = user_command(text);
    if (!mounted) command.environment.push_back("CRASH_NBD=" + folder.nbd_uri());
    command.watch = [&disk] { return disk.catch_up(); };
    return command;
  }

  void note_nbd_only() const {
    output.note("No filesystem is mounted, because " + settings.no_mounts +
                ": the disk is at $CRASH_NBD.");
  }
};

}  // namespace strata::crash_test
