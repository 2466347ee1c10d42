// Finds what a wrong word stands for: another program's name for it, a typo, or an abbreviation.
#include "strata/base/suggestions.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <optional>
#include <span>

#include "common/base/parse.h"
#include "common/base/strings.h"
#include "common/base/user_input.h"

namespace strata::app {
namespace {

// With more candidates than this, a list of them is no advice.
constexpr size_t kSuggestionsMax = 3;
constexpr size_t kAbbreviationBytesMin = 3;

struct Synonyms {
  std::string_view typed;  // words
  std::string_view meant;
};

// The first row that has the word, and whose meaning the command has, wins.
constexpr auto kCommandSynonyms = std::to_array<Synonyms>({
    {"boot run start up", "serve"},
    {"down kill quit shutdown", "stop"},
    {"ps stat stats info show ls list", "status"},
    {"log logs tail requests", "trace"},
    {"bench benchmark", "compare"},
    {"man", "manual"},
    {"make mb mk new take", "create"},
    {"make mk new set inject", "add"},
    {"del destroy drop rb", "delete"},
    {"clear del destroy reset", "remove"},
    {"clear delete purge remove rm", "drop"},
    {"describe get info inspect stat status", "show"},
    {"info show stat status", "list"},
    {"map mount", "attach"},
    {"umount unmap unmount", "detach"},
    {"move mv", "rename"},
    {"expand extend grow", "resize"},
    {"change edit modify update", "set"},
    {"check repair", "fsck"},
    {"check", "verify"},
    {"prune", "gc"},
    {"run", "start"},
    {"stop suspend", "pause"},
    {"continue unpause", "resume"},
    {"add forward skip", "advance"},
});

constexpr auto kOptionSynonyms = std::to_array<Synonyms>({
    {"addr address bind host listen p port s3-address s3-port", "s3"},
    {"admin-port console-address console-port", "admin"},
    {"gcs-port", "gcs"},
    {"azure-port", "azure"},
    {"nbd-port", "nbd"},
    {"data-dir datadir dir directory folder path root", "data"},
    {"config-file", "config"},
    {"debug quiet silent v verbose", "log-level"},
    {"v", "version"},
    {"ephemeral in-memory tmp", "temporary"},
    {"cert certificate https ssl", "tls-cert"},
    {"access-key root-user user", "root-user-file"},
    {"password root-password secret-key", "root-password-file"},
    {"f r recursive", "force"},
    {"f o", "format"},
    {"dir folder o out output", "into"},
    {"format o output", "json"},
    {"readonly ro", "read-only"},
    {"op", "operation"},
    {"type", "profile"},
});

// Words whose counterpart is not among the command's own subcommands.
struct CommandAdvice {
  std::string_view path;
  std::string_view typed;
  std::string_view advice;
};

// Some versions of the aws CLI ignore the variable, and would go to AWS without the option.
constexpr auto kCommandAdvice = std::to_array<CommandAdvice>({
    {"strata drive", "del delete remove rm",
     "to take a drive out, move its data to the others with `strata drive drain DRIVE`"},
    {"strata", "mount", "did you mean `strata volume attach NAME --mount DIR`?"},
    {"strata", "umount unmount", "did you mean `strata volume detach`?"},
    {"strata scrub", "cancel pause stop", "did you mean `strata worker pause scrub`?"},
    {"strata volume", "snap snapshot", "did you mean `strata snapshot create`?"},
    {"strata volume", "clone copy cp",
     "a volume is copied by `strata snapshot create`, then `strata snapshot restore`"},
    {"strata", "cat cp download get object objects put s3 sync upload",
     "objects are read and written by a client, as in: eval \"$(strata env)\"; "
     "aws s3 ls --endpoint-url \"${AWS_ENDPOINT_URL:?}\""},
    {"strata", "queue queues sns sqs topic topics",
     "queues and topics are made by a client, as in: eval \"$(strata env)\"; "
     "aws sqs list-queues --endpoint-url \"${AWS_ENDPOINT_URL:?}\""},
});

// Other programs' options for what is an argument here. Case counts: qemu-img's -O is a format.
bool names_argument(const Command& command, const CommandOption& argument, std::string_view typed) {
  return command.path == "strata volume export" && argument.value == "FILE" &&
         has_word("-o --dest --destination --out --output --output-file --path --target --to",
                  typed);
}

// "unlock" and "lock", "no-wait" and "wait".
bool is_negation(std::string_view word, std::string_view of) {
  return word.ends_with(of) &&
         has_word("de dis no no- un", word.substr(0, word.size() - of.size()));
}

// The names that the word may stand for; none if in doubt.
std::vector<std::string> names_meant(const std::string& word, std::vector<std::string> names,
                                     std::span<const Synonyms> synonyms) {
  if (is_one_of(word, names)) return {word};
  for (const auto& [typed, meant] : synonyms) {
    if (has_word(typed, word) && is_one_of(meant, names)) return {std::string(meant)};
  }
  std::erase_if(names, [&](const std::string& name) {
    return is_negation(word, name) || is_negation(name, word);
  });
  if (std::optional<std::string> near = nearest_name(word, names)) return {*near};
  std::erase_if(names, [&](const std::string& name) {
    return !name.starts_with(word) && !name.ends_with("-" + word);
  });
  if (word.size() < kAbbreviationBytesMin || names.size() > kSuggestionsMax) return {};
  return names;
}

std::string did_you_mean(const Command& command, const std::vector<std::string>& candidates) {
  if (candidates.empty()) return fmt::format("`{} --help` lists what there is", command.path);
  return fmt::format("did you mean {}?", fmt::join(candidates, " or "));
}

std::string command_advice(const Command& command, const std::string& word) {
  for (const auto& [path, typed, advice] : kCommandAdvice) {
    if (path == command.path && has_word(typed, word)) return std::string(advice);
  }
  std::vector<std::string> names;
  std::vector<std::string> parents;  // the subcommands that have it as a subcommand
  for (const Command& action : command.actions) {
    names.push_back(action.name);
    if (action.find(word) != nullptr) parents.push_back(action.name);
  }
  if (parents.size() > kSuggestionsMax) {
    return fmt::format("put one of {} before it, as in `{} {} {}`", fmt::join(parents, ", "),
                       command.path, parents.front(), word);
  }
  std::vector<std::string> meant = names_meant(word, names, kCommandSynonyms);
  if (meant.empty()) {
    for (const std::string& parent : parents) meant.push_back(fmt::format("{} {}", parent, word));
  }
  for (std::string& name : meant) name = fmt::format("`{} {}`", command.path, name);
  return did_you_mean(command, meant);
}

}  // namespace

std::string advise_on_command(const Command& command, const std::string& word) {
  return fmt::format("`{}` has no '{}'; {}", command.path, word,
                     command_advice(command, ascii_lower(word)));
}

std::string advise_on_option(const Command& command, const std::string& word) {
  const std::string typed = word.substr(0, word.find('='));
  std::string name = ascii_lower(typed.substr(typed.starts_with("--") ? 2 : 1));
  std::ranges::replace(name, '_', '-');
  const std::string problem = fmt::format("`{}` has no option {}; ", command.path, typed);
  for (const CommandOption& argument : command.arguments) {
    if (ascii_lower(argument.value) != name && !names_argument(command, argument, typed)) continue;
    return problem + fmt::format("{} is an argument: {}", argument.value, command.usage());
  }
  std::vector<std::string> names;
  names.reserve(command.options.size());
  for (const CommandOption& option : command.options) {
    names.push_back(option.names.back().substr(2));
  }
  std::vector<std::string> meant = names_meant(name, names, kOptionSynonyms);
  if (meant.empty() && command.needs_action) {
    return problem + "options come after the command's name: " + command.usage();
  }
  for (std::string& one : meant) {
    // Another program's option may take another value, so ours is shown.
    const auto& option = command.options.at(std::ranges::find(names, one) - names.begin());
    const bool is_typo = nearest_name(name, std::span(&one, 1)).has_value();
    one = is_typo ? option.names.back() : option.title();
  }
  return problem + did_you_mean(command, meant);
}

}  // namespace strata::app
