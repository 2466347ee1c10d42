// strata instance: manage the other machines that volumes can be attached to.
#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <memory>
#include <nlohmann/json.hpp>

#include "common/base/codec/json.h"
#include "strata/base/control_paths.h"
#include "strata/cli/client_command.h"

namespace strata::app {
namespace {

struct InstanceArguments {
  std::string data;
  std::string name;
  std::string address;
  bool json = false;
};
using SharedInstanceArguments = std::shared_ptr<InstanceArguments>;

constexpr const char* kInstanceFooter =
    "Volumes are attached to an instance by EC2's call AttachVolume, and then used by that\n"
    "machine over NBD. With an address no other machine can connect to them.\n"
    "docs/reference/ec2.md says more.\n"
    "Examples:\n"
    "  strata instance add node1 --address 10.0.0.7\n"
    "  strata instance list";

std::string instance_text(const nlohmann::json& one) {
  std::string volumes;
  for (const nlohmann::json& name : one.value("volumes", nlohmann::json::array())) {
    if (name.is_string()) volumes += (volumes.empty() ? "" : " ") + name.get<std::string>();
  }
  const std::string address = one.value("address", "");
  return fmt::format("{:<19}  {:<24}  {:<15}  {}\n", one.value("id", ""), one.value("name", ""),
                     address.empty() ? "any" : address, volumes);
}

ExitCode list_instances(const InstanceArguments& arguments) {
  return call_and_print(
      arguments.data, "GET", kInstancesPath, "", arguments.json,
      [](const nlohmann::json& response) {
        std::string out =
            fmt::format("{:<19}  {:<24}  {:<15}  {}\n", "INSTANCE", "NAME", "ADDRESS", "VOLUMES");
        for (const nlohmann::json& one : response.value("instances", nlohmann::json::array())) {
          out += instance_text(one);
        }
        return out;
      });
}

ExitCode add_instance_now(const InstanceArguments& arguments) {
  nlohmann::json request = {{"name", arguments.name}};
  if (!arguments.address.empty()) request["address"] = arguments.address;
  return call_and_print(arguments.data, "POST", kInstancesPath, codec::dump_json(request),
                        arguments.json, instance_text);
}

ExitCode remove_instance(const InstanceArguments& arguments) {
  return call_and_print(
      arguments.data, "DELETE", std::string(kInstancesPath) + "/" + arguments.name, "",
      arguments.json,
      [&](const nlohmann::json&) { return "instance " + arguments.name + " removed\n"; });
}

CLI::App* add_named(CLI::App& command, const char* name, const char* help,
                    const SharedInstanceArguments& arguments, CommandAction& chosen,
                    ExitCode (*run)(const InstanceArguments&)) {
  CLI::App* action = add_action(command, name, help, arguments, chosen, run);
  action->add_option("NAME", arguments->name, "Name of the machine")->required();
  add_json_flag(*action, arguments);
  return action;
}

}  // namespace

void add_instance_command(CLI::App& program, CommandAction& chosen) {
  CLI::App* command =
      program.add_subcommand("instance", "Other machines that volumes are attached to");
  command->require_subcommand(1);
  command->footer(kInstanceFooter);
  const auto arguments = std::make_shared<InstanceArguments>();
  add_json_flag(*add_action(*command, "list", "The machines, and the volumes attached to each",
                            arguments, chosen, list_instances),
                arguments);
  add_named(*command, "add", "Register a machine, or change its address", arguments, chosen,
            add_instance_now)
      ->add_option("--address", arguments->address,
                   "IP address that it connects from; without: any machine may connect")
      ->type_name("IP");
  add_named(*command, "remove", "Forget a machine that has no volumes", arguments, chosen,
            remove_instance);
}

}  // namespace strata::app
