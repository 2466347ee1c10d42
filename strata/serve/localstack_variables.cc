// Translates GATEWAY_LISTEN, LOCALSTACK_HOST and their predecessors.
#include "strata/serve/localstack_variables.h"

#include "common/base/strings.h"
#include "common/base/user_input.h"

namespace strata::app {
namespace {

constexpr size_t kHostNameMax = 250;

// The variables may be meant for another program, so a bad value does not stop the start.
std::optional<HostPort> gateway_address() {
  const std::vector<std::string> listed = split_list(localstack_variable("GATEWAY_LISTEN"));
  std::string text = listed.empty() ? ":" + localstack_variable("EDGE_PORT") : listed.front();
  if (text == ":") return std::nullopt;
  if (text.find(':') == std::string::npos || text.ends_with(']')) text += ":4566";
  const Result<HostPort> address = parse_host_port(text);
  if (!address.ok()) {
    log::warning("localstack.address", {{"unused", text}, {"why", address.error().message}});
    return std::nullopt;
  }
  if (listed.size() > 1) {
    log::warning("localstack.address", {{"note", "only GATEWAY_LISTEN's first address is served"}});
  }
  return *address;
}

void add_host_names(ServeOptions& options) {
  options.emulator.host_names = {"localhost.localstack.cloud"};
  for (const char* variable : {"LOCALSTACK_HOST", "HOSTNAME_EXTERNAL"}) {
    const std::string value = localstack_variable(variable);
    const std::string name = ascii_lower(value.substr(0, value.rfind(':')));
    if (name.empty() || name.size() > kHostNameMax || !is_alphanumeric_or(name, ".-_")) continue;
    options.emulator.host_names.push_back(name);
    options.domains.insert(options.domains.begin(), "s3." + name);
  }
}

}  // namespace

std::string localstack_variable(const std::string& name) {
  std::string value = environment_variable(("LOCALSTACK_" + name).c_str());
  if (value.empty()) value = environment_variable(name.c_str());
  return std::string(trim_lines(value).substr(0, kOptionBytesMax));
}

Status apply_localstack_variables(OptionValues& values, ServeOptions& options) {
  if (std::optional<HostPort> address = gateway_address()) {
    // These variables alone do not open the server to other machines.
    if (!address->is_loopback() && !options.weak_credentials_anywhere) address->host = "127.0.0.1";
    values.set_foreign(find_option_by_key("s3").value(), "GATEWAY_LISTEN", {address->to_string()});
    EmulatorOptions emulator = std::move(options.emulator);
    TRY_ASSIGN(options, values.resolve());  // other defaults derive from the address
    options.emulator = std::move(emulator);
  }
  add_host_names(options);
  return {};
}

}  // namespace strata::app
