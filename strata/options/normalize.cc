// The accepted spellings of values, and suggestions for unknown variables.
#include "strata/options/normalize.h"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <utility>

#include "common/base/strings.h"
#include "common/base/user_input.h"
#include "common/net/http/site.h"
#include "strata/options/listener_table.h"

namespace strata::app {
namespace {

constexpr std::string_view kOwnPrefix = "STRATA_";
// Variables that are read or set but are not options, without the prefix.
constexpr auto kOtherVariables = std::to_array<std::string_view>(
    {"BINARY", "CONFIG", "SERVER_FILE", "COMPARE_DIR", "COMPARE_PYTHON", "CONTROL_URL", "NBD_URL"});
// Likely mistakes that edit distance would not find.
constexpr auto kGuessedVariables = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"PORT", "S3"},
    {"HOST", "S3"},
    {"ADDRESS", "S3"},
    {"ENDPOINT", "S3"},
    {"USER", "ROOT_USER"},
    {"ACCESS_KEY", "ROOT_USER"},
    {"ACCESS_KEY_ID", "ROOT_USER"},
    {"PASSWORD", "ROOT_PASSWORD"},
    {"SECRET_KEY", "ROOT_PASSWORD"},
    {"SECRET_ACCESS_KEY", "ROOT_PASSWORD"},
    {"DEFAULT_BUCKETS", "BUCKETS"},
});

std::string without_carriage_return(std::string value) {
  if (value.ends_with('\r')) value.pop_back();
  return value;
}

std::string usual_address(const OptionSpec& option, std::string_view address) {
  const bool on = address != "1" && parse_switch(address) == true;
  for (const ListenerSpec& listener : kListeners) {
    if (!on || listener.name != option.name || listener.usual_port == 0) continue;
    return "127.0.0.1:" + std::to_string(listener.usual_port);
  }
  if (parse_u64(address)) return "127.0.0.1:" + std::string(address);
  if (ascii_lower(address).starts_with("http://")) {
    address.remove_prefix(address.find("//") + 2);
    if (address.ends_with('/')) address.remove_suffix(1);
  }
  return ascii_lower(address);
}

// "s3.test" of "http://*.s3.test:9000/".
std::string usual_domain(std::string_view name) {
  if (const size_t scheme = name.find("://"); scheme != std::string_view::npos) {
    name.remove_prefix(scheme + 3);
  }
  if (name.ends_with('/')) name.remove_suffix(1);
  if (name.starts_with("*.")) name.remove_prefix(1);
  if (name.starts_with('.')) name.remove_prefix(1);
  return std::string(http::without_port(name));
}

// As browsers send it: in lower case, and without a slash at its end.
std::string usual_origin(std::string_view origin) {
  if (origin.ends_with('/') && !origin.ends_with("://")) origin.remove_suffix(1);
  return ascii_lower(origin);
}

std::string usual_word(const OptionSpec& option, std::string_view typed) {
  std::string word = ascii_lower(typed);
  if (word == "warn") return "warning";
  if (word == "text" && option.name == "log-format") return "human";
  if (parse_switch(word) != true) return word;
  if (option.name == "nbd-tls") return "required";
  return is_one_of(option.name, {"console", "sigv2"}) ? "on" : word;
}

// NAME_SERVICE_HOST, NAME_PORT=tcp://..., NAME_PORT_9000_TCP_ADDR and their like.
bool describes_a_service(std::string_view name, std::string_view value) {
  if (value.starts_with("tcp://") || value.starts_with("udp://")) return true;
  return std::ranges::any_of(
      std::to_array({"_SERVICE_HOST", "_SERVICE_PORT", "_TCP_", "_UDP_"}),
      [name](const char* part) { return name.find(part) != std::string_view::npos; });
}

std::optional<std::string> variable_meant(const std::string& name,
                                          const std::vector<std::string>& known) {
  for (const auto& [guess, meant] : kGuessedVariables) {
    if (name == guess) return std::string(meant);
  }
  if (std::optional<std::string> close = nearest_name(name, known)) return close;
  // DATA_DIR, S3_ADDRESS
  std::string shorter = name.substr(0, name.rfind('_'));
  if (std::ranges::find(known, shorter) != known.end()) return shorter;
  return std::nullopt;
}

}  // namespace

std::string normalize_path(const std::string& value) {
  if (::access(value.c_str(), F_OK) == 0) return value;
  return expand_home(without_carriage_return(value));
}

std::string normalize_value(const OptionSpec& option, const std::string& value) {
  const std::string_view kind = option.value_name;
  if (!option.on_command_line) return without_carriage_return(value);
  const std::string_view typed = trim_lines(value);
  const bool may_be_off = is_one_of(kind, {"HOST:PORT", "TIME", "ORIGIN", "LEVEL"}) ||
                          is_one_of(option.name, {"console", "sigv2", "nbd-tls", "nbd-socket"});
  if (may_be_off && parse_switch(typed) == false) return "off";
  if (option.name == "nbd-socket" && typed != "1" && parse_switch(typed) == true) return "on";
  if (option.name == "domain") return usual_domain(typed);
  if (option.name == "cors") return usual_origin(typed);
  if (is_one_of(kind, {"DIR", "FILE", "PATH"})) return normalize_path(value);
  if (kind == "HOST:PORT") return usual_address(option, typed);
  if (is_one_of(kind, {"MODE", "ENGINE", "SERVER", "WHERE", "LEVEL", "FORMAT"})) {
    return usual_word(option, typed);
  }
  return is_one_of(option.name, {"region", "accept-loss"}) ? ascii_lower(typed)
                                                           : std::string(typed);
}

std::vector<UnknownVariable> unknown_variables(const char* const* environment) {
  std::vector<std::string> known(kOtherVariables.begin(), kOtherVariables.end());
  for (const OptionSpec& option : option_table()) {
    known.push_back(option.variable().substr(kOwnPrefix.size()));
  }
  std::vector<UnknownVariable> unknown;
  for (; *environment != nullptr; ++environment) {
    const std::string_view entry = *environment;
    const size_t equals = entry.find('=');
    if (!entry.starts_with(kOwnPrefix) || equals == std::string_view::npos) continue;
    const std::string_view name = entry.substr(0, equals);
    const std::string own(name.substr(kOwnPrefix.size()));
    if (equals + 1 == entry.size() || std::ranges::find(known, own) != known.end() ||
        describes_a_service(name, entry.substr(equals + 1))) {
      continue;
    }
    const std::optional<std::string> meant = variable_meant(own, known);
    unknown.push_back({std::string(name), meant ? std::string(kOwnPrefix) + *meant : ""});
  }
  return unknown;
}

}  // namespace strata::app
