// The tables of Azurite's and fake-gcs-server's flags, and the effect of each.
#include "strata/serve/emulator_arguments.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <map>
#include <nlohmann/json.hpp>
#include <span>
#include <sstream>

#include "common/base/codec/json.h"
#include "common/base/user_input.h"
#include "strata/options/listener_table.h"
#include "strata/serve/gcs_seed.h"

namespace strata::app {
namespace {

struct Flag {
  std::string_view name;
  bool has_value = true;
  // kNone: the flag is translated. kHolds: it requests the existing behaviour. kLogged: what it
  // configures is missing, which is logged. kRefused: ignoring it would drop a protection or lose
  // events.
  enum class Otherwise : uint8_t { kNone, kHolds, kLogged, kRefused } otherwise = Otherwise::kNone;
  std::string_view letter = {};
};
using Otherwise = Flag::Otherwise;
using Flags = std::map<std::string, std::string, std::less<>>;

constexpr auto kAzuriteFlags = std::to_array<Flag>({
    {"blobHost"},
    {"blobPort"},
    {"location", true, Otherwise::kNone, "l"},
    {"silent", false, Otherwise::kNone, "s"},
    {"debug", true, Otherwise::kNone, "d"},
    {"cert"},
    {"key"},
    {"inMemoryPersistence", false},
    {"skipApiVersionCheck", false, Otherwise::kHolds},
    {"disableTelemetry", false, Otherwise::kHolds},
    {"disableProductStyleUrl", false, Otherwise::kLogged},
    {"loose", false, Otherwise::kLogged, "L"},
    {"oauth"},
    {"extentMemoryLimit", true, Otherwise::kLogged},
    {"blobKeepAliveTimeout", true, Otherwise::kLogged},
    {"queueHost", true, Otherwise::kLogged},
    {"queuePort", true, Otherwise::kLogged},
    {"queueKeepAliveTimeout", true, Otherwise::kLogged},
    {"tableHost", true, Otherwise::kLogged},
    {"tablePort", true, Otherwise::kLogged},
    {"tableKeepAliveTimeout", true, Otherwise::kLogged},
    {"pwd", true, Otherwise::kRefused},
    // Settings of the account, for which Azurite has no flags.
    {"azure-hns", false},
    {"azure-versioning", false},
});

constexpr auto kFakeGcsFlags = std::to_array<Flag>({
    {"scheme"},
    {"host"},
    {"port"},
    {"port-http"},
    {"backend"},
    {"filesystem-root"},
    {"data"},
    {"log-level"},
    {"cert-location"},
    {"private-key-location"},
    {"public-host", true, Otherwise::kLogged},
    {"external-url", true, Otherwise::kLogged},
    {"cors-headers", true, Otherwise::kHolds},
    {"location", true, Otherwise::kLogged},
    {"event.bucket", true, Otherwise::kLogged},
    {"event.list", true, Otherwise::kLogged},
    {"event.object-prefix", true, Otherwise::kLogged},
    {"event.pubsub-project-id", true, Otherwise::kLogged},
    {"event.pubsub-topic", true, Otherwise::kRefused},
});

Error bad_flag(std::string_view word, std::string_view why) {
  return Error(Code::kInvalidArgument, fmt::format("'{}' {}", word.substr(0, 80), why));
}

// One dash or two, and a value behind "=" or in the next word: both programs take all of these.
const Flag* find_flag(std::span<const Flag> known, std::string_view word) {
  if (!word.starts_with('-')) return nullptr;
  word.remove_prefix(word.starts_with("--") ? 2 : 1);
  word = word.substr(0, word.find('='));
  const auto found = std::ranges::find_if(known, [word](const Flag& flag) {
    return flag.name == word || (!word.empty() && flag.letter == word);
  });
  return found == known.end() ? nullptr : &*found;
}

Status read_flags(std::span<const Flag> known, const std::vector<std::string>& words, Flags& into) {
  for (size_t at = 0; at < words.size(); ++at) {
    const std::string& word = words[at];
    const Flag* const flag = find_flag(known, word);
    if (flag == nullptr) {
      return bad_flag(word,
                      "is not a flag of this emulator; Strata's own options are variables here");
    }
    std::string value = "true";
    if (const size_t equals = word.find('='); equals != std::string::npos) {
      value = word.substr(equals + 1);
    } else if (flag->has_value) {
      ++at;
      if (at == words.size() || find_flag(known, words[at]) != nullptr) {
        return bad_flag(word, "needs a value");
      }
      value = words[at];
    }
    if (!flag->has_value && !parse_switch(value).has_value()) {
      return bad_flag(word, "is a switch: it is true or false");
    }
    if (flag->has_value || parse_switch(value) != false) into[std::string(flag->name)] = value;
  }
  return {};
}

// Gives the flags their effect on one command.
class Translation {
 public:
  Translation(Flags flags, const GetVariable& variable)
      : flags_(std::move(flags)), variable_(variable) {}

