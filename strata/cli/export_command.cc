// strata volume export --vhost-user, unexport and exports: volumes as disks of virtual machines.
#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <filesystem>

#include "blockdev/export/vhost_user/server.h"
#include "strata/base/control_client.h"
#include "strata/base/terminal.h"
#include "strata/cli/client_command.h"
#include "strata/cli/volume_command.h"
#include "strata/routes/exports.h"

namespace strata::app {
namespace {

// Paths are sent absolute, because the server has another working directory.
std::string absolute(const std::string& path) {
  return path.empty() ? path : std::filesystem::absolute(path).lexically_normal().string();
}

// A path as a part of a QEMU option in single quotes: a comma begins the next part, unless doubled.
std::string in_qemu_option(const std::string& path) {
  std::string out;
  for (const char one : path) {
    if (one == '\'') {
      out += "'\\''";  // for the shell: ends the quotes, a quote, begins them anew
      continue;
    }
    out.append(one == ',' ? 2 : 1, one);
  }
  return out;
}

ExitCode unexport_volume(const VolumeArguments& arguments) {
  const routes::ExportEnd request{arguments.name, absolute(arguments.vhost_user), arguments.in_use};
  return call_and_print(arguments, routes::kEndExport, request, [&](gateway::Empty) {
    return lines("volume {} is no virtual machine's disk any more\n", arguments.name);
  });
}

std::string exports_text(const routes::ExportList& list) {
  std::string out;
  for (const routes::Export& one : list.exports) {
    const char* const state = one.connected ? "in use" : "waiting";
    out += fmt::format("{:<20} {} ({} queues{}): {}\n", one.volume, one.socket, one.queues,
                       one.read_only ? ", read-only" : "",
                       one.problem.empty() ? state : "NOT SERVED: " + one.problem);
  }
  return out.empty() ? "no volume is a virtual machine's disk\n" : out;
}

ExitCode list_exports(const VolumeArguments& arguments) {
  return call_and_print(arguments, routes::kListExports, {}, exports_text);
}

}  // namespace

ExitCode export_vhost_user(const VolumeArguments& arguments) {
  const std::string socket = absolute(arguments.vhost_user);
  const routes::NewExport request{{arguments.name, socket, arguments.queues, arguments.read_only}};
  const auto made = call_route(arguments.data, routes::kAddExport, request);
  if (!made.ok()) return report(made.error());
  // Without a number QEMU has a queue for each processor of the machine.
  const std::string queues = arguments.queues < vhost_user::kServerQueuesMax
                                 ? fmt::format(",num-queues={}", arguments.queues)
                                 : std::string();
  // QEMU's names begin with a letter, volumes' need not.
  const std::string text = lines(
      "volume {0} is a vhost-user disk at {1}; with QEMU:\n"
      "  -object memory-backend-memfd,id=ram,size=1G,share=on -machine memory-backend=ram -m 1G\n"
      "  -chardev 'socket,id=disk-{0},path={2},reconnect=1'\n"
      "  -device vhost-user-blk-pci,chardev=disk-{0}{3}\n",
      arguments.name, socket, in_qemu_option(socket), queues);
  return print_json_or(arguments, *made, text);
}

void add_export_actions(const CommandGroup<VolumeArguments>& group) {
  CLI::App* end = group.add("unexport", "End the vhost-user exports of a volume", unexport_volume);
  add_volume_name(*end, group.arguments);
  end->add_option("--vhost-user", group.arguments->vhost_user, "Only the one at this socket")
      ->type_name("PATH");
  end->add_flag("--while-in-use", group.arguments->in_use,
                "End it even while a virtual machine uses it");
  group.add("exports", "List the volumes that are virtual machines' disks", list_exports);
}

}  // namespace strata::app
