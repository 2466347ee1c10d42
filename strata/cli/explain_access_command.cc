// strata explain-access: show why policies allow or deny an action.
#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <memory>
#include <nlohmann/json.hpp>

#include "common/base/codec/json.h"
#include "strata/base/control_paths.h"
#include "strata/cli/client_command.h"

namespace strata::app {
namespace {

struct ExplainArguments {
  std::string data;
  std::string user;
  std::string action;
  std::string resource;
  std::string account = "-";
  std::vector<std::string> with;
  bool json = false;
};

constexpr const char* kExplainAccessFooter =
    "Shows every statement that was looked at, and the one that decided. Conditions see who asks, "
    "the\n"
    "time and the tags of the object; what only a request has (an address, a header) counts as "
    "absent\n"
    "unless --with states it.\n"
    "Examples:\n"
    "  strata explain-access alice s3:GetObject photos/2026/cat.jpg\n"
    "  strata explain-access role/backup s3:PutObject arn:aws:s3:::backups/db\n"
    "  strata explain-access anonymous s3:ListBucket photos\n"
    "  strata explain-access alice s3:GetObject photos/cat.jpg --with aws:SecureTransport=false";

std::string response_text(const nlohmann::json& response) {
  std::string out;
  for (const nlohmann::json& line : response.value("trace", nlohmann::json::array())) {
    out += fmt::format("  {}\n", line.get<std::string>());
  }
  return out + response.value("decision", "") + "\n";
}

ExitCode explain_access(const ExplainArguments& arguments) {
  nlohmann::json context = nlohmann::json::object();
  for (const std::string& pair : arguments.with) {
    const size_t equals = pair.find('=');  // there is one: see the option's check
    context[pair.substr(0, equals)].push_back(pair.substr(equals + 1));
  }
  const nlohmann::json request = {{"user", arguments.user},
                                  {"action", arguments.action},
                                  {"resource", arguments.resource},
                                  {"account", arguments.account},
                                  {"context", context}};
  return call_and_print(arguments.data, "POST", kExplainAccessPath, codec::dump_json(request),
                        arguments.json, response_text);
}

}  // namespace

void add_explain_access_command(CLI::App& program, CommandAction& chosen) {
  CLI::App* command =
      program.add_subcommand("explain-access", "Explain why a request is allowed or denied");
  command->footer(kExplainAccessFooter);
  const auto arguments = std::make_shared<ExplainArguments>();
  make_client_command(*command, arguments, chosen, explain_access);
  command->add_option("USER", arguments->user, "A user, role/NAME, root or anonymous")->required();
  command->add_option("ACTION", arguments->action, "As policies name it: s3:GetObject")->required();
  command->add_option("RESOURCE", arguments->resource, "bucket, bucket/key or an ARN")->required();
  command->add_option("--account", arguments->account,
                      "Account of the user; the server's own keys' otherwise");
  command
      ->add_option("--with", arguments->with,
                   "KEY=VALUE: what the request would tell to conditions; may come again")
      ->allow_extra_args(false)
      ->check([](const std::string& pair) {
        return pair.find('=') == std::string::npos ? "--with takes KEY=VALUE" : std::string();
      });
  add_json_flag(*command, arguments);
}

}  // namespace strata::app
