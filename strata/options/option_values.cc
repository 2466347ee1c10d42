// Parses and range-checks each option's value into ServeOptions.
#include "strata/options/option_values.h"

#include <algorithm>
#include <array>
#include <utility>

#include "common/base/strings.h"
#include "common/net/http/site.h"
#include "objstore/store/local/membership.h"
#include "strata/options/drive_paths.h"

namespace strata::app {

Error bad_value(std::string text) {
  return Error(Code::kInvalidArgument, std::move(text));
}

Result<uint32_t> number_between(const std::string& text, uint32_t low, uint32_t high) {
  const auto value = parse_u64(text);
  if (!value || *value < low || *value > high) {
    return bad_value(fmt::format("'{}' is not a number from {} to {}", text, low, high));
  }
  return static_cast<uint32_t>(*value);
}

Status apply_lifecycle_day(ServeOptions& into, Values values) {
  const Result<uint64_t> length = parse_duration_ms(values.front());
  constexpr uint64_t kDayMsMin = 100;
  constexpr uint64_t kDayMsMax = 86'400'000;
  if (!length.ok() || *length < kDayMsMin || *length > kDayMsMax) {
    return bad_value(fmt::format("'{}' is not a time from 100ms to 24h", values.front()));
  }
  into.lifecycle_day = std::chrono::milliseconds(*length);
  return {};
}

Status apply_testing(ServeOptions& into, Values values) {
  const std::string word = ascii_lower(values.front());
  into.testing = word == "on" || word == "true" || word == "1" || word == "yes";
  if (into.testing || word == "off" || word == "false" || word == "0" || word == "no") return {};
  return bad_value(fmt::format("'{}' is neither on nor off", values.front()));
}

Status apply_object_profiles(ServeOptions& into, Values values) {
  into.object_profiles.assign(values.begin(), values.end());
  return {};
}

Status apply_cloud_state_delay(ServeOptions& into, Values values) {
  const bool none = values.front() == "off";
  const Result<uint64_t> length =
      none ? Result<uint64_t>(uint64_t{0}) : parse_duration_ms(values.front());
  constexpr uint64_t kDelayMsMax = 3'600'000;
  if (!length.ok() || *length > kDelayMsMax) {
    return bad_value(fmt::format("'{}' is not a time from 0 to 1h", values.front()));
  }
  into.cloud_state_delay = std::chrono::milliseconds(*length);
  return {};
}

Status apply_console(ServeOptions& into, Values values) {
  const std::string& mode = values.front();
  if (mode != "on" && mode != "off" && mode != "insecure") {
    return bad_value(fmt::format("'{}' is none of on, off, insecure", mode));
  }
  into.console = mode == "on"    ? ConsoleUse::kOn
                 : mode == "off" ? ConsoleUse::kOff
                                 : ConsoleUse::kInsecure;
  return {};
}

Status apply_nbd_socket(ServeOptions& into, Values values) {
  into.nbd_socket = values.front();  // "off" is resolved once the data folder is known
  return {};
}

Status apply_store(ServeOptions& into, Values values) {
  constexpr std::string_view kScheme = "ceph:";
  const std::string& store = values.front();
  if (!store.starts_with(kScheme) || store.size() == kScheme.size() ||
      store.find_first_of("/ @") != std::string::npos) {
    return bad_value(fmt::format("'{}' is not ceph:POOL, with the name of a pool", store));
  }
  into.store_pool = store.substr(kScheme.size());
  return {};
}

Status apply_drives(ServeOptions& into, Values values) {
  for (const std::string& value : values) {
    TRY_ASSIGN(const std::vector<std::string> named, drives_named_by(value));
    into.drives.insert(into.drives.end(), named.begin(), named.end());
  }
  if (into.drives.size() > kDrivesMax) {
    return bad_value(fmt::format("more than {} drives", kDrivesMax));
  }
  for (size_t i = 0; i < into.drives.size(); ++i) {
    for (size_t j = 0; j < i; ++j) {
      if (into.drives[i] == into.drives[j]) {
        return bad_value(fmt::format("drive '{}' is named twice", into.drives[i]));
      }
    }
  }
  return {};
}

Status apply_accept_loss(ServeOptions& into, Values values) {
  if (values.size() > kDrivesMax) return bad_value(fmt::format("more than {} drives", kDrivesMax));
  for (const std::string& id : values) {
    const bool good = id.size() >= store::local::kIdPrefixMin && id.size() <= 32 &&
                      id.find_first_not_of("0123456789abcdef") == std::string::npos;
    if (!good) {
      return bad_value(
          fmt::format("'{}' is not the id of a drive, or the beginning of one: the message "
                      "that says which drives are missing has it",
                      id));
    }
  }
  into.accept_loss.assign(values.begin(), values.end());
  return {};
}

Status apply_replicas(ServeOptions& into, Values values) {
  TRY_ASSIGN(into.replicas, number_between(values.front(), 1, kDrivesMax));
  return {};
}

Status apply_event_backlog(ServeOptions& into, Values values) {
  TRY_ASSIGN(into.event_backlog, number_between(values.front(), 1, 1'000'000'000));
  return {};
}

Status apply_durability(ServeOptions& into, Values values) {
  if (values.front() != "strict" && values.front() != "relaxed") {
    return bad_value(fmt::format("'{}' is neither strict nor relaxed", values.front()));
  }
  into.relaxed = values.front() == "relaxed";
  return {};
}

Status apply_threads(ServeOptions& into, Values values) {
  TRY_ASSIGN(into.threads, number_between(values.front(), 1, kThreadsMax));
  return {};
}

Status apply_io(ServeOptions& into, Values values) {
  const auto choice = ring::parse_engine_choice(values.front());
  if (!choice)
    return bad_value(fmt::format("'{}' is none of auto, uring, threads", values.front()));
  into.io = *choice;
  return {};
}

Status apply_region(ServeOptions& into, Values values) {
  const std::string& region = values.front();
  const bool good = region.size() <= 64 && std::all_of(region.begin(), region.end(), [](char c) {
                      return is_lower(c) || is_digit(c) || c == '-';
                    });
  if (!good) return bad_value(fmt::format("'{}' is not a region name, as in us-east-1", region));
  into.region = region;
  into.any_region = false;
  return {};
}

Status apply_like(ServeOptions& into, Values values) {
  const std::optional<Like> like = parse_like(values.front());
  if (!like)
    return bad_value(fmt::format("'{}' is none of strata, aws, minio, localstack", values.front()));
  into.like = *like;
  return {};
}

Status apply_account(ServeOptions& into, Values values) {
  constexpr size_t kDigits = 12;
  const std::string& account = values.front();
  if (account.size() != kDigits || account.find_first_not_of("0123456789") != std::string::npos) {
    return bad_value(fmt::format("'{}' is not an account's number, which has 12 digits", account));
  }
  into.account = account;
  return {};
}

Status apply_sigv2(ServeOptions& into, Values values) {
  constexpr std::array<std::pair<std::string_view, SignatureV2>, 3> kModes = {
      {{"off", SignatureV2::kOff}, {"urls", SignatureV2::kUrls}, {"on", SignatureV2::kOn}}};
  for (const auto& [name, mode] : kModes) {
    if (values.front() != name) continue;
    into.sigv2 = mode;
    into.sigv2_given = true;
    return {};
  }
  return bad_value(fmt::format("'{}' is none of on, urls, off", values.front()));
}

Status apply_gcs(ServeOptions& into, Values values) {
  into.gcs_given = true;
  return apply_listener<&ServeOptions::gcs>(into, values);
}

Result<LocalClients> local_clients(const std::string& mode) {
  if (mode == "local") return LocalClients::kLocal;
  if (mode == "keys") return LocalClients::kKeys;
  return bad_value(fmt::format("'{}' is neither local nor keys", mode));
}

Status apply_gcs_clients(ServeOptions& into, Values values) {
  TRY_ASSIGN(into.gcs_clients, local_clients(values.front()));
  return {};
}

Status apply_azure(ServeOptions& into, Values values) {
  into.azure_given = true;
  return apply_listener<&ServeOptions::azure>(into, values);
}

Status apply_gce(ServeOptions& into, Values values) {
  into.gce_given = true;
  return apply_listener<&ServeOptions::gce>(into, values);
}

Status apply_azure_clients(ServeOptions& into, Values values) {
  TRY_ASSIGN(into.azure_clients, local_clients(values.front()));
  return {};
}

Status apply_cors(ServeOptions& into, Values values) {
  if (values.size() > kListItemsMax)
    return bad_value(fmt::format("more than {} origins", kListItemsMax));
  into.cors_given = true;
  into.cors_origins.clear();
  if (values.size() == 1 && values.front() == "off") return {};
  for (const std::string& origin : values) {
    const bool good = origin == "*" || origin.find("://") != std::string::npos;
    if (!good || std::count(origin.begin(), origin.end(), '*') > 1) {
      return bad_value(
          fmt::format("'{}' is not an origin, as in https://example.com or "
                      "http://localhost:*, nor '*' or 'off'",
                      origin));
    }
    into.cors_origins.push_back(origin);
  }
  return {};
}

Status apply_new_buckets(ServeOptions& into, Values values) {
  if (values.front() != "closed" && values.front() != "open") {
    return bad_value(fmt::format("'{}' is neither closed nor open", values.front()));
  }
  into.new_buckets_open = values.front() == "open";
  return {};
}

Status apply_s3_checks(ServeOptions& into, Values values) {
  into.s3_checks = values.front();
  if (into.s3_checks == "lenient" || into.s3_checks == "usual" || into.s3_checks == "strict")
    return {};
  return bad_value(fmt::format("'{}' is none of lenient, usual and strict", values.front()));
}

Status apply_list_buckets(ServeOptions& into, Values values) {
  if (values.front() != "all" && values.front() != "usable") {
    return bad_value(fmt::format("'{}' is neither all nor usable", values.front()));
  }
  into.list_usable_buckets = values.front() == "usable";
  return {};
}

Status apply_secret_file(ServeOptions& /*into*/, Values /*values*/) {
  return {};
}

Status apply_weak_credentials(ServeOptions& into, Values values) {
  if (values.front() != "loopback" && values.front() != "anywhere") {
    return bad_value(fmt::format("'{}' is neither loopback nor anywhere", values.front()));
  }
  into.weak_credentials_anywhere = values.front() == "anywhere";
  return {};
}

Status apply_nbd_tls(ServeOptions& into, Values values) {
  for (const nbd::TlsMode mode :
       {nbd::TlsMode::kOff, nbd::TlsMode::kOptional, nbd::TlsMode::kRequired}) {
    if (values.front() != nbd_tls_name(mode)) continue;
    into.nbd_tls = mode;
    into.nbd_tls_given = true;
    return {};
  }
  return bad_value(fmt::format("'{}' is none of off, optional, required", values.front()));
}

Status apply_log_level(ServeOptions& into, Values values) {
  constexpr std::array<std::pair<std::string_view, log::Level>, 5> kLevels = {{
      {"debug", log::Level::kDebug},
      {"info", log::Level::kInfo},
      {"warning", log::Level::kWarning},
      {"error", log::Level::kError},
      {"off", log::Level::kOff},
  }};
  for (const auto& [name, level] : kLevels) {
    if (values.front() == name) {
      into.log_level = level;
      return {};
    }
  }
  return bad_value(fmt::format("'{}' is none of debug, info, warning, error, off", values.front()));
}

Status apply_log_format(ServeOptions& into, Values values) {
  if (values.front() == "human") {
    into.log_format = log::Format::kHuman;
  } else if (values.front() == "json") {
    into.log_format = log::Format::kJson;
  } else {
    return bad_value(fmt::format("'{}' is neither human nor json", values.front()));
  }
  return {};
}

Status apply_memory(ServeOptions& into, Values values) {
  TRY_ASSIGN(into.memory_bytes, parse_size(values.front()));
  if (into.memory_bytes >= kMemoryBytesMin) return {};
  return bad_value(
      fmt::format("'{}' is too little: the server needs at least 96M", values.front()));
}

Status apply_index_cache(ServeOptions& into, Values values) {
  TRY_ASSIGN(const uint64_t bytes, parse_size(values.front()));
  if (bytes < kIndexCacheBytesMin || bytes > kIndexCacheBytesMax) {
    return bad_value(fmt::format("'{}' is not between 8M and 1T", values.front()));
  }
  into.index_cache_bytes = bytes;
  return {};
}

Status apply_domains(ServeOptions& into, Values values) {
  if (values.size() > kListItemsMax)
    return bad_value(fmt::format("more than {} names", kListItemsMax));
  into.domains.clear();
  for (const std::string& name : values) into.domains.push_back(ascii_lower(name));
  return {};
}

Status apply_public_urls(ServeOptions& into, Values values) {
  constexpr auto kListeners =
      std::to_array<std::string_view>({"s3", "website", "gcs", "azure", "gce", "admin"});
  for (const std::string& item : values) {
    const size_t equals = item.find('=');
    const bool named = equals < item.find(':');
    const std::string listener = named ? ascii_lower(item.substr(0, equals)) : "s3";
    if (std::ranges::find(kListeners, listener) == kListeners.end()) {
      return bad_value(
          fmt::format("'{}' is none of s3, website, gcs, azure, gce, admin", listener));
    }
    TRY_ASSIGN(std::string url, http::parse_public_url(item.substr(named ? equals + 1 : 0)));
    if (!into.public_urls.emplace(listener, std::move(url)).second) {
      return bad_value(fmt::format("the listener {} has two addresses", listener));
    }
  }
  return {};
}

Status apply_trusted_proxies(ServeOptions& into, Values values) {
  if (values.size() > kListItemsMax) {
    return bad_value(fmt::format("more than {} addresses", kListItemsMax));
  }
  for (const std::string& item : values) {
    const std::optional<Network> network = parse_network(item);
    if (!network) {
      return bad_value(fmt::format("'{}' is not an address, as in 127.0.0.1 or 10.0.0.0/8", item));
    }
    into.trusted_proxies.push_back(*network);
  }
  return {};
}

Status apply_buckets(ServeOptions& into, Values values) {
  if (values.size() > kListItemsMax)
    return bad_value(fmt::format("more than {} names", kListItemsMax));
  into.buckets.clear();
  into.public_buckets.clear();
  for (const std::string& item : values) {
    const size_t colon = item.find(':');
    const std::string name = item.substr(0, colon);
    into.buckets.push_back(name);
    if (colon == std::string::npos) continue;
    const std::string access = ascii_lower(item.substr(colon + 1));
    constexpr auto kLevels = std::to_array<std::pair<std::string_view, PublicAccess>>(
        {{"public", PublicAccess::kRead},
         {"public-write", PublicAccess::kWrite},
         {"public-upload", PublicAccess::kUpload}});
    const auto* const level =
        std::ranges::find(kLevels, access, &std::pair<std::string_view, PublicAccess>::first);
    if (level == kLevels.end()) {
      return bad_value(fmt::format(
          "'{}' is not NAME, NAME:public, NAME:public-write or NAME:public-upload", item));
    }
    into.public_buckets[name] = level->second;
  }
  return {};
}

Status apply_volume_cache(ServeOptions& into, Values values) {
  if (values.front() != "direct" && values.front() != "page") {
    return bad_value(fmt::format("'{}' is neither direct nor page", values.front()));
  }
  into.volumes_direct = values.front() == "direct";
  return {};
}

Status apply_root_user(ServeOptions& into, Values values) {
  const std::string& user = values.front();
  const bool good = user.size() <= 128 && user.find_first_of("/,=: \t") == std::string::npos;
  if (!good)
    return bad_value("an access key has 3 to 128 characters, none of them / , = : or a space");
  into.root_user = user;
  return {};
}

Status apply_root_password(ServeOptions& into, Values values) {
  if (values.front().size() > 128) return bad_value("a secret key has 8 to 128 characters");
  into.root_password = values.front();
  return {};
}

}  // namespace strata::app
