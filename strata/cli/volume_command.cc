// strata volume: show, change and delete volumes. See create_command.cc for creation,
// image_command.cc for import and export, and attach_command.cc for block devices.
#include "strata/cli/volume_command.h"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <nlohmann/json.hpp>

#include "blockdev/volume/catalog.h"
#include "common/base/codec/json.h"
#include "common/base/parse.h"
#include "strata/base/control_client.h"
#include "strata/base/terminal.h"
#include "strata/base/time_text.h"
#include "strata/cli/client_command.h"
#include "strata/control/server_status.h"

namespace strata::app {
namespace {

constexpr const char* kVolumeFooter =
    "Sizes are bytes or have a unit: 4096, 512M, 10G, 1.5T (powers of 1024).\n"
    "Profiles: gp2, gp3, io1, io2, st1, sc1, standard (as the EBS volume types), local (no limits\n"
    "but those given).\n"
    "Layers, outermost first: meter, read-only, throttle:iops=N, delay:2ms, fault:on=write,...,\n"
    "pause:for=10s, volatile-cache.\n"
    "Examples:\n"
    "  strata volume create db 10G --profile gp3\n"
    "  strata volume create secret 10G --encrypted\n"
    "  strata volume create copy --from-snapshot db-monday\n"
    "  strata volume create disk 20G --from-image https://example.com/disk.qcow2\n"
    "  strata volume create disk --image disk.raw        the file itself, not a copy\n"
    "  strata volume create disk --device /dev/disk/by-id/wwn-0x5000c500a1b2c3d4\n"
    "  strata volume create shared 100G --on ceph        for all servers of the cluster\n"
    "  strata volume set db --iops 500 --latency 2ms     also while it is used\n"
    "  strata volume set db --layer meter --layer fault:on=write,probability=0.01\n"
    "  strata volume power-cut db --keep random          with --layer volatile-cache\n"
    "  strata volume attach db --mkfs ext4 --mount /mnt/db\n"
    "  strata volume attach ./disk.raw --mount /mnt/disk\n"
    "  strata volume export db --vhost-user /run/db.sock  a virtual machine's disk\n"
    "  strata volume list --json\n"
    "  strata volume delete db";

std::string rate_text(uint64_t rate, uint64_t baseline, bool bytes) {
  const auto text = [bytes](uint64_t n) { return bytes ? format_size(n) : std::to_string(n); };
  if (rate == 0) return "no limit";
  return baseline == 0 ? text(rate)
                       : fmt::format("{} in bursts, {} after", text(rate), text(baseline));
}

std::string meter_text(const nlohmann::json& meter) {
  std::string out;
  for (const auto& [kind, seen] : meter.items()) {
    out += fmt::format(
        "  {:<8} {} requests, {} errors, {}, mean {} us, p50 <= {} us, p99 <= {} us\n", kind,
        seen.value("requests", uint64_t{0}), seen.value("errors", uint64_t{0}),
        format_size(seen.value("bytes", uint64_t{0})), seen.value("mean_us", uint64_t{0}),
        seen.value("p50_us", uint64_t{0}), seen.value("p99_us", uint64_t{0}));
  }
  return out;
}

std::string volume_text(const nlohmann::json& volume) {
  const nlohmann::json limits = volume.value("limits", nlohmann::json::object());
  const std::string writer = volume.value("writer", "");
  std::string out = fmt::format(
      "name       {}\nsize       {}\nallocated  {}\nclients    {}{}\ncreated    {}\n"
      "id         {}\nimage      {}\nprofile    {}\niops       {}\nthroughput {}\nlatency    {}\n",
      volume.value("name", ""), format_size(volume.value("size_bytes", uint64_t{0})),
      format_size(volume.value("allocated_bytes", uint64_t{0})), volume.value("clients", 0U),
      writer.empty() ? "" : ", writer: " + writer, utc_time(volume.value("created_ms", int64_t{0})),
      volume.value("id", ""), volume.value("image_path", ""), volume.value("profile", ""),
      rate_text(limits.value("iops", uint64_t{0}), limits.value("iops_baseline", uint64_t{0}),
                false),
      rate_text(limits.value("throughput", uint64_t{0}),
                limits.value("throughput_baseline", uint64_t{0}), true),
      limits.value("latency", ""));
  out += fmt::format("state      {}\n", volume.value("state", "ok"));
  if (volume.contains("problem"))
    out += fmt::format("problem    {}\n", volume.value("problem", ""));
  if (volume.value("encrypted", false)) {
    out += fmt::format("encrypted  with the key {}\n", volume.value("key", ""));
  }
  const auto device = volume.value("device", nlohmann::json::object());
  if (!device.empty()) out += fmt::format("device     {}\n", device.value("identity", ""));
  if (volume.value("in_place", false)) {
    out += fmt::format("in place   {}; deleting the volume keeps the file\n",
                       volume.value("read_only", false) ? "read-only" : "writable");
  }
  for (const nlohmann::json& layer : volume.value("layers", nlohmann::json::array())) {
    out += fmt::format("layer      {}\n", layer.get<std::string>());
  }
  if (volume.contains("io")) out += fmt::format("i/o        {}\n", volume.value("io", ""));
  if (const auto cached = volume.find("unflushed"); cached != volume.end()) {
    out += fmt::format("unflushed  {} writes, {}\n", cached->value("writes", uint64_t{0}),
                       format_size(cached->value("bytes", uint64_t{0})));
  }
  if (limits.value("iops_baseline", uint64_t{0}) != 0 && volume.contains("iops_credit")) {
    out += fmt::format("credits    {} I/O left for bursts\n",
                       volume.value("iops_credit", uint64_t{0}));
  }
  if (const uint64_t faults = volume.value("faults", uint64_t{0}); faults != 0) {
    out += fmt::format("faults     {} requests hit\n", faults);
  }
  return out + meter_text(volume.value("meter", nlohmann::json::object()));
}

std::string volumes_text(const nlohmann::json& response) {
  const nlohmann::json volumes = response.value("volumes", nlohmann::json::array());
  if (volumes.empty()) return "no volumes; make one with: strata volume create NAME SIZE\n";
  std::string out = fmt::format("{:<24} {:>12} {:>12} {:>8}  {:<8}  {}\n", "NAME", "SIZE",
                                "ALLOCATED", "CLIENTS", "PROFILE", "KEY");
  for (const nlohmann::json& volume : volumes) {
    out += fmt::format("{:<24} {:>12} {:>12} {:>8}  {:<8}  {}{}\n", volume.value("name", ""),
                       format_size(volume.value("size_bytes", uint64_t{0})),
                       format_size(volume.value("allocated_bytes", uint64_t{0})),
                       volume.value("clients", 0U), volume.value("profile", ""),
                       volume.value("key", "-"), problem_suffix(volume));
  }
  return out;
}

ExitCode list_volumes(const VolumeArguments& arguments) {
  return call_and_print(arguments.data, "GET", "/v1/volumes", "", arguments.json, volumes_text);
}

ExitCode show_volume(const VolumeArguments& arguments) {
  return call_and_print(arguments.data, "GET", volume_target(arguments.name), "", arguments.json,
                        volume_text);
}

ExitCode set_volume(const VolumeArguments& arguments) {
  const Result<nlohmann::json> request = volume_limits(arguments);
  if (!request.ok()) return report_usage(request.error());
  if (request->empty()) {
    return report_usage(
        Error(Code::kInvalidArgument,
              "say what to set: --profile, --iops, --throughput, --latency, --layer"));
  }
  return call_and_print(arguments.data, "POST", volume_target(arguments.name) + "/set",
                        codec::dump_json(*request), arguments.json, volume_text);
}

ExitCode resize_volume(const VolumeArguments& arguments) {
  const Result<uint64_t> size = parse_size(arguments.size);
  if (!size.ok()) return report_usage(size.error());
  const nlohmann::json request = {{"size_bytes", *size}};
  return call_and_print(arguments.data, "POST", volume_target(arguments.name) + "/resize",
                        codec::dump_json(request), arguments.json, volume_text);
}

ExitCode rename_volume(const VolumeArguments& arguments) {
  const nlohmann::json request = {{"to", arguments.other}};
  return call_and_print(arguments.data, "POST", volume_target(arguments.name) + "/rename",
                        codec::dump_json(request), arguments.json, volume_text);
}

ExitCode delete_volume(const VolumeArguments& arguments) {
  const Result<nlohmann::json> response =
      call_server(arguments.data, "DELETE", volume_target(arguments.name), "");
  if (!response.ok()) return report(response.error());
  print(lines("volume {} is deleted\n", arguments.name));
  return ExitCode::kOk;
}

std::string fsck_text(const nlohmann::json& response) {
  std::string out;
  for (const nlohmann::json& one : response.value("checked", nlohmann::json::array())) {
    out += fmt::format("checked: {}\n", one.get<std::string>());
  }
  out +=
      "not checked: whether the data is what was written. A local volume is one copy without "
      "checksums\n";
  for (const nlohmann::json& one : response.value("findings", nlohmann::json::array())) {
    out += fmt::format("{}{}\n", one.value("what", ""),
                       one.value("repaired", false) ? ": repaired" : "");
  }
  return out + (response.value("clean", false) ? "clean\n" : "NOT CLEAN\n");
}

ExitCode fsck_volume(const VolumeArguments& arguments) {
  nlohmann::json request;
  request["repair"] = arguments.repair;
  request["read"] = arguments.read;
  constexpr std::chrono::hours kLong{24};
  const Result<nlohmann::json> response =
      call_server(arguments.data, "POST", volume_target(arguments.name) + "/fsck",
                  codec::dump_json(request), arguments.read ? kLong : kResponseTimeout);
  if (!response.ok()) return report(response.error());
  const Reader reader = arguments.json ? Reader::kProgram : Reader::kPerson;
  const ExitCode printed = print_response(*response, reader, [&](const nlohmann::json& value) {
    return arguments.json ? codec::dump_json(value, 2) + "\n" : fsck_text(value);
  });
  if (printed != ExitCode::kOk) return printed;
  return response->value("clean", false) ? ExitCode::kOk : ExitCode::kFailed;
}

// The name becomes part of a request path, so an invalid one is a usage error.
std::string check_name(const std::string& name) {
  const Status good = volume::check_volume_name(name);
  return good.ok() ? std::string() : good.error().message;
}

void add_making(CLI::App& command, const SharedVolumeArguments& arguments, CommandAction& chosen) {
  add_create_action(command, arguments, chosen);
  CLI::App* list = add_action(command, "list", "List the volumes", arguments, chosen, list_volumes);
  add_json_flag(*list, arguments);
  CLI::App* show = add_action(command, "show", "Show one volume", arguments, chosen, show_volume);
  add_volume_name(*show, arguments);
  add_json_flag(*show, arguments);
}

void add_changing(CLI::App& command, const SharedVolumeArguments& arguments,
                  CommandAction& chosen) {
  CLI::App* set =
      add_action(command, "set", "Change a volume's limits and layers, also while it is used",
                 arguments, chosen, set_volume);
  add_volume_name(*set, arguments);
  add_volume_limits(*set, arguments);
  add_json_flag(*set, arguments);
  CLI::App* resize = add_action(command, "resize", "Make a volume larger, also while it is used",
                                arguments, chosen, resize_volume);
  add_volume_name(*resize, arguments);
  resize->add_option("SIZE", arguments->size, "The new size")->required();
  add_json_flag(*resize, arguments);
  CLI::App* rename = add_action(command, "rename", "Rename a volume that is not in use", arguments,
                                chosen, rename_volume);
  add_volume_name(*rename, arguments);
  rename->add_option("NEW", arguments->other, "The new name")
      ->required()
      ->check(CLI::Validator(check_name, "", "volume name"));
  add_json_flag(*rename, arguments);
  CLI::App* remove =
      add_action(command, "delete", "Delete a volume and its data; a file or device of yours stays",
                 arguments, chosen, delete_volume);
  add_volume_name(*remove, arguments);
  CLI::App* check =
      add_action(command, "fsck", "Check a volume's files; exit status 1 if not clean", arguments,
                 chosen, fsck_volume);
  add_volume_name(*check, arguments);
  check->add_flag("--repair", arguments->repair, "Repair what cannot lose data");
  check->add_flag("--read", arguments->read, "Read every byte of the image");
  add_json_flag(*check, arguments);
}

}  // namespace

std::string volume_target(const std::string& name) {
  return "/v1/volumes/" + name;
}

void add_volume_name(CLI::App& action, const SharedVolumeArguments& arguments) {
  action.add_option("NAME", arguments->name, "Name of the volume")
      ->required()
      ->check(CLI::Validator(check_name, "", "volume name"));
}

void add_volume_command(CLI::App& program, CommandAction& chosen) {
  CLI::App* command =
      program.add_subcommand("volume", "Block volumes: make, limit, attach, copy, delete");
  command->require_subcommand(1);
  command->footer(kVolumeFooter);
  const auto arguments = std::make_shared<VolumeArguments>();
  add_making(*command, arguments, chosen);
  add_changing(*command, arguments, chosen);
  add_power_cut_action(*command, chosen);
  add_image_actions(*command, arguments, chosen);
  add_rbd_snapshot_action(*command, arguments, chosen);
  add_export_actions(*command, arguments, chosen);
  add_attach_actions(*command, arguments, chosen);
}

}  // namespace strata::app
