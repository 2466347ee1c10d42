// strata key: list, create and rotate master keys.
#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <memory>
#include <nlohmann/json.hpp>

#include "common/base/codec/json.h"
#include "strata/base/control_paths.h"
#include "strata/base/time_text.h"
#include "strata/cli/client_command.h"

namespace strata::app {
namespace {

struct KeyArguments {
  std::string data;
  std::string name;
  bool json = false;
};
using SharedKeyArguments = std::shared_ptr<KeyArguments>;

constexpr const char* kKeyFooter =
    "The keys are in the file of --kms-key-file: keep a copy of it apart from the drives, a new\n"
    "one after each change. After a rotation new objects are encrypted under the new generation;\n"
    "older ones stay as they are and can be read as before. docs/guides/encryption.md says more.\n"
    "Examples:\n"
    "  strata key list\n"
    "  strata key rotate aws/s3";

std::string key_text(const nlohmann::json& key) {
  return fmt::format("{:<32} {:>11}  {}  {}\n", key.value("name", ""),
                     key.value("generations", uint64_t{0}), key.value("generation", ""),
                     utc_time(key.value("created_ms", int64_t{0})));
}

std::string keys_text(const nlohmann::json& response) {
  std::string out =
      fmt::format("{:<32} {:>11}  {:<16}  {}\n", "KEY", "GENERATIONS", "NEWEST", "MADE");
  for (const nlohmann::json& key : response.value("keys", nlohmann::json::array())) {
    out += key_text(key);
  }
  return out;
}

ExitCode print_keys(const KeyArguments& arguments) {
  return call_and_print(arguments.data, "GET", kKeysPath, "", arguments.json, keys_text);
}

ExitCode send_key_action(const KeyArguments& arguments, const char* action) {
  const nlohmann::json request = {{"action", action}, {"name", arguments.name}};
  return call_and_print(arguments.data, "POST", kKeysPath, codec::dump_json(request),
                        arguments.json, [](const nlohmann::json& key) {
                          return fmt::format("key {}: generation {}, {} in all\n",
                                             key.value("name", ""), key.value("generation", ""),
                                             key.value("generations", uint64_t{0}));
                        });
}

ExitCode create_key(const KeyArguments& arguments) {
  return send_key_action(arguments, "create");
}
ExitCode rotate_key(const KeyArguments& arguments) {
  return send_key_action(arguments, "rotate");
}

void add_key_name(CLI::App& action, const SharedKeyArguments& arguments) {
  action.add_option("NAME", arguments->name, "Name of the key")->required();
  add_json_flag(action, arguments);
}

}  // namespace

void add_key_command(CLI::App& program, CommandAction& chosen) {
  CLI::App* command = program.add_subcommand("key", "List and renew the keys of encrypted objects");
  command->require_subcommand(1);
  command->footer(kKeyFooter);
  const auto arguments = std::make_shared<KeyArguments>();
  add_json_flag(*add_action(*command, "list", "The keys and their newest generations", arguments,
                            chosen, print_keys),
                arguments);
  add_key_name(*add_action(*command, "create", "Make a key that SSE-KMS can name", arguments,
                           chosen, create_key),
               arguments);
  add_key_name(*add_action(*command, "rotate", "Make a new generation, which encrypts from now on",
                           arguments, chosen, rotate_key),
               arguments);
}

}  // namespace strata::app
