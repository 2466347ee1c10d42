// A folder in which commands are recorded, and the recording's events and final state as text.
#pragma once

#include <fmt/format.h>
#include <gtest/gtest.h>
#include <sys/wait.h>

#include <algorithm>
#include <fstream>
#include <sstream>

#include "blockdev/crash_test/model/folder_model.h"
#include "blockdev/crash_test/trace/call_recorder.h"
#include "blockdev/crash_test/trace/call_recording.h"
#include "blockdev/crash_test/trace/held_file.h"
#include "blockdev/crash_test/trace/recording_io.h"
#include "common/base/escape.h"
#include "tests/support/temp_folder.h"

namespace strata::crash_test {

// For a test that changes its process for good.
template <typename Body>
void in_own_process(Body body) {
  (void)std::fflush(stdout);
  const pid_t child = fork();
  if (child == 0) {
    body();
    (void)std::fflush(stdout);
    _exit(::testing::Test::HasFailure() ? 1 : 0);
  }
  int status = -1;
  waitpid(child, &status, 0);
  EXPECT_EQ(status, 0);
}

inline std::string whole_file(const std::string& path) {
  std::ostringstream text;
  text << std::ifstream(path).rdbuf();
  return text.str();
}

// A command that runs the code with the names of the module os, and libc. conda-forge's Python
// is built for an old C library, and lacks RWF_DSYNC.
inline std::string python_command(const std::string& code) {
  return "python3 -S - <<'END'\nimport ctypes, mmap, struct\nfrom os import *\nlibc = "
         "ctypes.CDLL(None, use_errno=True)\nRWF_DSYNC = 2\n" +
         code + "\nEND\n";
}

class TracedFolder {
 public:
  explicit TracedFolder(const std::string& setup = "") {
    std::filesystem::create_directory(plan.folder);
    EXPECT_EQ(run_user_command(command(setup))->failure, "");
  }

  [[nodiscard]] harness::UserCommand command(const std::string& text) const {
    return {.text = fmt::format("set -e; cd {}; {}", shell_word(plan.folder), text),
            .environment = {},
            .output_file = top / "output",
            .timeout = std::chrono::minutes(2)};
  }

  // Returns the workload's events.
  std::string record(const harness::UserCommand& workload) {
    const harness::CommandResult end = record_calls(workload, plan).value().end;
    if (!end.failure.empty()) {
      ADD_FAILURE() << end.failure << "\n" << end.output;
      return {};
    }
    recording = CallRecording::open(plan.recording).value();
    std::string out;
    for (const FileEvent& event : recording.log.workload) {
      out += (out.empty() ? "" : "; ") + describe(event);
    }
    return out;
  }
  std::string record(const std::string& text) { return record(command(text)); }

  [[nodiscard]] bool names_as_unseen(const std::string& words) const {
    return std::ranges::any_of(recording.unseen, [&](const std::string& sentence) {
      return sentence.find(words) != std::string::npos;
    });
  }

  void expect_log_equals_folder() const {
    CallLog log = recording.log;
    ASSERT_FALSE(log.inodes.empty());
    log.setup.insert(log.setup.end(), log.workload.begin(), log.workload.end());
    log.workload.clear();
    FolderTree tree = FolderModel(log, plan.block_bytes).base();
    expect_equal(tree, kRootInode, plan.folder);
  }

  const testing::TempFolder top;
  RecordingPlan plan{
      .folder = top / "folder", .mark_pipe = top / "marks", .recording = top / "recording"};
  CallRecording recording;

 private:
  [[nodiscard]] std::string describe(const FileEvent& event) const {
    std::string text = recording.log.texts[event.text];
    if (event.effect == Effect::kWrite || event.effect == Effect::kSyncRange) {
      text += fmt::format(" {}+{}", event.offset, event.length);
    }
    return event.synchronous || event.effect == Effect::kSync ? text + " synced" : text;
  }

  void expect_equal(FolderTree& tree, InodeId inode, const std::string& path) const {
    const Inode& made = recording.log.inodes[inode];
    struct stat info{};
    ASSERT_EQ(lstat(path.c_str(), &info), 0) << path;
    const uint32_t mode = tree.attributes.try_emplace(inode, made).first->second.mode;
    ASSERT_EQ(mode, info.st_mode) << path;
    if (S_ISLNK(mode)) {
      EXPECT_EQ(made.link_target, std::filesystem::read_symlink(path)) << path;
      return;
    }
    const HeldFile file = hold_path(path);
    const LentPermission lent(file, S_IRWXU);
    if (S_ISREG(mode)) {
      ByteVector bytes(tree.contents[inode].size);
      for (const auto& [offset, piece] : tree.contents[inode].extents.pieces()) {
        read_exactly(recording.file.get(), piece.position,
                     MutableBytes(bytes).subspan(offset, piece.length))
            .value();
      }
      EXPECT_TRUE(as_text(bytes) == whole_file(path)) << path;
    }
    if (!S_ISDIR(mode)) return;
    ptrdiff_t count = 0;
    for (const auto& [entry, child] : tree.names) {
      if (entry.folder != inode || child == kNoInode) continue;
      expect_equal(tree, child, path + "/" + recording.log.texts[entry.name]);
      ++count;
    }
    EXPECT_EQ(count, std::distance(std::filesystem::directory_iterator(path), {})) << path;
  }
};

}  // namespace strata::crash_test