  // Only that API is served, unless the user asks for more.
  Status begin(std::span<const Flag> known, std::string_view served) {
    for (const ListenerSpec& listener : kListeners) {
      if (listener.name != served) command.arguments.defaults[listener.name] = "off";
    }
    for (const Flag& flag : known) {
      if (!has(flag.name)) continue;
      if (flag.otherwise == Otherwise::kRefused) {
        return bad_flag(flag.name, "is not available in Strata: see docs/guides/coming-from.md");
      }
      if (flag.otherwise == Otherwise::kLogged)
        command.arguments.without_effect.emplace_back(flag.name);
    }
    return {};
  }
  [[nodiscard]] bool has(std::string_view flag) const { return flags_.contains(flag); }
  [[nodiscard]] std::string value(std::string_view flag, const std::string& otherwise = {}) const {
    const auto found = flags_.find(flag);
    return found == flags_.end() ? otherwise : found->second;
  }
  void set(std::string_view key, std::string text) {
    command.arguments.values.at(find_option_by_key(key).value()) = {std::move(text)};
  }
  void pass(std::string_view flag, std::string_view key) {
    if (has(flag)) set(key, value(flag));
  }
  void warn_if(bool applies, std::string_view flag, std::string note) {
    if (!applies || !has(flag)) return;
    command.arguments.warnings.push_back({std::string(flag), std::move(note)});
  }
  // The listen address. Defaults come from `own_variable`, which the container images set.
  [[nodiscard]] std::string address(const char* own_variable, std::string_view host_flag,
                                    std::string_view port_flag, uint16_t usual_port) const {
    const char* const text = variable_(own_variable);
    const Result<HostPort> own = parse_host_port(text == nullptr ? "" : text);
    std::string host = value(host_flag, own.ok() ? own->host : "127.0.0.1");
    if (host.find(':') != std::string::npos && !host.starts_with('[')) host = "[" + host + "]";
    return host + ":" + value(port_flag, std::to_string(usual_port));
  }

  EmulatorCommand command;

