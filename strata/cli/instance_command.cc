// strata instance: manage the other machines that volumes can be attached to.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <CLI/CLI.hpp>
#include <memory>

#include "common/base/strings.h"
#include "strata/cli/client_command.h"
#include "strata/routes/exports.h"

namespace strata::app {
namespace {

struct InstanceArguments : ClientArguments {
  std::string name;
  std::string address;
};

constexpr const char* kInstanceFooter =
    "Volumes are attached to an instance by EC2's call AttachVolume, and then used by that\n"
    "machine over NBD. With an address no other machine can connect to them.\n"
    "docs/reference/ec2.md says more.\n"
    "Examples:\n"
    "  strata instance add node1 --address 10.0.0.7\n"
    "  strata instance list\n"
    "  strata instance remove node1";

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
  const bool like_address = std::ranges::count(arguments.name, '.') == 3 &&
                            std::ranges::none_of(arguments.name, is_letter);
  if (like_address && !request.address) {
    print_note(arguments.name +
               " is only the instance's name: without --address any machine may connect");
  }
  return call_and_print(arguments, routes::kAddInstance, request, instance_text);
}

ExitCode remove_instance(const InstanceArguments& arguments) {
  return call_and_print(arguments, routes::kRemoveInstance, {arguments.name}, [&](gateway::Empty) {
    return lines("instance {} removed\n", arguments.name);
  });
}

CLI::App* add_named(const CommandGroup<InstanceArguments>& group, const char* name,
                    const char* help, ExitCode (*run)(const InstanceArguments&)) {
  CLI::App* action = group.add(name, help, run);
  action->add_option("NAME", group.arguments->name, "Name of the machine")->required();
  return action;
}

}  // namespace

void add_instance_command(CLI::App& program, CommandAction& chosen) {
  const CommandGroup<InstanceArguments> group(
      program, chosen, "instance", "Register other machines that volumes are attached to",
      kInstanceFooter);
  group.add("list", "List the machines, and the volumes attached to each", list_instances);
  add_named(group, "add", "Register a machine, or change its address", add_instance_now)
      ->add_option("--address", group.arguments->address,
                   "IP address that it connects from; without: any machine may connect")
      ->type_name("IP");
  add_named(group, "remove", "Forget a machine that has no volumes", remove_instance);
}

}  // namespace strata::app
