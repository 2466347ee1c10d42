// The help of every command, and what the command line makes of other spellings and of slips.
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

#include "common/base/codec/json_reader.h"
#include "common/base/strings.h"
#include "strata/command_line.h"

namespace strata::app {
namespace {

struct Parsed {
  ExitCode code;
  std::string out;
  std::string err;
};

// The words of a shell's command after `strata`, up to a pipe, a redirection or a comment.
std::vector<std::string> shell_arguments(std::string_view line) {
  std::vector<std::string> words = {""};
  char quote = 0;
  for (const char c : line.substr(line.find("strata") + std::string_view("strata").size())) {
    if (c == quote || (quote == 0 && (c == '\'' || c == '"'))) {
      quote = c == quote ? '\0' : c;
    } else if (quote == 0 && std::string_view("|&>)#").find(c) != std::string_view::npos) {
      break;
    } else if (quote == 0 && (c == ' ' || c == '\\' || c == '\n')) {
      words.emplace_back();
    } else {
      words.back() += c;
    }
  }
  std::erase(words, "");
  return words;
}

Parsed parse_line(std::string_view line, CommandLineMode mode = CommandLineMode::kParseOnly) {
  ::testing::internal::CaptureStdout();
  ::testing::internal::CaptureStderr();
  const ExitCode code = run_command_line(shell_arguments(line), mode);
  return {code, ::testing::internal::GetCapturedStdout(), ::testing::internal::GetCapturedStderr()};
}

// The program, its commands and their subcommands, as `strata manual --json` has them.
std::vector<nlohmann::json> every_command() {
  const std::string manual = parse_line("strata manual --json", CommandLineMode::kRun).out;
  std::vector<nlohmann::json> all = {codec::parse_json(manual, codec::kOwnJson)->at("command")};
  for (size_t i = 0; i < all.size(); ++i) {
    const nlohmann::json below = all[i]["subcommands"];
    all.insert(all.end(), below.begin(), below.end());
  }
  EXPECT_GT(all.size(), 100U);
  return all;
}

TEST(Help, every_command_has_an_example_of_itself_and_every_example_parses) {
  for (const nlohmann::json& command : every_command()) {
    const std::string path = command["path"];
    std::string examples = command["examples"];
    for (size_t at = 0; (at = examples.find("\\\n")) != std::string::npos;) examples.erase(at, 2);
    bool calls_itself = false;
    for (const std::string_view line : split(examples, '\n')) {
      if (line.starts_with('#') || line.find("strata ") == std::string_view::npos) continue;
      calls_itself = calls_itself || line.find(path) != std::string_view::npos;
      const Parsed parsed = parse_line(line);
      EXPECT_EQ(parsed.code, ExitCode::kOk) << line << "\n" << parsed.err;
    }
    EXPECT_TRUE(calls_itself) << path << " needs an example in its footer, or in its parent's";
  }
}

TEST(Help, every_command_shows_its_examples_and_fits_100_columns) {
  for (const nlohmann::json& command : every_command()) {
    const std::string path = command["path"];
    if (path == "strata compare") continue;  // its help is the Python package's
    std::string help = parse_line(path + " --help").out;
    if (help.find("--help-all") != std::string::npos) help += parse_line(path + " --help-all").out;
    EXPECT_NE(help.find("\nExamples:\n  "), std::string::npos) << path;
    for (const std::string_view line : split(help, '\n')) EXPECT_LE(line.size(), 100U) << line;
  }
}

TEST(Help, every_command_and_every_option_of_the_server_is_in_a_group) {
  for (const nlohmann::json& command : every_command()) {
    EXPECT_NE(command["group"], "Other commands") << command["path"] << ": see help_groups.cc";
    if (command["path"] != "strata serve") continue;
    for (const nlohmann::json& option : command["options"]) {
      const std::string name = option["names"].back();
      EXPECT_EQ(option["group"] == "Options", has_word("--help --help-all --config", name))
          << name << ": see help_groups.cc";
    }
  }
  const std::string help = parse_line("strata --help").out;
  EXPECT_TRUE(help.starts_with("Strata is a storage emulator")) << help;
  EXPECT_NE(help.find("\nBlock volumes:\n  volume "), std::string::npos) << help;
}

TEST(Help, exec_says_where_its_command_belongs) {
  for (const std::string rest : {"", " --", " npm", " npm test", " --buckets a --"}) {
    const Parsed parsed = parse_line("strata exec" + rest);
    EXPECT_EQ(parsed.code, ExitCode::kUsage) << rest;
    const char* advice = rest.starts_with(" npm") ? "command after --" : "COMMAND is required";
    EXPECT_NE(parsed.err.find(advice), std::string::npos) << parsed.err;
  }
  EXPECT_NE(parse_line("strata exec --help").out.find("[OPTIONS] COMMAND\n"), std::string::npos);
}

TEST(Help, a_subcommand_shows_only_its_own_examples) {
  const std::string help = parse_line("strata volume resize --help").out;
  EXPECT_NE(help.find("  strata volume resize db "), std::string::npos) << help;
  EXPECT_EQ(help.find("strata volume create"), std::string::npos) << help;
}

TEST(Help, a_command_without_its_subcommand_shows_its_help_and_fails) {
  for (const std::string path : {"strata", "strata volume", "strata fault"}) {
    for (const char* more : {"", " --data /nowhere"}) {
      const Parsed bare = parse_line(path + more);
      EXPECT_EQ(bare.code, ExitCode::kUsage);
      EXPECT_EQ(bare.out, "");
      EXPECT_EQ(bare.err, parse_line(path + " --help").out);
    }
  }
}

TEST(Aliases, name_the_subcommand_that_they_stand_for) {
  for (const auto& [typed, meant] : std::vector<std::pair<std::string, std::string>>{
           {"bucket ls", "bucket list"},
           {"bucket rm", "bucket delete"},
           {"volume remove", "volume delete"},
           {"user add", "user create"},
           {"fault rm", "fault remove"},
           {"instance delete", "instance remove"},
           {"instance create", "instance add"},
           {"drive ls", "drive list"},
       }) {
    const std::string help = parse_line("strata " + typed + " --help").out;
    EXPECT_NE(help.find("Usage: strata " + meant + " "), std::string::npos) << typed;
  }
  for (const char* line : {"strata volume rbd-snapshot ls db", "strata volume rbd-snapshot rm db s",
                           "strata volume create rm 1G", "strata volume rename ls add"}) {
    EXPECT_EQ(parse_line(line).code, ExitCode::kOk) << line;
  }
}

TEST(CommonOptions, may_come_before_the_command_or_the_subcommand) {
  for (const char* line :
       {"strata --data /nowhere status", "strata --json --data=/nowhere volume ls",
        "strata volume --data /nowhere show db", "strata --data /nowhere clock advance 1s"}) {
    const Parsed run = parse_line(line, CommandLineMode::kRun);
    EXPECT_EQ(run.code, ExitCode::kUnreachable) << line;
    EXPECT_NE(run.err.find("/nowhere"), std::string::npos) << run.err;
  }
}

TEST(Suggestions, name_what_was_probably_meant) {
  for (const auto& [line, advice] : std::vector<std::pair<std::string, std::string>>{
           {"serve --port 9000", "did you mean --s3 HOST:PORT?"},
           {"exec --port 1 -- true", "did you mean --s3 HOST:PORT?"},
           {"scrubb status", "did you mean `strata scrub`?"},
           {"serve --temp", "did you mean --temporary?"},
           {"serve --log_level debug", "did you mean --log-level?"},
           {"status -data x", "did you mean --data?"},
           {"bucket rm -f abc", "did you mean --force?"},
           {"volume create db --size 1G", "SIZE is an argument"},
           {"--replicas 1 serve", "options come after the command's name"},
           {"ls", "as in `strata bucket ls`"},
           {"rm db", "as in `strata bucket rm`"},
           {"resize db 2G", "did you mean `strata volume resize`?"},
           {"vol ls", "did you mean `strata volume`?"},
           {"help volumes", "did you mean `strata volume`?"},
           {"volume umount db", "did you mean `strata volume detach`?"},
           {"clock advanse 1d", "did you mean `strata clock advance`?"},
           {"drive rm 3f2a", "with `strata drive drain DRIVE`"},
           {"volume resize db", "SIZE is required\nTry: strata volume resize --help\n"},
           {"clock advance --json", "Try: strata clock advance --help\n"},
       }) {
    const Parsed parsed = parse_line("strata " + line);
    EXPECT_EQ(parsed.code, ExitCode::kUsage) << line;
    EXPECT_NE(parsed.err.find(advice), std::string::npos) << line << "\n" << parsed.err;
  }
}

TEST(Suggestions, are_absent_for_opposites_and_for_words_that_only_look_alike) {
  for (const std::string line :
       {"user detach alice", "user unattach alice", "volume resume db", "profile unset", "restart",
        "revert", "key delete k", "bucket unpublic abc", "snapshot create db --wait",
        "snapshot restore a b --no-wait", "serve --no-nbd-socket", "serve --sort x",
        "volume create db 1G --unencrypted", "volume attach db --zero-copy"}) {
    const Parsed parsed = parse_line("strata " + line);
    EXPECT_EQ(parsed.code, ExitCode::kUsage) << line;
    EXPECT_NE(parsed.err.find("lists what there is"), std::string::npos) << parsed.err;
  }
}

}  // namespace
}  // namespace strata::app
