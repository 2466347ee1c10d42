// The combinations of options that deserve a warning.
#include "strata/options/option_warnings.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "common/base/strings.h"
#include "strata/options/listener_table.h"

namespace strata::app {
namespace {

class WarningList {
 public:
  explicit WarningList(const OptionValues& values) : values_(values) {}

  // Warns about each of the options that was given. keys: TOML keys, separated by spaces.
  void add_if(bool applies, std::string_view keys, std::string_view note) {
    for (const std::string_view key : split(keys, ' ')) {
      if (!applies || values_.given(key).empty() || values_.is_foreign(key)) continue;
      found.push_back({values_.origin(find_option_by_key(key).value()), std::string(note)});
    }
  }

  std::vector<OptionWarning> found;

 private:
  const OptionValues& values_;
};

void warn_about_closed_ports(const ServeOptions& options, WarningList& list) {
  list.add_if(!options.gcs && !options.gce, "gcs_clients google_accounts",
              "it has no effect while --gcs and --gce are off");
  list.add_if(!options.azure, "azure_hns azure_versioning azure_clients azure_token_key oauth",
              "it has no effect while --azure is off");
  list.add_if(!options.admin && options.console != ConsoleUse::kOff, "console",
              "it has no effect while --admin is off");
  list.add_if(!options.s3, "sigv2", "it has no effect while --s3 is off");
  for (const ListenerSpec& listener : kListeners) {
    list.add_if(!(options.*listener.address) && options.public_urls.contains(listener.name),
                "public_url", fmt::format("it names {0}, but --{0} is off", listener.name));
  }
}

void warn_about_limits(const ServeOptions& options, WarningList& list) {
  constexpr std::string_view kAllMemory =
      "it is as much as --memory, which bounds the whole server";
  list.add_if(options.index_cache_bytes >= options.memory_bytes, "index_cache", kAllMemory);
  list.add_if(options.nbd_memory_bytes >= options.memory_bytes, "nbd_memory", kAllMemory);
  list.add_if(options.nbd_export_memory_bytes > options.nbd_memory_bytes, "nbd_export_memory",
              "it has no effect above --nbd-memory");
  list.add_if(options.nbd_export_connections > options.nbd_connections, "nbd_export_connections",
              "it has no effect above --nbd-connections");
}

void warn_about_profiles(const ServeOptions& options, WarningList& list) {
  std::map<std::string_view, std::string_view> chosen;
  for (const std::string_view choice : options.object_profiles) {
    const size_t equals = choice.find('=');
    const std::string_view bucket =
        equals == std::string_view::npos ? "" : choice.substr(0, equals);
    const auto [earlier, is_new] = chosen.emplace(bucket, choice);
    list.add_if(!is_new && earlier->second != choice, "object_profile",
                fmt::format("'{}' replaces '{}'; BUCKET=NAME gives one bucket its own profile",
                            choice, earlier->second));
    earlier->second = choice;
  }
}

}  // namespace

std::vector<OptionWarning> find_option_warnings(const OptionValues& values,
                                                const ServeOptions& options) {
  WarningList list(values);
  warn_about_closed_ports(options, list);
  warn_about_limits(options, list);
  warn_about_profiles(options, list);
  list.add_if(options.nbd_tls == nbd::TlsMode::kOff, "nbd_tls_psk nbd_tls_client_ca",
              "with --nbd-tls off, NBD clients over TCP connect without it");
  list.add_if(options.azure_oauth_basic && options.weak_credentials_anywhere, "oauth",
              "with --weak-credentials anywhere, whoever reaches Azure's port needs no key");
  list.add_if(options.temporary, "accept_loss", "it has no effect with --temporary");
  for (const char* key : {"scrub_period", "multipart_expiry"}) {
    const std::vector<std::string>& given = values.given(key);
    list.add_if(!given.empty() && given.front().ends_with('M'), key,
                "M is read as minutes; write 30d for a month");
  }
  return std::move(list.found);
}

}  // namespace strata::app
