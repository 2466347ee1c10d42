// strata health: report whether the server is ready, for health checks.
#include <CLI/CLI.hpp>
#include <memory>
#include <nlohmann/json.hpp>

#include "strata/base/control_client.h"
#include "strata/cli/client_command.h"

namespace strata::app {
namespace {

struct HealthArguments {
  std::string data;
};

// A container's health check waits for no more than this.
constexpr std::chrono::seconds kHealthTimeout{5};

ExitCode show_health(const HealthArguments& arguments) {
  const Result<nlohmann::json> response =
      call_server(arguments.data, "GET", "/v1/health", "", kHealthTimeout);
  if (!response.ok()) return report(response.error());
  const ExitCode printed =
      print_response(*response, Reader::kPerson, [](const nlohmann::json& health) {
        std::string text = health.value("state", "") + "\n";
        for (const char* list : {"drives_away", "volumes_failed"}) {
          for (const auto& line : health.value(list, nlohmann::json::array())) {
            text += line.get<std::string>() + "\n";
          }
        }
        return text;
      });
  if (printed != ExitCode::kOk) return printed;
  return response->value("ready", false) ? ExitCode::kOk : ExitCode::kFailed;
}

}  // namespace

void add_health_command(CLI::App& program, CommandAction& chosen) {
  CLI::App* command = program.add_subcommand(
      "health", "Exit with 0 if the running server is ready, for health checks");
  command->footer(
      "Says what /health/ready of the admin port says, without a port or another program.\n"
      "Examples:\n"
      "  strata health --data /srv/strata && echo ready");
  make_client_command(*command, std::make_shared<HealthArguments>(), chosen, show_health);
}

}  // namespace strata::app
