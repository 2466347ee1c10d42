// strata snapshot: create, inspect, restore, verify and delete snapshots, and collect garbage.
#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <memory>
#include <nlohmann/json.hpp>
#include <thread>

#include "common/base/codec/json.h"
#include "common/base/parse.h"
#include "strata/base/control_client.h"
#include "strata/base/control_paths.h"
#include "strata/base/terminal.h"
#include "strata/base/time_text.h"
#include "strata/cli/client_command.h"

namespace strata::app {
namespace {

struct SnapshotArguments {
  std::string data;
  std::string name;
  std::string other;
  std::string volume;
  std::string location;
  std::string rate;
  bool full = false;
  bool urgent = false;
  bool wait = false;
  bool no_wait = false;
  bool json = false;
  bool forget_missing = false;
};
using SharedSnapshotArguments = std::shared_ptr<SnapshotArguments>;

constexpr std::chrono::milliseconds kJobPollInterval{200};
constexpr const char* kSnapshotFooter =
    "Snapshots are kept in the bucket strata-snapshots of the server's own object half, or in any\n"
    "S3 bucket: --to 's3://BUCKET/PREFIX?endpoint=https://HOST:PORT', with the credentials in the\n"
    "server's AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. docs/guides/snapshots.md says more.\n"
    "Examples:\n"
    "  strata snapshot create db --name db-monday\n"
    "  strata snapshot restore db-monday db-copy\n"
    "  strata snapshot diff db-monday db-tuesday\n"
    "  nbdcopy nbd://127.0.0.1/snap:db-monday monday.img";

nlohmann::json request_of(const SnapshotArguments& arguments, const char* action) {
  nlohmann::json request = {{"action", action}};
  if (!arguments.location.empty()) request["place"] = arguments.location;
  if (!arguments.name.empty()) request["name"] = arguments.name;
  return request;
}

Result<nlohmann::json> call_snapshot_api(const SnapshotArguments& arguments,
                                         const nlohmann::json& request) {
  return call_server(arguments.data, "POST", kSnapshotsPath, codec::dump_json(request));
}

ExitCode print_snapshot_call(const SnapshotArguments& arguments, const nlohmann::json& request,
                             const std::function<std::string(const nlohmann::json&)>& text) {
  return call_and_print(arguments.data, "POST", kSnapshotsPath, codec::dump_json(request),
                        arguments.json, text);
}

void show_progress(const nlohmann::json& job) {
  const auto done = job.value("done_bytes", uint64_t{0});
  const auto total = job.value("total_bytes", uint64_t{0});
  print_progress(fmt::format("{}: {} of {}", job.value("what", ""), format_size(done),
                             total == 0 ? "?" : format_size(total)));
}

// Begins a job and, unless told otherwise, waits for its end.
ExitCode run_job(const SnapshotArguments& arguments, const nlohmann::json& request) {
  const Result<nlohmann::json> begun = call_snapshot_api(arguments, request);
  if (!begun.ok()) return report(begun.error());
  const auto id = begun->value("job", uint64_t{0});
  if (arguments.no_wait) {
    print(lines("job {} has begun\n", id));
    return ExitCode::kOk;
  }
  for (;;) {
    const Result<nlohmann::json> job =
        call_snapshot_api(arguments, {{"action", "job"}, {"job", id}});
    if (!job.ok()) return report(job.error());
    show_progress(*job);
    if (!job->value("ended", false)) {
      std::this_thread::sleep_for(kJobPollInterval);
      continue;
    }
    end_progress();
    if (job->value("failed", true)) {
      print_error(job->value("message", ""));
      return ExitCode::kFailed;
    }
    if (arguments.json) {
      print_exact(codec::dump_json(*job, 2) + "\n");
    } else {
      print(lines("{}\n", job->value("message", "")));
    }
    return ExitCode::kOk;
  }
}

ExitCode create_snapshot(const SnapshotArguments& arguments) {
  nlohmann::json request = request_of(arguments, "create");
  request["volume"] = arguments.volume;
  request["full"] = arguments.full;
  request["urgent"] = arguments.urgent;
  if (!arguments.rate.empty()) {
    const Result<uint64_t> rate = parse_size(arguments.rate);
    if (!rate.ok()) {
      print_error(rate.error().message);
      return ExitCode::kUsage;
    }
    request["rate"] = *rate;
  }
  return run_job(arguments, request);
}

std::string snapshots_text(const nlohmann::json& response) {
  const nlohmann::json all = response.value("snapshots", nlohmann::json::array());
  if (all.empty()) return "no snapshots; make one with: strata snapshot create VOLUME\n";
  std::string out = fmt::format("{:<32} {:<20} {:>10} {:>10} {:>10}  {:<20}  {}\n", "NAME",
                                "VOLUME", "SIZE", "DATA", "NEW", "CREATED", "KEY");
  for (const nlohmann::json& one : all) {
    out += fmt::format("{:<32} {:<20} {:>10} {:>10} {:>10}  {:<20}  {}\n", one.value("name", ""),
                       one.value("volume", ""), format_size(one.value("size_bytes", uint64_t{0})),
                       format_size(one.value("data_bytes", uint64_t{0})),
                       format_size(one.value("new_bytes", uint64_t{0})),
                       utc_time(one.value("created_ms", int64_t{0})), one.value("key", "-"));
  }
  return out;
}

std::string snapshot_text(const nlohmann::json& one) {
  return fmt::format(
      "name       {}\nvolume     {} ({})\nsize       {}\ndata       {} that is not zeroes\n"
      "new        {} stored for it\ncreated    {}\nid         {}\nparent     {}\nencrypted  {}\n",
      one.value("name", ""), one.value("volume", ""), one.value("volume_id", ""),
      format_size(one.value("size_bytes", uint64_t{0})),
      format_size(one.value("data_bytes", uint64_t{0})),
      format_size(one.value("new_bytes", uint64_t{0})),
      utc_time(one.value("created_ms", int64_t{0})), one.value("id", ""),
      one.value("parent_id", "").empty() ? "none" : one.value("parent_id", ""),
      one.value("encrypted", false) ? "with the key " + one.value("key", "") : "no");
}

ExitCode list_snapshots(const SnapshotArguments& arguments) {
  return print_snapshot_call(arguments, request_of(arguments, "list"), snapshots_text);
}

ExitCode show_snapshot(const SnapshotArguments& arguments) {
  return print_snapshot_call(arguments, request_of(arguments, "show"), snapshot_text);
}

ExitCode delete_snapshot(const SnapshotArguments& arguments) {
  return print_snapshot_call(
      arguments, request_of(arguments, "delete"), [&](const nlohmann::json&) {
        return fmt::format(
            "snapshot {} is deleted; what only it needed is collected in the "
            "background\n",
            arguments.name);
      });
}

ExitCode diff_snapshots(const SnapshotArguments& arguments) {
  nlohmann::json request = request_of(arguments, "diff");
  request["from"] = arguments.name;
  request["to"] = arguments.other;
  return print_snapshot_call(arguments, request, [](const nlohmann::json& response) {
    std::string out;
    for (const nlohmann::json& range : response.value("ranges", nlohmann::json::array())) {
      out += fmt::format("{:>20} {:>16}\n", range.value("offset", uint64_t{0}),
                         range.value("length", uint64_t{0}));
    }
    out +=
        fmt::format("{} changed{}\n", format_size(response.value("changed_bytes", uint64_t{0})),
                    response.value("complete", true) ? "" : "; the first ranges only are listed");
    return out;
  });
}

nlohmann::json hydration_of(const nlohmann::json& response, const std::string& volume) {
  for (const nlohmann::json& one : response.value("volumes", nlohmann::json::array())) {
    if (one.value("volume", "") == volume) return one;
  }
  return nullptr;
}

ExitCode wait_for_hydration(const SnapshotArguments& arguments) {
  for (;;) {
    const Result<nlohmann::json> response = call_snapshot_api(arguments, {{"action", "hydration"}});
    if (!response.ok()) return report(response.error());
    const nlohmann::json one = hydration_of(*response, arguments.volume);
    if (one.is_null()) break;
    if (const std::string error = one.value("error", ""); !error.empty()) {
      end_progress();
      print_error(
          fmt::format("volume {} cannot be fetched: {}. The server keeps trying: see "
                      "`strata snapshot hydration`",
                      arguments.volume, error));
      return ExitCode::kFailed;
    }
    const auto total = one.value("total_bytes", uint64_t{0});
    show_progress({{"what", "fetched"},
                   {"done_bytes", total - one.value("absent_bytes", uint64_t{0})},
                   {"total_bytes", total}});
    std::this_thread::sleep_for(kJobPollInterval);
  }
  end_progress();
  // A volume that was deleted meanwhile leaves the list too.
  const Result<nlohmann::json> volume =
      call_server(arguments.data, "GET", fmt::format("{}/{}", kVolumesPath, arguments.volume), "");
  if (!volume.ok()) return report(volume.error());
  print(lines("all of volume {} is in its image\n", arguments.volume));
  return ExitCode::kOk;
}

ExitCode restore_snapshot(const SnapshotArguments& arguments) {
  nlohmann::json request = request_of(arguments, "restore");
  request["volume"] = arguments.volume;
  const ExitCode made = print_snapshot_call(arguments, request, [&](const nlohmann::json& volume) {
    return fmt::format(
        "volume {} of {} is ready; its data is fetched when it is read, and in the "
        "background\n",
        volume.value("name", ""), format_size(volume.value("size_bytes", uint64_t{0})));
  });
  return made == ExitCode::kOk && arguments.wait ? wait_for_hydration(arguments) : made;
}

ExitCode verify_snapshot(const SnapshotArguments& arguments) {
  return run_job(arguments, request_of(arguments, "verify"));
}

ExitCode collect_chunks(const SnapshotArguments& arguments) {
  nlohmann::json request = request_of(arguments, "collect");
  request["forget_missing"] = arguments.forget_missing;
  return run_job(arguments, request);
}

ExitCode show_hydration(const SnapshotArguments& arguments) {
  return print_snapshot_call(
      arguments, request_of(arguments, "hydration"), [](const nlohmann::json& response) {
        const nlohmann::json all = response.value("volumes", nlohmann::json::array());
        if (all.empty()) return std::string("every volume is all in its image\n");
        std::string out =
            fmt::format("{:<24} {:<32} {:>10} {:>10}\n", "VOLUME", "SNAPSHOT", "FETCHED", "OF");
        for (const nlohmann::json& one : all) {
          const auto total = one.value("total_bytes", uint64_t{0});
          out += fmt::format(
              "{:<24} {:<32} {:>10} {:>10}\n", one.value("volume", ""), one.value("snapshot", ""),
              format_size(total - one.value("absent_bytes", uint64_t{0})), format_size(total));
          const std::string error = one.value("error", "");
          if (!error.empty()) out += fmt::format("  failed: {}\n", error);
        }
        return out;
      });
}

CLI::App* add_snapshot_action(CLI::App& command, const char* name, const char* help,
                              const SharedSnapshotArguments& arguments, CommandAction& chosen,
                              ExitCode (*run)(const SnapshotArguments&), bool named) {
  CLI::App* action = add_action(command, name, help, arguments, chosen, run);
  add_json_flag(*action, arguments);
  action->add_option("--from", arguments->location, "Where the snapshots are, if not here")
      ->type_name("URL");
  if (named) action->add_option("NAME", arguments->name, "Name of the snapshot")->required();
  return action;
}

void add_create(CLI::App& command, const SharedSnapshotArguments& arguments,
                CommandAction& chosen) {
  CLI::App* create = add_action(command, "create", "Take a snapshot of a volume, now", arguments,
                                chosen, create_snapshot);
  add_json_flag(*create, arguments);
  create->add_option("VOLUME", arguments->volume, "Name of the volume")->required();
  create->add_option("--name", arguments->name, "Name of the snapshot; else VOLUME and the time");
  create->add_option("--to", arguments->location, "Another bucket to keep it in")->type_name("URL");
  create->add_option("--rate", arguments->rate, "Bytes a second to copy at most, as in 50M");
  create->add_flag("--full", arguments->full,
                   "Read the whole volume, and replace stored chunks that differ from it");
  create->add_flag("--urgent", arguments->urgent,
                   "Copy without pauses, however much that slows the volume's clients");
  create->add_flag("--no-wait", arguments->no_wait, "Do not wait for its end");
}

}  // namespace

void add_snapshot_command(CLI::App& program, CommandAction& chosen) {
  CLI::App* command = program.add_subcommand(
      "snapshot", "Take, list, compare, verify, restore and delete snapshots of volumes");
  command->require_subcommand(1);
  command->footer(kSnapshotFooter);
  const auto arguments = std::make_shared<SnapshotArguments>();
  add_create(*command, arguments, chosen);
  (void)add_snapshot_action(*command, "list", "List the snapshots", arguments, chosen,
                            list_snapshots, false);
  (void)add_snapshot_action(*command, "show", "Show one snapshot", arguments, chosen, show_snapshot,
                            true);
  (void)add_snapshot_action(*command, "delete", "Delete a snapshot, and what only it needs",
                            arguments, chosen, delete_snapshot, true);
  CLI::App* restore = add_snapshot_action(*command, "restore",
                                          "Make a volume of a snapshot; it can be used at once",
                                          arguments, chosen, restore_snapshot, true);
  restore->add_option("VOLUME", arguments->volume, "Name of the new volume")->required();
  restore->add_flag("--wait", arguments->wait, "Wait until all of it has been fetched");
  CLI::App* diff = add_snapshot_action(*command, "diff", "List where two snapshots differ",
                                       arguments, chosen, diff_snapshots, true);
  diff->add_option("OTHER", arguments->other, "Name of the later snapshot")->required();
  (void)add_snapshot_action(*command, "verify", "Read every chunk of a snapshot and check it",
                            arguments, chosen, verify_snapshot, true);
  CLI::App* gc = add_snapshot_action(*command, "gc", "Remove the chunks that no snapshot needs",
                                     arguments, chosen, collect_chunks, false);
  gc->add_flag("--forget-missing", arguments->forget_missing,
               "Also remove what is kept for restored volumes whose files are gone");
  (void)add_snapshot_action(*command, "hydration", "Restored volumes that are still being fetched",
                            arguments, chosen, show_hydration, false);
}

}  // namespace strata::app
