// strata volume: show, change and delete volumes. See create_command.cc for creation,
// image_command.cc for import and export, and attach_command.cc for block devices.
#include "strata/cli/volume_command.h"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>

#include "blockdev/volume/catalog.h"
#include "common/base/parse.h"
#include "common/base/plural.h"
#include "strata/base/control_client.h"
#include "strata/base/terminal.h"
#include "strata/base/time_text.h"
#include "strata/cli/client_command.h"
#include "strata/cli/typed_values.h"

namespace strata::app {
namespace {

constexpr const char* kVolumeLimitsFooter =
    "Sizes are bytes or have a unit: 4096, 512M, 10G, 1.5T (powers of 1024).\n"
    "Profiles: gp2, gp3, io1, io2, st1, sc1, standard (as the EBS volume types), local (no limits\n"
    "but those given).\n"
    "Layers, outermost first: meter, read-only, throttle:iops=N, delay:2ms, fault:on=write,...,\n"
    "pause:for=10s, volatile-cache.";

constexpr const char* kVolumeFooter =
    "Examples:\n"
    "  strata volume create db 10G --profile gp3\n"
    "  strata volume create secret 10G --encrypted\n"
    "  strata volume create native 10G --sector-size 4096\n"
    "  strata volume create copy --from-snapshot db-monday\n"
    "  strata volume create disk 20G --from-image https://example.com/disk.qcow2\n"
    "  strata volume create disk --image disk.raw        the file itself, not a copy\n"
    "  strata volume create disk --device /dev/disk/by-id/wwn-0x5000c500a1b2c3d4\n"
    "  strata volume create shared 100G --on ceph        for all servers of the cluster\n"
    "  strata volume list\n"
    "  strata volume list --json\n"
    "  strata volume show db\n"
    "  strata volume set db --iops 500 --latency 2ms     also while it is used\n"
    "  strata volume set db --layer meter --layer fault:on=write,probability=0.01\n"
    "  strata volume resize db 20G\n"
    "  strata volume rename db db-old\n"
    "  strata volume fsck db\n"
    "  strata volume fsck db --read --repair\n"
    "  strata volume power-cut db --keep random          after set --layer volatile-cache\n"
    "  strata volume power-cut db --at-write 100 --wait\n"
    "  strata volume import disk ./disk.qcow2\n"
    "  strata volume import boot https://example.com/vm.ova --partition 1\n"
    "  strata volume export db db.qcow2\n"
    "  strata volume attach db --mkfs ext4 --mount /mnt/db\n"
    "  strata volume attach ./disk.qcow2 --writable --mount /mnt/disk\n"
    "  strata volume attach ./vm.vhdx --partition 2 --mount /mnt/vm   read-only\n"
    "  strata volume detach db\n"
    "  strata volume export db --vhost-user /run/db.sock  a virtual machine's disk\n"
    "  strata volume exports\n"
    "  strata volume unexport db\n"
    "  strata volume rbd-snapshot create shared monday\n"
    "  strata volume rbd-snapshot list shared\n"
    "  strata volume delete db";

std::string rate_text(uint64_t rate, uint64_t baseline, bool bytes) {
  const auto text = [bytes](uint64_t n) { return bytes ? format_size(n) : std::to_string(n); };
  if (rate == 0) return "no limit";
  return baseline == 0 ? text(rate)
                       : fmt::format("{} in bursts, {} after", text(rate), text(baseline));
}

std::string volume_text(const routes::Volume& volume) {
  const routes::VolumeLimits& limits = volume.limits;
  std::string out = fmt::format(
      "name       {}\nsize       {}\nallocated  {}\nclients    {}{}\ncreated    {}\n"
      "id         {}\nimage      {}\nprofile    {}\niops       {}\nthroughput {}\nlatency    {}\n",
      volume.name, format_size(volume.size_bytes), format_size(volume.allocated_bytes),
      volume.clients, volume.writer.empty() ? "" : ", writer: " + volume.writer,
      utc_time(volume.created_ms), volume.id, volume.image_path, volume.profile,
      rate_text(limits.iops, limits.iops_baseline, false),
      rate_text(limits.throughput, limits.throughput_baseline, true), limits.latency);
  if (volume.profile != "local" && limits.latency != "0") {
    out += "note       a profile's own latency is an estimate that no source confirms\n";
  }
  out += fmt::format("sectors    {} bytes\n", volume.sector_bytes);
  out += fmt::format("state      {}\n", volume.state);
  if (volume.problem) out += fmt::format("problem    {}\n", *volume.problem);
  if (volume.key) out += fmt::format("encrypted  with the key {}\n", *volume.key);
  if (volume.device) out += fmt::format("device     {}\n", volume.device->identity);
  if (volume.in_place) {
    out += fmt::format("in place   {}; deleting the volume keeps the file\n",
                       volume.read_only.value_or(false) ? "read-only" : "writable");
  }
  if (volume.format) out += fmt::format("format     {}, served by qemu-nbd\n", *volume.format);
  if (volume.overlay) out += "overlay    writes never reach the file, and end with the server\n";
  for (const std::string& layer : volume.layers) out += fmt::format("layer      {}\n", layer);
  if (volume.io) out += fmt::format("i/o        {}\n", *volume.io);
  if (const auto& cached = volume.unflushed) {
    out += fmt::format("unflushed  {}, {}\n", count_of(cached->writes, "write"),
                       format_size(cached->bytes));
  }
  if (limits.iops_baseline != 0 && volume.iops_credit) {
    out += fmt::format("credits    {} I/O left for bursts\n", *volume.iops_credit);
  }
  if (volume.faults > 0U)
    out += fmt::format("faults     {} hit\n", count_of(*volume.faults, "request"));
  if (!volume.meter) return out;
  for (const auto& [kind, seen] : *volume.meter) {
    out += fmt::format("  {:<8} {}, {}, {}, mean {} us, p50 <= {} us, p99 <= {} us\n", kind,
                       count_of(seen.requests, "request"), count_of(seen.errors, "error"),
                       format_size(seen.bytes), seen.mean_us, seen.p50_us, seen.p99_us);
  }
  return out;
}

std::string volumes_text(const routes::VolumeList& list) {
  if (list.volumes.empty()) return "no volumes; make one with: strata volume create NAME SIZE\n";
  size_t name_width = 24;
  size_t profile_width = 8;
  for (const routes::Volume& one : list.volumes) {
    name_width = std::max(name_width, one.name.size());
    profile_width = std::max(profile_width, one.profile.size());
  }
  constexpr auto kRow = "{:<{}} {:>12} {:>12} {:>8}  {:<{}}  {}\n";
  std::string out = fmt::format(kRow, "NAME", name_width, "SIZE", "ALLOCATED", "CLIENTS", "PROFILE",
                                profile_width, "KEY");
  for (const routes::Volume& one : list.volumes) {
    out += fmt::format(kRow, one.name, name_width, format_size(one.size_bytes),
                       format_size(one.allocated_bytes), one.clients, one.profile, profile_width,
                       one.key.value_or("-") + one.problem_suffix());
  }
  return out;
}

ExitCode list_volumes(const VolumeArguments& arguments) {
  return call_and_print(arguments, routes::kListVolumes, {}, volumes_text);
}

ExitCode show_volume(const VolumeArguments& arguments) {
  return call_and_print(arguments, routes::kGetVolume, {arguments.name}, volume_text);
}

ExitCode set_volume(const VolumeArguments& arguments) {
  const auto given = volume_settings(arguments);
  if (!given.ok()) return report_usage(given.error());
  if (given->limits == volume::ProvisionChange()) {
    return report_usage(
        Error(Code::kInvalidArgument,
              "say what to set: --profile, --iops, --throughput, --latency, --layer"));
  }
  if (given->limits.layers) {
    const auto now = call_route(arguments.data, routes::kGetVolume, {arguments.name});
    const Status sound = now.ok() ? check_volume_layers(*given, now->size_bytes) : now.error();
    if (!sound.ok()) return report(sound.error());
  }
  return call_and_print(arguments, routes::kSetVolume, {arguments.name, given->limits},
                        volume_text);
}

ExitCode resize_volume(const VolumeArguments& arguments) {
  const std::string_view text = trim(arguments.size);
  if (text.starts_with('-')) {
    return report(
        {Code::kInvalidArgument, "a volume can only grow: what is cut off would be lost"});
  }
  const Result<uint64_t> size = read_typed_size(text);
  if (!size.ok()) return report_usage(size.error());
  const auto now = call_route(arguments.data, routes::kGetVolume, {arguments.name});
  if (!now.ok()) return report(now.error());
  // "+20G" adds to the size, as in qemu-img and truncate.
  const uint64_t base = text.starts_with('+') ? now->size_bytes : 0;
  const uint64_t wanted = base + std::min(*size, UINT64_MAX - base);
  if (wanted == now->size_bytes) print_note("the volume has that size already; +SIZE adds to it");
  const ExitCode resized =
      call_and_print(arguments, routes::kResizeVolume, {arguments.name, wanted}, volume_text);
  // A device or file that is too small is no fault of the command line.
  const bool on_host = now->device || now->in_place;
  return on_host && resized == ExitCode::kUsage ? ExitCode::kFailed : resized;
}

ExitCode rename_volume(const VolumeArguments& arguments) {
  return call_and_print(arguments, routes::kRenameVolume, {arguments.name, arguments.other},
                        volume_text);
}

ExitCode delete_volume(const VolumeArguments& arguments) {
  return call_and_print(arguments, routes::kDeleteVolume, {arguments.name}, [&](gateway::Empty) {
    return lines("volume {} is deleted\n", arguments.name);
  });
}

ExitCode fsck_volume(const VolumeArguments& arguments) {
  constexpr std::chrono::hours kLong{24};
  const auto result =
      call_route(arguments.data, routes::kFsckVolume, {arguments.name, arguments.fsck},
                 arguments.fsck.read_image ? kLong : kResponseTimeout);
  if (!result.ok()) return report(result.error());
  std::string text;
  for (const std::string& one : result->report.checked) text += lines("checked: {}\n", one);
  for (const std::string& one : result->report.not_checked) text += lines("not checked: {}\n", one);
  for (const volume::FsckFinding& one : result->report.findings) {
    text += lines("{}{}\n", one.what, one.repaired ? ": repaired" : "");
  }
  print_json_or(arguments, *result, text + (result->clean ? "clean\n" : "NOT CLEAN\n"));
  return result->clean ? ExitCode::kOk : ExitCode::kFailed;
}

// The name becomes part of a request path, so an invalid one is a usage error.
std::string check_name(const std::string& name) {
  const Status good = volume::check_volume_name(name);
  return good.ok() ? std::string() : good.error().message;
}

void add_making(const CommandGroup<VolumeArguments>& group) {
  add_create_action(group);
  group.add("list", "List the volumes", list_volumes);
  CLI::App* show = group.add("show", "Show one volume", show_volume);
  add_volume_name(*show, group.arguments);
}

void add_changing(const CommandGroup<VolumeArguments>& group) {
  CLI::App* set =
      group.add("set", "Change a volume's limits and layers, also while it is used", set_volume);
  add_volume_name(*set, group.arguments);
  add_volume_limits(*set, group.arguments);
  CLI::App* resize =
      group.add("resize", "Make a volume larger, also while it is used", resize_volume);
  add_volume_name(*resize, group.arguments);
  resize->add_option("SIZE", group.arguments->size, "The new size; +SIZE adds to the present one")
      ->required();
  CLI::App* rename = group.add("rename", "Rename a volume that is not in use", rename_volume);
  add_volume_name(*rename, group.arguments);
  rename->add_option("NEW", group.arguments->other, "The new name")
      ->required()
      ->check(CLI::Validator(check_name, "", "volume name"));
  CLI::App* remove = group.add(
      "delete", "Delete a volume and its data; a file or device of yours stays", delete_volume);
  add_volume_name(*remove, group.arguments);
  CLI::App* check =
      group.add("fsck", "Check a volume's files; exit status 1 if not clean", fsck_volume);
  add_volume_name(*check, group.arguments);
  check->add_flag("--repair", group.arguments->fsck.repair,
                  "Make the repairs that cannot lose data");
  check->add_flag("--read", group.arguments->fsck.read_image,
                  "Read all data, and find bit rot by the hashes of the last snapshot");
}

}  // namespace

void add_volume_name(CLI::App& action, const SharedVolumeArguments& arguments) {
  action.add_option("NAME", arguments->name, "Name of the volume")
      ->required()
      ->check(CLI::Validator(check_name, "", "volume name"));
}

void add_volume_command(CLI::App& program, CommandAction& chosen) {
  const CommandGroup<VolumeArguments> group(
      program, chosen, "volume", "Create, limit, attach, import, export and delete block volumes",
      kVolumeFooter);
  add_making(group);
  add_changing(group);
  add_power_cut_action(group.command, chosen);
  add_image_actions(group);
  add_rbd_snapshot_action(group);
  add_export_actions(group);
  add_attach_actions(group);
  for (const char* name : {"create", "set"}) {
    group.command.get_subcommand(name)->footer(kVolumeLimitsFooter);
  }
}

}  // namespace strata::app
