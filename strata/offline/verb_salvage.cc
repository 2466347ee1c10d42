#include "strata/offline/verb_salvage.h"

#include <CLI/CLI.hpp>
#include <filesystem>
#include <memory>
#include <nlohmann/json.hpp>

#include "common/base/parse.h"
#include "common/codec/json.h"
#include "common/io/posix_file_system.h"
#include "objstore/salvage/salvage.h"
#include "strata/base/drive_list.h"
#include "strata/base/terminal.h"

namespace strata::roof {
namespace {

struct SalvageArguments {
  std::string old_path;
  std::string new_path;
  bool json = false;
};

constexpr const char* kSalvageFooter =
    "Needs no server, and is refused while one has OLD open. OLD is only read. NEW gets its\n"
    "identity, so the two are never used together. docs/guides/drives.md explains the losses.\n"
    "Exit status 0: nothing is lost. 1: something is lost, or the salvage failed. After a loss\n"
    "the file NEW/identity exists; after a failure it does not, and --json has \"error\".\n"
    "Example:\n"
    "  strata drive salvage /mnt/disk2/strata /mnt/disk5/strata > lost.txt";

// Links are followed, so that no other name hides that NEW lies in OLD.
std::string resolved_path(const std::string& path) {
  std::error_code failed;
  const std::filesystem::path real = std::filesystem::weakly_canonical(path, failed);
  return absolute_path(failed ? path : real.string());
}

std::string shell_word(const std::string& path) {
  const auto is_plain = [](unsigned char c) {
    return std::isalnum(c) != 0 ||
           std::string_view("/._-").find(static_cast<char>(c)) != std::string_view::npos;
  };
  if (std::ranges::all_of(path, is_plain)) return path;
  std::string word = "'";
  for (const char c : path) word += c == '\'' ? "'\\''" : std::string(1, c);
  return word + "'";
}

std::vector<std::string> steps_after_salvage(const SalvageArguments& arguments,
                                             const salvage::Salvaged& salvaged) {
  const std::string old_path = absolute_path(arguments.old_path);
  const std::string old_word = shell_word(old_path);
  const std::string new_word = shell_word(absolute_path(arguments.new_path));
  std::vector<std::string> steps = {
      fmt::format("With the server stopped: mv -T {0} {1} && mv -T {2} {0}", old_word,
                  shell_word(old_path + ".damaged"), new_word),
      fmt::format("Start the server as before. If the new drive is to stay on its own disk, move "
                  "only the old one away, and start with --drive {} in its place.",
                  new_word)};
  if (salvaged.identity.replicas == 1) return steps;
  if (salvaged.filling) {
    steps.emplace_back(
        "The other drives then fill it with what it lacks, also if they were salvaged too. If they "
        "are gone for good, start with "
        "--accept-loss ID for each, as the refused start says: what was salvaged then counts.");
  }
  if (salvaged.losses > 0) {
    steps.emplace_back("Run `strata scrub start`, which repairs lost bytes from the other drives.");
  }
  return steps;
}

// Losses are printed as they are told: there may be millions.
class SalvageReport {
 public:
  explicit SalvageReport(const SalvageArguments& arguments) : arguments_(arguments) {}

  void lost(const salvage::Loss& loss) {
    if (!arguments_.json) return print(lines("{}: {}\n", salvage::kind_name(loss.kind), loss.text));
    nlohmann::json one = {{"kind", salvage::kind_name(loss.kind)}, {"text", loss.text}};
    if (!loss.what.empty()) one.update({{"what", loss.what}, {"name", loss.name}});
    if (!loss.detail.empty()) one["detail"] = loss.detail;
    print_exact((std::exchange(begun_, true) ? ",\n" : "{\"lost\": [\n") + codec::dump_json(one));
  }

  void failed(const Error& error) {
    print_error(error.message);
    if (arguments_.json) end_json({{"error", error.message}});
  }

  void done(const salvage::Salvaged& salvaged) {
    const std::vector<std::string> steps = steps_after_salvage(arguments_, salvaged);
    if (arguments_.json) {
      return end_json({{"drive", salvaged.identity.drive.to_hex()},
                       {"path", absolute_path(arguments_.new_path)},
                       {"records", salvaged.rows},
                       {"bodies", salvaged.blobs},
                       {"body_bytes", salvaged.blob_bytes},
                       {"filling", salvaged.filling},
                       {"damage", salvaged.damage},
                       {"damage_not_listed", salvaged.damage_not_listed},
                       {"next", steps}});
    }
    std::string out;
    for (const std::string& damage : salvaged.damage) out += lines("found: {}\n", damage);
    if (salvaged.damage_not_listed > 0) {
      out += lines("found: {} more such places\n", salvaged.damage_not_listed);
    }
    out += lines("Salvaged into {}: {} records, and {} bodies with {}.\n", arguments_.new_path,
                 salvaged.rows, salvaged.blobs, format_size(salvaged.blob_bytes));
    out += salvaged.losses == 0 ? "Nothing is lost.\n"
                                : lines("Losses, listed above: {}.\n", salvaged.losses);
    out += "To put the new drive into service:\n";
    for (size_t i = 0; i < steps.size(); ++i) out += lines("  {}. {}\n", i + 1, steps[i]);
    print(out);
  }

 private:
  void end_json(const nlohmann::json& rest) const {
    const std::string members = codec::dump_json(rest, 2).substr(1);
    print_exact((begun_ ? "\n]," : "{\"lost\": [],") + members + "\n");
  }

  const SalvageArguments& arguments_;
  bool begun_ = false;
};

ExitCode run_salvage(const SalvageArguments& arguments) {
  io::PosixFileSystem files;
  SalvageReport report(arguments);
  const Result<salvage::Salvaged> salvaged =
      salvage::salvage_drive({.old_files = files,
                              .old_path = resolved_path(arguments.old_path),
                              .new_files = files,
                              .new_path = resolved_path(arguments.new_path),
                              .lost = [&report](const salvage::Loss& loss) { report.lost(loss); }});
  if (!salvaged.ok()) {
    report.failed(salvaged.error());
    if (salvaged.error().code == Code::kConflict) return ExitCode::kDataInUse;
    return salvaged.error().code == Code::kInvalidArgument ? ExitCode::kUsage : ExitCode::kFailed;
  }
  report.done(*salvaged);
  return salvaged->losses == 0 ? ExitCode::kOk : ExitCode::kFailed;
}

}  // namespace

void add_salvage_action(CLI::App& drive_verb, VerbAction& chosen) {
  CLI::App* action = drive_verb.add_subcommand(
      "salvage", "Copy what can be read of a damaged drive into a new one, and list what is lost");
  action->footer(kSalvageFooter);
  const auto arguments = std::make_shared<SalvageArguments>();
  action->add_option("OLD", arguments->old_path, "Folder of the damaged drive")->required();
  action->add_option("NEW", arguments->new_path, "Folder of the new drive, missing or empty")
      ->required();
  action->add_flag("--json", arguments->json, "Print JSON");
  action->callback(
      [&chosen, arguments] { chosen = [arguments] { return run_salvage(*arguments); }; });
}

}  // namespace strata::roof
