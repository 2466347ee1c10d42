// Salvages a damaged drive into a new one, and prints the losses and the next steps.
#include "strata/offline/salvage_command.h"

#include <sys/stat.h>

#include <CLI/CLI.hpp>
#include <cstdio>
#include <filesystem>
#include <memory>
#include <nlohmann/json.hpp>

#include "common/base/codec/json.h"
#include "common/base/escape.h"
#include "common/base/parse.h"
#include "common/runtime/io/posix_file_system.h"
#include "objstore/services/salvage/salvage.h"
#include "strata/base/drive_list.h"
#include "strata/base/progress_line.h"
#include "strata/base/temporary_folder.h"
#include "strata/base/terminal.h"
#include "strata/base/value_checks.h"

namespace strata::app {
namespace {

struct SalvageArguments {
  std::string old_path;
  std::string new_path;
  bool json = false;
};

constexpr const char* kSalvageFooter =
    "Needs no server, and is refused while one has OLD open. OLD is only read. NEW gets its\n"
    "identity, so the two are never used together. docs/reference/drives.md has the losses.\n"
    "Exit status 0: nothing is lost. 1: something is or may be lost, or the salvage failed. Only\n"
    "after a failure the file NEW/identity does not exist, and --json has \"error\".\n"
    "Example:\n"
    "  strata drive salvage /mnt/disk2/strata /mnt/disk5/strata > lost.txt";

constexpr const char* kUnprovenText =
    "Without a whole manifest, nothing proves that all table files were there. If one is gone,\n"
    "records may be missing or older that are not listed here.\n";
constexpr const char* kLeftText =
    "This drive has left its cluster: it was drained or replaced. The new drive has the same\n"
    "identity, so a server refuses it too, and it cannot be put into service.\n";

// Resolves symbolic links, so that an alias cannot hide that NEW is inside OLD.
std::string resolved_path(const std::string& path) {
  std::error_code failed;
  const std::filesystem::path real = std::filesystem::weakly_canonical(path, failed);
  return absolute_path(failed ? path : real.string());
}

// The old drive's owner, as whom the server runs. Empty if the new drive has the same owner.
std::string owner_to_give(const SalvageArguments& arguments) {
  struct stat old_folder{};
  struct stat new_file{};
  const std::string identity = io::join_path(arguments.new_path, drive::kIdentityName);
  if (::stat(arguments.old_path.c_str(), &old_folder) != 0 ||
      ::stat(identity.c_str(), &new_file) != 0 || old_folder.st_uid == new_file.st_uid) {
    return {};
  }
  return fmt::format("{}:{}", old_folder.st_uid, old_folder.st_gid);
}

std::vector<std::string> steps_after_salvage(const SalvageArguments& arguments,
                                             const salvage::Salvaged& salvaged) {
  if (!salvaged.identity.is_member()) return {};
  const std::string old_path = absolute_path(arguments.old_path);
  const std::string old_word = shell_word(old_path);
  const std::string new_word = shell_word(absolute_path(arguments.new_path));
  std::vector<std::string> steps = {
      fmt::format("With the server stopped: mv -T {0} {1} && mv -T {2} {0}", old_word,
                  shell_word(old_path + ".damaged"), new_word),
      fmt::format("Start the server as before. If the new drive is to stay on its own disk, move "
                  "only the old one away, and start with --drive {} in its place.",
                  new_word)};
  if (const std::string owner = owner_to_give(arguments); !owner.empty()) {
    steps.insert(steps.begin(), fmt::format("Give it to the owner of the old one: chown -RH {} {}",
                                            owner, new_word));
  }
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

// Prints each loss as it is reported, since there may be millions.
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
                       {"unproven", salvaged.unproven},
                       {"left", !salvaged.identity.is_member()},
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
    if (salvaged.losses > 0) {
      out += lines("Losses, listed above: {}.\n", salvaged.losses);
    } else {
      out += salvaged.unproven ? "No loss was found.\n" : "Nothing is lost.\n";
    }
    if (salvaged.unproven) out += kUnprovenText;
    out += salvaged.identity.is_member() ? "To put the new drive into service:\n" : kLeftText;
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
  for (const std::string& path : {arguments.old_path, arguments.new_path}) {
    // A folder that cannot be changed cannot be removed either, and may still be read.
    (void)TemporaryFolder::keep_if_abandoned(resolved_path(path));
  }
  const ProgressLine progress(
      [] { return "salvaging: " + format_size(process_bytes_written()) + " written"; });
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
  if (std::ferror(stdout) != 0) {
    print_error(
        fmt::format("the report could not be written to standard output (losses: {}); to "
                    "see it, empty {} and salvage again",
                    salvaged->losses, arguments.new_path));
    return ExitCode::kFailed;
  }
  return salvaged->losses == 0 && !salvaged->unproven ? ExitCode::kOk : ExitCode::kFailed;
}

}  // namespace

void add_salvage_action(CLI::App& drive_command, CommandAction& chosen) {
  CLI::App* action = drive_command.add_subcommand(
      "salvage", "Copy what can be read of a damaged drive into a new one, and list what is lost");
  action->footer(kSalvageFooter);
  const auto arguments = std::make_shared<SalvageArguments>();
  action->add_option("OLD", arguments->old_path, "Folder of the damaged drive")->required();
  action->add_option("NEW", arguments->new_path, "Folder of the new drive, missing or empty")
      ->required();
  action->add_flag("--json", arguments->json, "Print JSON");
  check_values(*action);
  action->callback(
      [&chosen, arguments] { chosen = [arguments] { return run_salvage(*arguments); }; });
}

}  // namespace strata::app
