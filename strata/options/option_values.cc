// Parses and range-checks each option's value into ServeOptions.
#include "strata/options/option_values.h"

#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

#include "common/base/strings.h"
#include "common/base/user_input.h"
#include "common/net/http/site.h"
#include "objstore/store/local/membership.h"
#include "strata/options/drive_paths.h"
#include "strata/options/listener_table.h"

namespace strata::app {

namespace {

Error none_of_these(std::string_view word, const std::vector<std::string_view>& words) {
  return bad_value(words.size() == 2
                       ? fmt::format("'{}' is neither {} nor {}", word, words[0], words[1])
                       : fmt::format("'{}' is none of {}", word, fmt::join(words, ", ")));
}

// Sets `into` to the meaning of the word that was given.
template <typename T>
Status choose(T& into, Values values,
              std::initializer_list<std::pair<std::string_view, T>> choices) {
  std::vector<std::string_view> words;
  for (const auto& [word, meaning] : choices) {
    words.push_back(word);
    if (word != values.front()) continue;
    into = meaning;
    return {};
  }
  return none_of_these(values.front(), words);
}

Status choose_clients(LocalClients& into, Values values) {
  return choose(into, values, {{"local", LocalClients::kLocal}, {"keys", LocalClients::kKeys}});
}

}  // namespace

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

Status read_switch(bool& into, Values values) {
  const std::optional<bool> on = parse_switch(values.front());
  if (!on) return bad_value(fmt::format("'{}' is neither on nor off", values.front()));
  into = *on;
  return {};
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
  using enum ConsoleUse;
  return choose(into.console, values, {{"on", kOn}, {"off", kOff}, {"insecure", kInsecure}});
}

Status apply_store(ServeOptions& into, Values values) {
  const std::string& store = values.front();
  if (!store.starts_with(kCephPrefix) || store.size() == kCephPrefix.size() ||
      store.find_first_of("/ @") != std::string::npos) {
    return bad_value(fmt::format("'{}' is not ceph:POOL, with the name of a pool", store));
  }
  into.store_pool = store.substr(kCephPrefix.size());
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

Status apply_durability(ServeOptions& into, Values values) {
  return choose(into.relaxed, values, {{"strict", false}, {"relaxed", true}});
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
  if (is_one_of(region, {"any", "*", "off", "none"})) return {};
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
    return bad_value(
        fmt::format("'{}' is none of strata, aws, minio, localstack, moto", values.front()));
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
  using enum SignatureV2;
  into.sigv2_given = true;
  return choose(into.sigv2, values, {{"on", kOn}, {"urls", kUrls}, {"off", kOff}});
}

Status apply_gcs_clients(ServeOptions& into, Values values) {
  return choose_clients(into.gcs_clients, values);
}

Status apply_azure_clients(ServeOptions& into, Values values) {
  return choose_clients(into.azure_clients, values);
}

Status apply_oauth(ServeOptions& into, Values values) {
  return choose(into.azure_oauth_basic, values, {{"basic", true}, {"off", false}});
}

Status apply_cors(ServeOptions& into, Values values) {
  if (values.size() > kListItemsMax)
    return bad_value(fmt::format("more than {} origins", kListItemsMax));
  into.cors_given = true;
  into.cors_origins.clear();
  if (values.size() == 1 && values.front() == "off") return {};
  for (const std::string& origin : values) {
    const size_t scheme = origin.find("://");
    const bool good = origin == "*" || (scheme != std::string::npos &&
                                        origin.find('/', scheme + 3) == std::string::npos);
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
  return choose(into.new_buckets_open, values, {{"closed", false}, {"open", true}});
}

Status apply_s3_checks(ServeOptions& into, Values values) {
  into.s3_checks = values.front();
  if (into.s3_checks == "lenient" || into.s3_checks == "usual" || into.s3_checks == "strict")
    return {};
  return bad_value(fmt::format("'{}' is none of lenient, usual and strict", values.front()));
}

Status apply_list_buckets(ServeOptions& into, Values values) {
  return choose(into.list_usable_buckets, values, {{"all", false}, {"usable", true}});
}

Status apply_secret_file(ServeOptions& /*into*/, Values /*values*/) {
  return {};
}

Status apply_weak_credentials(ServeOptions& into, Values values) {
  return choose(into.weak_credentials_anywhere, values, {{"loopback", false}, {"anywhere", true}});
}

Status apply_nbd_tls(ServeOptions& into, Values values) {
  using enum nbd::TlsMode;
  into.nbd_tls_given = true;
  return choose(into.nbd_tls, values,
                {{"off", kOff}, {"optional", kOptional}, {"required", kRequired}});
}

Status apply_log_level(ServeOptions& into, Values values) {
  using enum log::Level;
  return choose(into.log_level, values,
                {{"debug", kDebug},
                 {"info", kInfo},
                 {"warning", kWarning},
                 {"error", kError},
                 {"off", kOff}});
}

Status apply_log_format(ServeOptions& into, Values values) {
  using enum log::Format;
  return choose(into.log_format, values, {{"human", kHuman}, {"json", kJson}});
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
  for (const std::string& name : values) {
    if (name.find_first_of("/* ") != std::string::npos) {
      return bad_value(fmt::format("'{}' is not a host name, as in s3.example.com", name));
    }
    into.domains.push_back(ascii_lower(name));
  }
  return {};
}

Status apply_public_urls(ServeOptions& into, Values values) {
  std::vector<std::string_view> names;
  for (const ListenerSpec& listener : kListeners) {
    if (listener.is_http) names.emplace_back(listener.name);
  }
  for (const std::string& item : values) {
    const size_t equals = item.find('=');
    const bool named = equals < item.find(':');
    const std::string listener = named ? ascii_lower(item.substr(0, equals)) : "s3";
    if (!is_one_of(listener, names)) return none_of_these(listener, names);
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
    if (item.find("://") != std::string::npos) {
      return bad_value(fmt::format("'{}' is a URL: give the name of the bucket alone", item));
    }
    const size_t colon = item.find(':');
    const std::string name = item.substr(0, colon);
    into.buckets.push_back(name);
    if (colon == std::string::npos) continue;
    const std::string access = ascii_lower(item.substr(colon + 1));
    using enum PublicAccess;
    const PublicAccess earlier = into.public_buckets[name];
    const Status known =
        choose(into.public_buckets[name], Values(&access, 1),
               {{"public", kRead}, {"public-write", kWrite}, {"public-upload", kUpload}});
    if (!known.ok()) {
      return bad_value(fmt::format(
          "'{}' is not NAME, NAME:public, NAME:public-write or NAME:public-upload", item));
    }
    if (earlier != kNone && earlier != into.public_buckets[name]) {
      return bad_value(fmt::format("the bucket {} is named with two kinds of access", name));
    }
  }
  return {};
}

Status apply_volume_cache(ServeOptions& into, Values values) {
  return choose(into.volumes_direct, values, {{"direct", true}, {"page", false}});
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
