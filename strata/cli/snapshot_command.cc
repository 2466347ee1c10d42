// strata snapshot: create, inspect, restore, verify and delete snapshots, and collect garbage.
#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <memory>
#include <thread>

#include "common/base/deadline.h"
#include "common/base/parse.h"
#include "common/base/strings.h"
#include "strata/base/bucket_url.h"
#include "strata/base/control_client.h"
#include "strata/base/terminal.h"
#include "strata/base/time_text.h"
#include "strata/cli/client_command.h"
#include "strata/cli/typed_values.h"
#include "strata/cli/volume_command.h"
#include "strata/routes/buckets.h"
#include "strata/routes/snapshots.h"

namespace strata::app {
namespace {

struct SnapshotArguments : ClientArguments {
  std::string name;
  std::string other;
  std::string volume;
  std::string location;
  std::string rate;
  bool full = false;
  bool urgent = false;
  bool wait = false;
  bool no_wait = false;
  bool forget_missing = false;

  [[nodiscard]] routes::SnapshotRepository repository() const {
    return location.empty() ? routes::SnapshotRepository() : routes::SnapshotRepository{location};
  }
  [[nodiscard]] routes::SnapshotName snapshot() const { return {repository(), name}; }
};

constexpr std::chrono::milliseconds kJobPollInterval{200};
constexpr std::chrono::milliseconds kInstantPollInterval{5};
constexpr std::chrono::seconds kInstantTimeout{5};
constexpr const char* kSnapshotFooter =
    "The snapshot repository is the server's own bucket strata-snapshots, or any other\n"
    "S3 bucket: --to 's3://BUCKET/PREFIX?endpoint=https://HOST:PORT', with the credentials in the\n"
    "server's AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. See docs/reference/snapshots.md.\n"
    "Examples:\n"
    "  strata snapshot create db --name db-monday\n"
    "  strata snapshot list\n"
    "  strata snapshot show db-monday\n"
    "  strata snapshot restore db-monday db-copy\n"
    "  strata snapshot diff db-monday db-tuesday\n"
    "  strata snapshot verify db-monday\n"
    "  strata snapshot delete db-monday\n"
    "  strata snapshot gc\n"
    "  strata snapshot hydration\n"
    "  nbdcopy nbd://127.0.0.1/snap:db-monday monday.img";

void show_progress(std::string_view what, uint64_t done, uint64_t total) {
  print_progress(
      fmt::format("{}: {} of {}", what, format_size(done), total == 0 ? "?" : format_size(total)));
}

// Waits until later writes cannot get into the snapshot, or warns that they still can.
Status wait_for_instant(const std::string& data, const routes::SnapshotJobId& id) {
  const Deadline end = Deadline::after(kInstantTimeout);
  for (; !end.passed(std::chrono::steady_clock::now());
       std::this_thread::sleep_for(kInstantPollInterval)) {
    TRY_ASSIGN(const routes::SnapshotJob job, call_route(data, routes::kGetSnapshotJob, id));
    if (job.instant) return {};
    if (job.ended) return job.failed ? Error(Code::kIo, job.message) : Status();
  }
  print_note(
      "the snapshot still waits for its repository or for the volume's data: writes from now on "
      "may get into it");
  return {};
}

// Waits for the job's end, unless told otherwise.
ExitCode follow_job(const SnapshotArguments& given, const Result<routes::SnapshotJobId>& begun) {
  if (!begun.ok()) return report(begun.error());
  if (const Status past = given.no_wait ? wait_for_instant(given.data, *begun) : Status();
      !past.ok()) {
    return report(past.error());
  }
  if (given.no_wait) return print_json_or(given, *begun, lines("job {} has begun\n", begun->job));
  for (;; std::this_thread::sleep_for(kJobPollInterval)) {
    const auto job = call_route(given.data, routes::kGetSnapshotJob, *begun);
    if (!job.ok()) return report(job.error());
    show_progress(job->what, job->done_bytes, job->total_bytes);
    if (!job->ended) continue;
    end_progress();
    if (!job->failed) return print_json_or(given, *job, lines("{}\n", job->message));
    print_error(job->message);
    return ExitCode::kFailed;
  }
}

ExitCode create_snapshot(const SnapshotArguments& given) {
  const Result<uint64_t> rate = given.rate.empty() ? uint64_t{0} : read_typed_size(given.rate);
  if (!rate.ok()) return report_usage(rate.error());
  const routes::NewSnapshot request{given.repository(), given.volume, given.name, *rate,
                                    given.full,         given.urgent};
  return follow_job(given, call_route(given.data, routes::kCreateSnapshot, request));
}

std::string snapshots_text(const routes::SnapshotList& list) {
  if (list.snapshots.empty()) return "no snapshots; make one with: strata snapshot create VOLUME\n";
  size_t name_width = 32;
  size_t volume_width = 20;
  for (const routes::Snapshot& one : list.snapshots) {
    name_width = std::max(name_width, one.name.size());
    volume_width = std::max(volume_width, one.volume_name.size());
  }
  constexpr auto kRow = "{:<{}} {:<{}} {:>10} {:>10} {:>10}  {:<20}  {}\n";
  std::string out = fmt::format(kRow, "NAME", name_width, "VOLUME", volume_width, "SIZE", "DATA",
                                "NEW", "CREATED", "KEY");
  for (const routes::Snapshot& one : list.snapshots) {
    out += fmt::format(kRow, one.name, name_width, one.volume_name, volume_width,
                       format_size(one.size_bytes), format_size(one.data_bytes),
                       format_size(one.new_bytes), utc_time(one.created_ms), one.key.value_or("-"));
  }
  return out;
}

std::string snapshot_text(const routes::Snapshot& one) {
  return fmt::format(
      "name       {}\nvolume     {} ({})\nsize       {}\ndata       {} that is not zeroes\n"
      "new        {} stored for it\ncreated    {}\nid         {}\nparent     {}\nencrypted  {}\n",
      one.name, one.volume_name, one.volume_id, format_size(one.size_bytes),
      format_size(one.data_bytes), format_size(one.new_bytes), utc_time(one.created_ms), one.id,
      one.parent_id.empty() ? "none" : one.parent_id, one.key ? "with the key " + *one.key : "no");
}

// The server takes a bucket of its own that does not exist for an empty snapshot repository.
Status check_repository_exists(const SnapshotArguments& given) {
  if (!given.location.starts_with("s3://") || given.location.find('?') != std::string::npos)
    return {};
  std::string_view path = without_bucket_scheme(given.location);
  const std::string bucket(take_until(path, '/'));
  const auto list = call_route(given.data, routes::kListBuckets);
  if (!list.ok() || bucket == "strata-snapshots") return {};
  if (std::ranges::count(list->buckets, bucket, &routes::Bucket::name) != 0) return {};
  return Error(
      Code::kNotFound,
      fmt::format("there is no bucket {} on this server; for another server, add ?endpoint=URL",
                  bucket));
}

ExitCode list_snapshots(const SnapshotArguments& given) {
  if (const Status there = check_repository_exists(given); !there.ok()) {
    print_note(there.error().message);
  }
  return call_and_print(given, routes::kListSnapshots, given.repository(), snapshots_text);
}

ExitCode show_snapshot(const SnapshotArguments& given) {
  return call_and_print(given, routes::kGetSnapshot, given.snapshot(), snapshot_text);
}

ExitCode delete_snapshot(const SnapshotArguments& given) {
  const auto text = [&](const routes::DeletedSnapshot& deleted) {
    if (!deleted.warning.empty()) print_error(deleted.warning);
    return lines("snapshot {} is deleted; what only it needed is collected in the background\n",
                 given.name);
  };
  return call_and_print(given, routes::kDeleteSnapshot, given.snapshot(), text);
}

ExitCode diff_snapshots(const SnapshotArguments& given) {
  const routes::SnapshotPair pair{given.repository(), given.name, given.other};
  return call_and_print(given, routes::kDiffSnapshots, pair, [](const routes::SnapshotDiff& diff) {
    std::string out;
    for (const auto& one : diff.ranges) out += lines("{:>20} {:>16}\n", one.offset, one.length);
    return out + lines("{} changed{}\n", format_size(diff.changed_bytes),
                       diff.complete ? "" : "; the first ranges only are listed");
  });
}

Status wait_for_hydration(const std::string& data, const std::string& volume) {
  for (;; std::this_thread::sleep_for(kJobPollInterval)) {
    TRY_ASSIGN(const routes::HydrationList list, call_route(data, routes::kListHydration));
    const auto one = std::ranges::find(list.volumes, volume, &snapshot::HydrationInfo::volume);
    if (one == list.volumes.end()) break;
    if (!one->error.empty()) {
      return Error(Code::kIo, fmt::format("volume {} cannot be fetched: {}. The server keeps "
                                          "trying: see `strata snapshot hydration`",
                                          volume, one->error));
    }
    show_progress("fetched", one->total_bytes - one->absent_bytes, one->total_bytes);
  }
  // A volume that was deleted meanwhile leaves the list too.
  TRY(call_route(data, routes::kGetVolume, {volume}));
  return {};
}

ExitCode restore_snapshot(const SnapshotArguments& given) {
  const auto text = [](const routes::Volume& made) {
    return fmt::format(
        "volume {} of {} is ready; its data is fetched when it is read, and in the background\n",
        made.name, format_size(made.size_bytes));
  };
  const routes::SnapshotRestore request{given.repository(), given.name, given.volume};
  const ExitCode restored = call_and_print(given, routes::kRestoreSnapshot, request, text);
  if (restored != ExitCode::kOk || !given.wait) return restored;
  const Status fetched = wait_for_hydration(given.data, given.volume);
  end_progress();
  if (!fetched.ok()) return report(fetched.error());
  if (!given.json) print(lines("volume {} is fetched completely\n", given.volume));
  return ExitCode::kOk;
}

ExitCode verify_snapshot(const SnapshotArguments& given) {
  return follow_job(given, call_route(given.data, routes::kVerifySnapshot, given.snapshot()));
}

ExitCode collect_chunks(const SnapshotArguments& given) {
  if (const Status there = check_repository_exists(given); !there.ok())
    return report(there.error());
  const routes::SnapshotCollect request{given.repository(), given.forget_missing};
  return follow_job(given, call_route(given.data, routes::kCollectChunks, request));
}

ExitCode show_hydration(const SnapshotArguments& given) {
  if (!given.location.empty()) print_note("--from has no effect: all restored volumes are listed");
  return call_and_print(given, routes::kListHydration, {}, [](const routes::HydrationList& list) {
    if (list.volumes.empty()) return std::string("no volume is being fetched from a snapshot\n");
    constexpr auto kRow = "{:<24} {:<32} {:>10} {:>10}\n";
    std::string out = fmt::format(kRow, "VOLUME", "SNAPSHOT", "FETCHED", "OF");
    for (const snapshot::HydrationInfo& one : list.volumes) {
      out += fmt::format(kRow, one.volume, one.snapshot,
                         format_size(one.total_bytes - one.absent_bytes),
                         format_size(one.total_bytes));
      if (!one.error.empty()) out += fmt::format("  failed: {}\n", one.error);
    }
    return out;
  });
}

void add_create(const CommandGroup<SnapshotArguments>& group) {
  CLI::App* create = group.add("create", "Take a snapshot of a volume, now", create_snapshot);
  create->add_option("VOLUME", group.arguments->volume, "Name of the volume")->required();
  create->add_option("--name", group.arguments->name,
                     "Name of the snapshot; else VOLUME and the time");
  create
      ->add_option("--to", group.arguments->location,
                   "Snapshot repository to keep it in (default: the built-in one)")
      ->type_name("URL");
  create->add_option("--rate", group.arguments->rate, "Rate limit in bytes per second, as in 50M");
  create->add_flag("--full", group.arguments->full,
                   "Read the whole volume, and replace stored chunks that differ from it");
  create->add_flag("--urgent", group.arguments->urgent,
                   "Copy without pauses, however much that slows the volume's clients");
  create->add_flag("--no-wait", group.arguments->no_wait, "Do not wait for it to finish");
}

}  // namespace

void add_snapshot_command(CLI::App& program, CommandAction& chosen) {
  const CommandGroup<SnapshotArguments> group(
      program, chosen, "snapshot",
      "Take, list, compare, verify, restore and delete snapshots of volumes", kSnapshotFooter);
  add_create(group);
  const auto add = [&](const char* name, const char* help, auto run, bool named) {
    CLI::App* action = group.add(name, help, run);
    action
        ->add_option("--from", group.arguments->location,
                     "Snapshot repository, if not the built-in one")
        ->type_name("URL");
    if (named)
      action->add_option("NAME", group.arguments->name, "Name of the snapshot")->required();
    return action;
  };
  add("list", "List the snapshots", list_snapshots, false);
  add("show", "Show one snapshot", show_snapshot, true);
  add("delete", "Delete a snapshot, and the chunks that no other snapshot uses", delete_snapshot,
      true);
  CLI::App* restore = add("restore", "Create a volume from a snapshot; it can be used at once",
                          restore_snapshot, true);
  restore->add_option("VOLUME", group.arguments->volume, "Name of the new volume")->required();
  restore->add_flag("--wait", group.arguments->wait, "Wait until all of it has been fetched");
  CLI::App* diff = add("diff", "List where two snapshots differ", diff_snapshots, true);
  diff->add_option("OTHER", group.arguments->other, "Name of the later snapshot")->required();
  add("verify", "Read every chunk of a snapshot and check it", verify_snapshot, true);
  CLI::App* gc = add("gc", "Remove the chunks that no snapshot needs", collect_chunks, false);
  gc->add_flag("--forget-missing", group.arguments->forget_missing,
               "Also remove what is kept for restored volumes whose files are gone");
  add("hydration", "List the restored volumes that are still being fetched", show_hydration, false);
}

}  // namespace strata::app
