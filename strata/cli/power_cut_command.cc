// strata volume power-cut: volumes lose what was not flushed.
#include <fmt/format.h>
#include <poll.h>

#include <nlohmann/json.hpp>

#include "blockdev/export/host/cut_off.h"
#include "blockdev/export/registry/power_cut_json.h"
#include "blockdev/volume/catalog.h"
#include "common/base/codec/json.h"
#include "common/runtime/io/posix_file_system.h"
#include "strata/base/terminal.h"
#include "strata/cli/client_command.h"
#include "strata/cli/volume_command.h"

namespace strata::app {
namespace {

struct PowerCutArguments {
  std::string data;
  std::vector<std::string> names;
  nlohmann::json request = nlohmann::json::object();  // the options that were given
  bool wait = false;
  bool cancel = false;
  bool json = false;
};

Result<nlohmann::json> request_power_cut(const PowerCutArguments& given) {
  const std::string target = volume_target(given.names.front()) + "/power-cut";
  nlohmann::json request = given.request;
  const bool cuts = !given.cancel && !(given.wait && request.empty());
  request["with"] = std::vector(given.names.begin() + 1, given.names.end());
  auto cut = call_server(given.data, cuts ? "POST" : (given.cancel ? "DELETE" : "GET"), target,
                         cuts ? codec::dump_json(request) : "", std::chrono::hours(1));
  while (given.wait && cut.ok() && cut->value("state", "") == "armed") {
    poll(nullptr, 0, 50);
    cut = call_server(given.data, "GET", target, "");
  }
  return cut;
}

ExitCode cut_power(const PowerCutArguments& given) {
  for (const std::string& name : given.names) {
    if (const Status good = volume::check_volume_name(name); !good.ok())
      return report_usage(good.error());
  }
  const Result<nlohmann::json> cut = request_power_cut(given);
  if (!cut.ok()) return report(cut.error());
  bool whole = given.cancel || cut->value("state", "") != "cancelled";
  std::string text = exports::power_cut_text(*cut);
  io::PosixFileSystem files;
  for (const nlohmann::json& one : cut->value("volumes", nlohmann::json::array())) {
    whole = whole && !one.contains("problem");
    // The server has tried that too, but may not be root.
    for (const std::string& point :
         host::cut_off_attachment(files, given.data, one.value("name", ""),
                                  one.value("attachments", std::vector<std::string>()))) {
      text += fmt::format("{} still shows cached data until it is unmounted\n", point);
    }
  }
  const ExitCode printed = print_response(
      *cut, given.json ? Reader::kProgram : Reader::kPerson, [&](const nlohmann::json& value) {
        return given.json ? codec::dump_json(value, 2) + "\n" : text;
      });
  return whole ? printed : ExitCode::kFailed;
}

}  // namespace

void add_power_cut_action(CLI::App& command, CommandAction& chosen) {
  const auto given = std::make_shared<PowerCutArguments>();
  CLI::App* cut =
      add_action(command, "power-cut", "Lose what was not flushed, and cut off the clients", given,
                 chosen, cut_power);
  cut->footer("The volumes need the layer volatile-cache, and lose their power at one instant.");
  cut->add_option("NAME", given->names, "Names of the volumes")->required();
  CLI::Option* cancel = cut->add_flag("--cancel", given->cancel, "Cancel the cut that is armed");
  cut->add_option_function<std::string>(
         "--keep", [given](const std::string& keep) { given->request["keep"] = keep; },
         "Which unflushed writes survive; default: none")
      ->transform(one_of({"none", "all", "random"}))
      ->excludes(cancel);
  const auto number = [&](const char* option, const char* member, const char* help) {
    const auto take = [given, member](const uint64_t& value) { given->request[member] = value; };
    return cut->add_option_function<uint64_t>(option, take, help)->excludes(cancel);
  };
  number("--seed", "seed", "Of --keep random; default: a new one, which is printed")
      ->check(CLI::NonNegativeNumber);
  number("--sector-size", "sector_bytes", "Where writes tear; default: 4096")
      ->check(CLI::IsMember({512, 4096}));
  number("--at-write", "at_write", "Not now, but during the Nth write from now")
      ->check(CLI::PositiveNumber);
  number("--at-flush", "at_flush", "Not now, but before the Nth flush from now")
      ->check(CLI::PositiveNumber);
  cut->add_flag("--wait", given->wait,
                "Wait for the armed cut and print its report; alone, it cuts nothing")
      ->excludes(cancel);
  add_json_flag(*cut, given);
}

}  // namespace strata::app
