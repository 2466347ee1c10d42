// strata instance: manage the other machines that volumes can be attached to.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/CLI.hpp>
#include <memory>

#include "strata/cli/client_command.h"
#include "strata/routes/exports.h"

namespace strata::app {
namespace {

struct InstanceArguments : ClientArguments {
  std::string name;
  std::string address;
};
using SharedInstanceArguments = std::shared_ptr<InstanceArguments>;

constexpr const char* kInstanceFooter =
    "Volumes are attached to an instance by EC2's call AttachVolume, and then used by that\n"
    "machine over NBD. With an address no other machine can connect to them.\n"
    "docs/reference/ec2.md says more.\n"
    "Examples:\n"
    "  strata instance add node1 --address 10.0.0.7\n"
    "  strata instance list";

constexpr const char* kInstanceRow = "{:<19}  {:<24}  {:<15}  {}\n";

std::string instance_text(const routes::Instance& one) {
  return fmt::format(kInstanceRow, one.id, one.name, one.address.empty() ? "any" : one.address,
                     fmt::join(one.volumes, " "));
}

ExitCode list_instances(const InstanceArguments& arguments) {
  return call_and_print(arguments, routes::kListInstances, {}, [](const routes::InstanceList& all) {
    std::string out = fmt::format(kInstanceRow, "INSTANCE", "NAME", "ADDRESS", "VOLUMES");
    for (const routes::Instance& one : all.instances) out += instance_text(one);
    return out;
  });
}

ExitCode add_instance_now(const InstanceArguments& arguments) {
  routes::NewInstance request{arguments.name};
  if (!arguments.address.empty()) request.address = arguments.address;
  return call_and_print(arguments, routes::kAddInstance, request, instance_text);
}

ExitCode remove_instance(const InstanceArguments& arguments) {
  return call_and_print(arguments, routes::kRemoveInstance, {arguments.name}, [&](gateway::Empty) {
    return lines("instance {} removed\n", arguments.name);
  });
}

CLI::App* add_named(CLI::App& command, const char* name, const char* help,
                    const SharedInstanceArguments& arguments, CommandAction& chosen,
                    ExitCode (*run)(const InstanceArguments&)) {
  CLI::App* action = add_action(command, name, help, arguments, chosen, run);
  action->add_option("NAME", arguments->name, "Name of the machine")->required();
  return action;
}

}  // namespace

void add_instance_command(CLI::App& program, CommandAction& chosen) {
  CLI::App* command =
      program.add_subcommand("instance", "Other machines that volumes are attached to");
  command->require_subcommand(1);
  command->footer(kInstanceFooter);
  const auto arguments = std::make_shared<InstanceArguments>();
  add_action(*command, "list", "The machines, and the volumes attached to each", arguments, chosen,
             list_instances);
  add_named(*command, "add", "Register a machine, or change its address", arguments, chosen,
            add_instance_now)
      ->add_option("--address", arguments->address,
                   "IP address that it connects from; without: any machine may connect")
      ->type_name("IP");
  add_named(*command, "remove", "Forget a machine that has no volumes", arguments, chosen,
            remove_instance);
}

}  // namespace strata::app
