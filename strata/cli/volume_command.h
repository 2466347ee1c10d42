// The arguments and helpers shared by the subcommands of `strata volume`.
#pragma once

#include <CLI/CLI.hpp>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "blockdev/export/vhost_user/server.h"
#include "common/base/result.h"
#include "strata/base/commands.h"
#include "strata/cli/client_command.h"
#include "strata/routes/volumes.h"

namespace strata::app {

struct VolumeArguments : ClientArguments {
  std::string name;
  std::string other;  // a second name, a file or a folder
  std::string size;
  std::string profile;
  std::optional<uint64_t> iops;
  std::string throughput;
  std::string latency;
  std::vector<std::string> layers;
  std::string format;
  uint32_t partition = 0;       // of an image or an attached volume; 0: all of the disk
  bool self_contained = false;  // refuse an image that names other files
  std::string from_snapshot;
  std::string location;  // of the snapshot; empty: the server's own
  std::string from_image;
  std::string image;   // an image file to back the volume
  std::string device;  // a host block device to back the volume
  bool adopt = false;  // keep the device's data
  std::string on;      // where a new volume is to be: host or ceph; empty: host
  bool encrypted = false;
  std::string key;  // the master key, if encrypted; empty: the default
  routes::RbdAction action{};
  std::string method = "auto";
  std::string mkfs;
  std::string mount;
  std::string vhost_user;  // a socket's path
  uint32_t queues = vhost_user::kServerQueuesMax;
  uint32_t attach_queues = 0;
  bool attach_copy = false;
  volume::FsckOptions fsck;
  bool read_only = false;
  bool overlay = false;  // of an image in place: writes are thrown away, the file never changes
  bool in_use = false;
};
using SharedVolumeArguments = std::shared_ptr<VolumeArguments>;

void add_volume_name(CLI::App& action, const SharedVolumeArguments& arguments);

void add_volume_limits(CLI::App& action, const SharedVolumeArguments& arguments);
void add_volume_encryption(CLI::App& action, const SharedVolumeArguments& arguments);
// The values of the options for limits, encryption and --on. kInvalidArgument for a malformed size.
[[nodiscard]] Result<routes::VolumeSettings> volume_settings(const VolumeArguments& arguments);
// SIZE or --size; nullopt if it is not given. copies: the volume begins as a snapshot or an image.
[[nodiscard]] Result<std::optional<uint64_t>> size_of_new_volume(const VolumeArguments& arguments,
                                                                 bool copies);
// kInvalidArgument for a malformed layer, or a fault beyond the volume's size, if that is known.
[[nodiscard]] Status check_volume_layers(const routes::VolumeSettings& settings,
                                         std::optional<uint64_t> size);
// kInvalidArgument, or a note, for what `volume export` would ignore or misread.
[[nodiscard]] Status check_export_options(const VolumeArguments& arguments);

// Adds an option that takes one of the JSON names of Enum, in any letter case.
template <typename Enum, typename Target>
CLI::Option* add_enum_option(CLI::App& action, const char* name, Target& target, const char* help) {
  const auto take = [&target](const std::string& word) { target = *codec::read_json<Enum>(word); };
  const auto names = json_names(Enum());
  return action.add_option_function<std::string>(name, take, help)
      ->transform(one_of({names.begin(), names.end()}));
}

// Creates a volume from the image at `source`, a file or URL. Atomic: the volume
// never holds a partial image, and an interrupted copy leaves nothing.
[[nodiscard]] Result<routes::Volume> import_image(const VolumeArguments& arguments,
                                                  const std::string& source);

// Adds --format for the image that a volume is made from.
CLI::Option* add_image_format(CLI::App& action, const SharedVolumeArguments& arguments);
CLI::Option* add_partition(CLI::App& action, const SharedVolumeArguments& arguments,
                           const char* help);
CLI::Option* add_self_contained(CLI::App& action, const SharedVolumeArguments& arguments);

// Makes a volume that is the image `file` itself: writable, `read_only`, or under an `overlay`.
// kUnsupported if the file can only be copied; kInvalidArgument if it cannot be written in place.
[[nodiscard]] Result<routes::Volume> create_in_place(const VolumeArguments& arguments,
                                                     const std::string& file);

// Adds --on host|ceph to a subcommand that creates a volume.
CLI::Option* add_volume_location(CLI::App& action, const SharedVolumeArguments& arguments);

// create
void add_create_action(const CommandGroup<VolumeArguments>& group);
// import and export
void add_image_actions(const CommandGroup<VolumeArguments>& group);
// vhost-user: a volume as a virtual machine's disk
void add_export_actions(const CommandGroup<VolumeArguments>& group);
[[nodiscard]] ExitCode export_vhost_user(const VolumeArguments& arguments);
// rbd-snapshot: snapshots that Ceph keeps
void add_rbd_snapshot_action(const CommandGroup<VolumeArguments>& group);
// power-cut
void add_power_cut_action(CLI::App& command, CommandAction& chosen);
// attach and detach
void add_attach_actions(const CommandGroup<VolumeArguments>& group);

}  // namespace strata::app
