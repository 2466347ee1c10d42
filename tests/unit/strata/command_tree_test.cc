// The command line described by itself: advice on mistyped verbs, completion, manual pages.
#include "strata/base/command_tree.h"

#include <gtest/gtest.h>

#include "strata/cli/completion.h"
#include "strata/cli/manual.h"
#include "strata/command_line.h"

namespace strata::app {
namespace {

struct Said {
  ExitCode code;
  std::string out;
  std::string err;
};

Said say(std::vector<std::string> arguments) {
  ::testing::internal::CaptureStdout();
  ::testing::internal::CaptureStderr();
  const ExitCode code = run_command_line(std::move(arguments));
  return {code, ::testing::internal::GetCapturedStdout(), ::testing::internal::GetCapturedStderr()};
}

TEST(CommandTree, a_wrong_verb_is_named_with_the_nearest_right_one) {
  const std::vector<std::pair<std::vector<std::string>, std::string>> cases = {
      {{"sevre"}, "did you mean `strata serve`?"},
      {{"volume", "lsit"}, "did you mean `strata volume list`?"},
      {{"volume", "del", "db"}, "did you mean `strata volume delete`?"},
      {{"snapshot", "creat", "db"}, "did you mean `strata snapshot create`?"},
      {{"juggle"}, "`strata --help` lists what there is"},
  };
  for (const auto& [words, advice] : cases) {
    const Said said = say(words);
    EXPECT_EQ(said.code, ExitCode::kUsage);
    EXPECT_NE(said.err.find(advice), std::string::npos) << said.err;
    EXPECT_NE(said.err.find("'" + words[words.size() > 1 ? 1 : 0] + "'"), std::string::npos);
  }
}

TEST(CommandTree, an_error_in_the_options_of_a_right_verb_stays_what_it_is) {
  EXPECT_NE(say({"serve", "--speed", "9"}).err.find("--speed"), std::string::npos);
}

TEST(CommandTree, each_shell_gets_every_verb_and_option) {
  for (const char* shell : {"bash", "zsh", "fish"}) {
    const Said said = say({"completion", shell});
    ASSERT_EQ(said.code, ExitCode::kOk) << said.err;
    for (const char* part : {"serve", "snapshot", "restore", "nbd-socket"}) {
      EXPECT_NE(said.out.find(part), std::string::npos) << shell << " " << part;
    }
  }
  EXPECT_EQ(say({"completion", "tcsh"}).code, ExitCode::kUsage);
}

TEST(CommandTree, a_manual_page_has_a_verbs_actions_with_their_options) {
  const Said said = say({"manual", "volume"});
  ASSERT_EQ(said.code, ExitCode::kOk) << said.err;
  EXPECT_EQ(said.out.rfind(".TH \"strata-volume\" 1", 0), 0U) << said.out;
  EXPECT_NE(said.out.find(".SS strata volume create"), std::string::npos) << said.out;
  EXPECT_NE(said.out.find("\\fB\\-\\-data\\fR"), std::string::npos) << said.out;
  EXPECT_EQ(say({"manual", "juggling"}).code, ExitCode::kUsage);
}

}  // namespace
}  // namespace strata::app