 private:
  const Flags flags_;
  const GetVariable& variable_;
};

// "account:key;account:key:second key" as users who may do everything.
Result<nlohmann::json> azurite_users(const std::string& accounts, ServeArguments& into) {
  nlohmann::json users = nlohmann::json::array();
  std::istringstream entries(accounts);
  for (std::string entry; std::getline(entries, entry, ';');) {
    if (trim_lines(entry).empty()) continue;
    std::istringstream parts{std::string(trim_lines(entry))};
    std::string name;
    std::string key;
    if (!std::getline(parts, name, ':') || !std::getline(parts, key, ':') || key.empty()) {
      return Error(Code::kInvalidArgument, "AZURITE_ACCOUNTS is ACCOUNT:KEY;ACCOUNT:KEY");
    }
    if (std::string second; std::getline(parts, second)) {
      into.without_effect.push_back("the second key of " + name);
    }
    users.push_back({{"name", name},
                     {"access_key", name},
                     {"secret_key", key},
                     {"policies", nlohmann::json::array({"AdministratorAccess"})}});
  }
  return users;
}

void warn_about_fake_gcs_flags(Translation& to, std::string_view scheme) {
  to.warn_if(scheme == "https" || (scheme == "http" && to.has("port")), "port-http",
             "a second port needs -scheme both");
  to.warn_if(scheme == "http", "cert-location", "it has no effect with -scheme http");
  to.warn_if(to.command.in_memory, "filesystem-root", "nothing is kept there with -backend memory");
  std::error_code unknown;
  to.warn_if(!to.value("data").empty() && !std::filesystem::is_directory(to.value("data"), unknown),
             "data", to.value("data") + " is not a folder, so no buckets are loaded");
}

// FAKE_GCS_PORT_HTTP stands for -port-http.
Flags fake_gcs_variables(const GetVariable& variable) {
  Flags flags;
  for (const Flag& flag : kFakeGcsFlags) {
    std::string name = "FAKE_GCS_";
    for (const char c : flag.name)
      name += c == '-' || c == '.' ? '_' : static_cast<char>(c - 'a' + 'A');
    const char* const value = variable(name.c_str());
    if (value != nullptr && *value != '\0') flags[std::string(flag.name)] = trim_lines(value);
  }
  return flags;
}

}  // namespace

Result<EmulatorCommand> translate_azurite(const std::vector<std::string>& words,
                                          const GetVariable& variable) {
  Flags flags;
  TRY(read_flags(kAzuriteFlags, words, flags));
  Translation to(std::move(flags), variable);
  TRY(to.begin(kAzuriteFlags, "azure"));
  to.set("azure", to.address("STRATA_AZURE", "blobHost", "blobPort", 10000));
  // Use a subfolder, since Azurite may have left its own files there.
  if (to.has("location")) to.set("data", io::join_path(to.value("location"), "strata-data"));
  to.pass("cert", "tls_cert");
  to.pass("key", "tls_key");
  to.pass("azure-hns", "azure_hns");
  to.pass("azure-versioning", "azure_versioning");
  const bool basic = ascii_lower(to.value("oauth")) == "basic";
  if (basic) to.set("oauth", "basic");
  to.warn_if(!basic, "oauth", "it has no effect: the only level is basic");
  if (to.has("silent")) to.set("log_level", "warning");
  if (to.has("debug")) to.set("log_level", "debug");
  to.command.in_memory = to.has("inMemoryPersistence");
  to.warn_if(to.command.in_memory, "location", "nothing is kept there with --inMemoryPersistence");
  ServeArguments& arguments = to.command.arguments;
  arguments.emulator.program = EmulatorProgram::kAzurite;
  const auto queue = parse_host_port(to.address("STRATA_AZURE", "queueHost", "queuePort", 10001));
  const auto table = parse_host_port(to.address("STRATA_AZURE", "tableHost", "tablePort", 10002));
  to.warn_if(!queue.ok(), "queuePort", "it is not a port, so none is opened");
  to.warn_if(!table.ok(), "tablePort", "it is not a port, so none is opened");
  if (queue.ok()) arguments.emulator.azure_queue = *queue;
  if (table.ok()) arguments.emulator.azure_table = *table;
  // Azurite has no block on public containers.
  arguments.defaults["new_buckets"] = "open";
  if (const char* const accounts = variable("AZURITE_ACCOUNTS");
      accounts != nullptr && *accounts != '\0') {
    TRY_ASSIGN(const nlohmann::json users, azurite_users(accounts, arguments));
    arguments.init = codec::dump_json({{"users", users}});
    arguments.defaults["azure_clients"] = "keys";
  }
  return std::move(to.command);
}

Result<EmulatorCommand> translate_azurite_blob(const std::vector<std::string>& words,
                                               const GetVariable& variable) {
  TRY_ASSIGN(EmulatorCommand command, translate_azurite(words, variable));
  command.arguments.emulator = {.program = EmulatorProgram::kAzuriteBlob};
  return command;
}

Result<EmulatorCommand> translate_fake_gcs(const std::vector<std::string>& words,
                                           const GetVariable& variable) {
  Flags flags = fake_gcs_variables(variable);
  TRY(read_flags(kFakeGcsFlags, words, flags));
  Translation to(std::move(flags), variable);
  TRY(to.begin(kFakeGcsFlags, "gcs"));
  ServeArguments& arguments = to.command.arguments;
  arguments.emulator = {.program = EmulatorProgram::kFakeGcs, .gcs_seed = to.value("data")};
  const std::string scheme = ascii_lower(to.value("scheme", "https"));
  if (scheme != "http" && scheme != "https" && scheme != "both") {
    return bad_flag(scheme, "is none of the schemes http, https, both");
  }
  const bool by_plain_port = scheme == "http" && to.has("port-http") && !to.has("port");
  to.set("gcs", to.address("STRATA_GCS", "host", by_plain_port ? "port-http" : "port", 4443));
  if (scheme == "both") {
    TRY_ASSIGN(arguments.gcs_plain,
               parse_host_port(to.address("STRATA_GCS", "host", "port-http", 8000)));
  }
  if (scheme != "http") {
    arguments.self_signed = true;
    to.pass("cert-location", "tls_cert");
    to.pass("private-key-location", "tls_key");
  }
  const std::string backend = ascii_lower(to.value("backend", "filesystem"));
  if (backend != "memory" && backend != "filesystem") {
    return bad_flag(backend, "is neither of the backends memory and filesystem");
  }
  to.command.in_memory = backend == "memory";
  to.pass("filesystem-root", "data");
  warn_about_fake_gcs_flags(to, scheme);
  const std::string level = ascii_lower(to.value("log-level"));
  if (level == "trace") {
    to.set("log_level", "debug");
  } else if (!level.empty()) {
    to.set("log_level", level == "fatal" || level == "panic" ? "error" : level);
  }
  arguments.defaults["new_buckets"] = "open";
  if (to.has("data")) {
    arguments.init = seed_document(to.value("data"));
    // The images' own data folder is the usual location of the seed, which must not be written to.
    const char* const own = variable("STRATA_DATA");
    if (!to.has("filesystem-root") && own != nullptr && to.value("data") == own)
      to.command.in_memory = true;
  }
  return std::move(to.command);
}

void trust_emulator_clients(ServeOptions& options, const Credentials& credentials, bool linked) {
  const EmulatorOptions& emulator = options.emulator;
  if (emulator.program == EmulatorProgram::kNone) return;
  const bool is_gcs = emulator.program == EmulatorProgram::kFakeGcs;
  LocalClients& clients = is_gcs ? options.gcs_clients : options.azure_clients;
  // A suite for several clouds exports AWS's keys for its S3 clients, not for this server.
  if (linked && clients == LocalClients::kAuto && credentials.source == "AWS_*" && !options.s3 &&
      options.only_loopback()) {
    clients = LocalClients::kLocal;
  }
  // For /_internal/delete_all. It also erases locked objects, so data that may be real is exempt.
  const bool for_tests = linked || options.temporary;
  if (is_gcs && for_tests && !emulator.testing_given && credentials.trusts(clients)) {
    options.testing = true;
  }
}

bool is_fake_gcs_flag(std::string_view word) {
  return !word.starts_with("--") && find_flag(kFakeGcsFlags, word) != nullptr;
}

}  // namespace strata::app
