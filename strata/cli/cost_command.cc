// strata cost: estimate what the server's usage would cost in a cloud.
#include <nlohmann/json.hpp>

#include "common/gateway/cost/bill.h"
#include "strata/base/control_client.h"
#include "strata/base/terminal.h"
#include "strata/cli/client_command.h"

namespace strata::app {
namespace {

struct CostArguments {
  std::string data;
  std::string action;
  bool json = false;
};

ExitCode run_cost(const CostArguments& arguments) {
  const bool marks = !arguments.action.empty();
  const Result<nlohmann::json> response =
      call_server(arguments.data, marks ? "POST" : "GET",
                  std::string(cost::kCostPath) + (marks ? "/mark" : ""), "", std::chrono::hours(1));
  if (!response.ok()) return report(response.error());
  if (arguments.json) {
    print_exact(response->dump(2) + "\n");
    return ExitCode::kOk;
  }
  return print_response(*response, Reader::kPerson, [&](const nlohmann::json& bill) {
    return marks ? "traffic is counted from now\n" : cost::bill_text(bill);
  });
}

}  // namespace

void add_cost_command(CLI::App& program, CommandAction& chosen) {
  CLI::App* command = program.add_subcommand("cost", "What it would cost at AWS, Google and Azure");
  command->footer(
      "Traffic since the mark or the start, and a month of what is stored now.\n"
      "See docs/reference/cost.md.\n"
      "Example:\n  strata cost mark && ./my-job && strata cost");
  const auto arguments = std::make_shared<CostArguments>();
  command->add_option("ACTION", arguments->action, "'mark' counts the traffic anew from now")
      ->check(one_of({"mark"}));
  add_json_flag(*command, arguments);
  make_client_command(*command, arguments, chosen, run_cost);
}

}  // namespace strata::app
