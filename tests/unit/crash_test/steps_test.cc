// Steps between system calls: which are taken, how they are recorded, and which are checked first.
#include "blockdev/crash_test/steps.h"

#include <gtest/gtest.h>

#include <fstream>

#include "blockdev/crash_test/states.h"
#include "tests/support/temp_folder.h"

namespace strata::crash_test {
namespace {

Step log_write(uint64_t number) {
  const std::string call = "write(log." + std::to_string(number) + ")";
  return {call, call};
}

// Each step follows a write, unless its previous call is "idle".
void write_steps(const std::string& path, const std::vector<Step>& steps, bool has_steps = true) {
  RecordingWriter writer =
      RecordingWriter::create_file(path, {.filesystem = "ext4", .has_steps = has_steps}, kGiB)
          .value();
  (void)writer.append({.kind = EntryKind::kBegin}).value();
  for (const Step& step : steps) {
    if (step.previous_call != "idle") {
      (void)writer.append({.kind = EntryKind::kZero, .length = 4096}).value();
    }
    const std::string text = step_text(step);
    (void)writer.append({.kind = EntryKind::kStep, .length = text.size()}, as_bytes(text)).value();
  }
  (void)writer.append({.kind = EntryKind::kEnd}).value();
}

TEST(Steps, a_long_workload_is_synced_seldom_but_at_its_rare_calls) {
  StepSampler sampler(25);
  uint64_t taken = 0;
  for (uint64_t n = 0; n < 20'000; ++n) taken += sampler.wants(log_write(n)) ? 1 : 0;
  EXPECT_GE(taken, 200U);
  EXPECT_LT(taken, 220U);
  EXPECT_TRUE(sampler.wants({"write(settings)", "write(settings)"}));
}

TEST(Steps, random_names_do_not_make_every_call_a_step) {
  StepSampler sampler(25);
  uint64_t taken = 0;
  for (uint64_t n = 0; n < 20'000; ++n) {
    std::string name = std::to_string(n);
    for (char& digit : name) digit = static_cast<char>(digit - '0' + 'a');
    taken += sampler.wants({"mkdir(" + name + ")", "mkdir(" + name + ")"}) ? 1 : 0;
  }
  EXPECT_LT(taken, 2020U);
  EXPECT_TRUE(sampler.wants({"unlink(a)", "rename(b, a)"}));
}

TEST(Steps, the_rare_one_is_checked_early_and_each_state_once) {
  const testing::TempFolder folder;
  std::vector<Step> steps(100);
  for (size_t n = 0; n < steps.size(); ++n) steps[n] = log_write(n);
  steps[40] = {"open(settings, O_TRUNC)", "write(settings)"};
  steps[60] = {"idle", "write(log)"};
  write_steps(folder / "recording", steps);
  const Recording recording = Recording::open(folder / "recording").value();
  for (uint64_t seed = 1; seed <= 5; ++seed) {
    StatePicker picker(recording, seed);
    std::vector<std::string> calls;
    for (auto state = picker.next(); state && calls.size() < 200; state = picker.next()) {
      calls.push_back(step_at(recording, state->point).value().next_call);
    }
    ASSERT_EQ(calls.size(), 99U);
    EXPECT_TRUE(calls[0] == "write(settings)" || calls[1] == "write(settings)") << seed;
  }
}

TEST(RareMarks, the_one_without_a_flush_is_checked_right_after_the_last) {
  const testing::TempFolder folder;
  RecordingWriter writer =
      RecordingWriter::create_file(folder / "recording", {.filesystem = "ext4"}, kGiB).value();
  (void)writer.append({.kind = EntryKind::kBegin}).value();
  for (int commit = 1; commit <= 1000; ++commit) {
    (void)writer.append({.kind = EntryKind::kZero, .length = 4096}).value();
    if (commit != 500) (void)writer.append({.kind = EntryKind::kFlush}).value();
    (void)writer.append({.kind = EntryKind::kMark, .length = 1}, as_bytes("m")).value();
  }
  (void)writer.append({.kind = EntryKind::kEnd}).value();
  const Recording recording = Recording::open(folder / "recording").value();
  for (uint64_t seed = 1; seed <= 5; ++seed) {
    StatePicker picker(recording, seed);
    for (const size_t marks : {1000U, 500U}) {
      EXPECT_EQ(build_state(recording, picker.next().value()).value().marks, marks);
    }
  }
}

TEST(Steps, only_a_recording_with_steps_has_the_second_format) {
  const testing::TempFolder folder;
  const auto first_line = [&](const std::string& name) {
    std::string line;
    std::getline(std::ifstream(folder / name), line);
    return line;
  };
  write_steps(folder / "plain", {}, false);
  write_steps(folder / "steps", {log_write(1)});
  write_steps(folder / "mixed", {log_write(1)}, false);
  EXPECT_EQ(first_line("plain"), "strata-record-1");
  EXPECT_EQ(first_line("steps"), "strata-record-2");
  EXPECT_FALSE(Recording::open(folder / "mixed").ok());
}

}  // namespace
}  // namespace strata::crash_test
