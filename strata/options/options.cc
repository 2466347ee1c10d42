// Merges the layers of option values, derives defaults, and checks combinations.
#include "strata/options/options.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <thread>
#include <utility>

#include "blockdev/export/nbd/protocol.h"
#include "common/base/strings.h"
#include "common/base/user_input.h"
#include "common/runtime/io/file_system.h"
#include "common/runtime/io/text_file.h"
#include "strata/options/listener_table.h"
#include "strata/options/memory_bound.h"
#include "strata/options/normalize.h"
#include "strata/options/option_values.h"
#include "strata/options/option_warnings.h"

namespace strata::app {
namespace {

// Client certificates and pre-shared keys must not be bypassable: either makes TLS required, and
// combinations that would defeat each other are refused.
Status derive_nbd_tls(ServeOptions& options) {
  TlsFiles& files = options.nbd_tls_files;
  if (files.certificate.empty() != files.key.empty()) {
    return bad_value("TLS for NBD needs both --nbd-tls-cert and --nbd-tls-key");
  }
  if (files.certificate.empty() && files.psk.empty()) {
    files.certificate = options.tls_files.certificate;
    files.key = options.tls_files.key;
  }
  const bool has_certificate = !files.certificate.empty();
  if (!files.client_ca.empty() && !has_certificate) {
    return bad_value(
        "--nbd-tls-client-ca needs a certificate of the server: give --nbd-tls-cert and "
        "--nbd-tls-key");
  }
  if (!files.psk.empty() && has_certificate && files.client_ca.empty()) {
    return bad_value(
        "with --nbd-tls-psk and a certificate a client without a key could connect all the same: "
        "leave out --nbd-tls-cert, or add --nbd-tls-client-ca");
  }
  const bool authenticates = !files.psk.empty() || !files.client_ca.empty();
  if (!options.nbd_tls_given) {
    options.nbd_tls = authenticates     ? nbd::TlsMode::kRequired
                      : has_certificate ? nbd::TlsMode::kOptional
                                        : nbd::TlsMode::kOff;
  }
  if (options.nbd_tls != nbd::TlsMode::kOff && !has_certificate && files.psk.empty()) {
    return bad_value(
        "--nbd-tls needs --nbd-tls-cert and --nbd-tls-key, or --nbd-tls-psk; ./dev cert makes a "
        "certificate to try");
  }
  return {};
}

// Caches get a share of the memory: enough for a million small objects if possible, but never so
// much that requests starve.
void derive_memory(ServeOptions& options) {
  constexpr uint64_t kCacheShare = 8;
  constexpr uint64_t kWriteShare = 8;
  constexpr uint64_t kNbdShare = 4;
  if (options.memory_bytes == 0) options.memory_bytes = default_memory(memory_bound());
  const uint64_t memory = options.memory_bytes;
  if (options.index_cache_bytes == 0) {
    options.index_cache_bytes = std::clamp(memory / kCacheShare, 16 * kMiB, kGiB);
  }
  if (options.nbd_memory_bytes == 0) {
    options.nbd_memory_bytes =
        std::clamp<uint64_t>(memory / kNbdShare, nbd::kPayloadBytesMax, kGiB);
  }
  options.index_write_bytes = memory / kWriteShare / options.drives.size();
}

// Options that say how drives are used mean nothing to a cluster.
Status check_cluster(const ServeOptions& options) {
  const char* const other = options.drives_given           ? "--drive"
                            : options.replicas != 0        ? "--replicas"
                            : options.relaxed              ? "--durability relaxed"
                            : !options.accept_loss.empty() ? "--accept-loss"
                                                           : nullptr;
  if (other == nullptr) return {};
  return bad_value(
      fmt::format("{} is for drives of this machine, and --store keeps objects in a Ceph cluster: "
                  "leave one of them out",
                  other));
}

Status derive_temporary(ServeOptions& options) {
  const char* const other = options.drives_given          ? "--drive"
                            : options.replicas > 1        ? "--replicas"
                            : options.relaxed             ? "--durability relaxed"
                            : !options.store_pool.empty() ? "--store"
                            : !options.rbd_pool.empty()   ? "--rbd-pool"
                                                          : nullptr;
  if (other != nullptr) {
    return bad_value(fmt::format(
        "{} says how data is kept, and --temporary keeps none: leave one of them out", other));
  }
  options.drives.resize(1);
  return {};
}

Status derive_other_clouds(ServeOptions& options) {
  // With S3 switched off, the other object APIs listen only where explicitly configured.
  for (const ListenerSpec& listener : kListeners) {
    if (!options.s3 || !listener.by_default(options)) continue;
    options.*listener.address = HostPort{"127.0.0.1", listener.usual_port};
  }
  if (!options.behind_proxy()) return {};
  if (options.gcs_clients == LocalClients::kLocal ||
      options.azure_clients == LocalClients::kLocal) {
    return bad_value(fmt::format(
        "--{}-clients local would make every client of the proxy the owner: leave it out where "
        "--public-url or --trusted-proxy is set",
        options.gcs_clients == LocalClients::kLocal ? "gcs" : "azure"));
  }
  options.gcs_clients = options.azure_clients = LocalClients::kKeys;
  return {};
}

// Refuses what would become a file with an odd name. A path that exists is always accepted.
Status check_path(const OptionSpec& option, const std::string& value) {
  if (!is_one_of(option.value_name, {"DIR", "FILE", "PATH"})) return {};
  if (::access(value.c_str(), F_OK) == 0 || (option.name == "init" && is_init_text(value)))
    return {};
  if (value.starts_with("--")) {
    return bad_value(fmt::format("its value is missing before '{}'", value));
  }
  if (value.find("://") != std::string::npos) {
    return bad_value("it takes a path on this machine, not a URL");
  }
  if (option.name == "nbd-socket" && value.find('/') == std::string::npos &&
      (parse_u64(value) || parse_host_port(value).ok())) {
    return bad_value(
        fmt::format("'{}' is not the path of a socket; --nbd takes an address", value));
  }
  return {};
}

Status derive(ServeOptions& options) {
  if (options.data.empty()) return bad_value("--data: the name of the data folder is empty");
  options.drives_given = !options.drives.empty();
  if (!options.drives_given) {
    for (const char* name : {"drive1", "drive2", "drive3"}) {
      options.drives.push_back(io::join_path(options.data, name));
    }
  }
  if (options.temporary) TRY(derive_temporary(options));
  if (!options.store_pool.empty()) TRY(check_cluster(options));
  if (!options.data_pool.empty() &&
      (options.store_pool.empty() || options.store_pool == options.data_pool)) {
    return bad_value("--data-pool needs --store with another pool, a replicated one");
  }
  options.rbd_pool_given = !options.rbd_pool.empty();
  if (!options.rbd_pool_given) options.rbd_pool = options.store_pool;
  options.kms_key_file_given = !options.kms_key_file.empty();
  TRY(derive_other_clouds(options));
  if (options.kms_key_file.empty()) options.kms_key_file = io::join_path(options.data, "keys");
  derive_memory(options);
  if (!options.nbd_socket || *options.nbd_socket == "on") {
    options.nbd_socket = io::join_path(options.data, "nbd.sock");
  } else if (*options.nbd_socket == "off") {
    options.nbd_socket.reset();
  }
  if (options.tls_files.certificate.empty() != options.tls_files.key.empty()) {
    return bad_value("TLS needs both --tls-cert and --tls-key");
  }
  if (!options.sigv2_given) {
    const bool local = !options.s3 || (options.s3->is_loopback() && !options.behind_proxy());
    options.sigv2 = local ? SignatureV2::kOn : SignatureV2::kUrls;
  }
  TRY(derive_nbd_tls(options));
  const auto drives = static_cast<uint32_t>(options.drives.size());
  options.replicas_given = options.replicas != 0;
  if (options.replicas == 0) options.replicas = std::min<uint32_t>(drives, 3);
  if (options.replicas > drives) {
    return bad_value(
        fmt::format("{} replicas need {} drives, but there are {}: give more --drive "
                    "options or a smaller --replicas",
                    options.replicas, options.replicas, drives));
  }
  return {};
}

}  // namespace

std::string ServeOptions::public_url(std::string_view listener) const {
  const auto found = public_urls.find(listener);
  return found == public_urls.end() ? std::string() : found->second;
}

bool ServeOptions::only_loopback() const {
  const auto is_local = [](const std::optional<HostPort>& at) { return !at || at->is_loopback(); };
  for (const ListenerSpec& listener : kListeners) {
    if (!is_local(this->*listener.address)) return false;
  }
  return is_local(gcs_plain) && !behind_proxy();
}

std::string OptionSpec::variable() const {
  std::string out = "STRATA_";
  for (const char c : name) {
    out.push_back(c == '-' ? '_' : (is_lower(c) ? static_cast<char>(c - 32) : c));
  }
  return out;
}

std::string OptionSpec::key() const {
  std::string out(name);
  std::replace(out.begin(), out.end(), '-', '_');
  return out;
}

std::optional<size_t> find_option_by_key(std::string_view key) noexcept {
  for (size_t i = 0; i < option_table().size(); ++i) {
    if (option_table()[i].key() == key) return i;
  }
  return std::nullopt;
}

void log_option_warning(const OptionWarning& warning) {
  log::warning("option.check", {{"option", warning.option}, {"note", warning.note}});
}

Error blame_option(Error error) {
  using enum Code;
  if (is_one_of(error.code, std::array{kInvalidArgument, kNotFound, kTooLarge})) {
    error.reason = kBadOptionReason;
  }
  return error;
}

Error listen_error(const Error& error, std::string_view option) {
  return Error(
      error.code, error.reason,
      fmt::format("{}; stop what listens there, or name another address with --{} HOST:PORT",
                  error.message, option));
}

bool is_init_text(std::string_view value) noexcept {
  return value.find('\n') != std::string_view::npos || trim_lines(value).starts_with('{');
}

std::vector<std::string> split_list(std::string_view text) {
  std::vector<std::string> items;
  while (!text.empty()) {
    const std::string_view item = trim_lines(take_until(text, ','));
    if (!item.empty()) items.emplace_back(item);
  }
  return items;
}

void OptionValues::set(size_t option, Layer layer, std::vector<std::string> values) {
  Entry& entry = entries_.at(option);
  if (entry.given && entry.layer > layer) return;
  // Split lists at commas, except drives: a path may have a comma, so drives_named_by decides.
  if (option_table()[option].list && option_table()[option].name != "drive") {
    for (const std::string& value : std::exchange(values, {})) {
      for (std::string& item : split_list(value)) values.push_back(std::move(item));
    }
  }
  entry = {layer, std::move(values), true, {}};
}

void OptionValues::set_foreign(size_t option, std::string variable,
                               std::vector<std::string> values) {
  Entry& entry = entries_.at(option);
  if (!entry.given) entry = {Layer::kForeign, std::move(values), true, std::move(variable)};
}

void OptionValues::read_environment(const std::function<const char*(const char*)>& get_variable) {
  for (size_t i = 0; i < option_table().size(); ++i) {
    const char* value = get_variable(option_table()[i].variable().c_str());
    if (value == nullptr || trim_lines(value).empty()) continue;
    set(i, Layer::kEnvironment,
        option_table()[i].list ? split_list(value) : std::vector<std::string>{value});
  }
}

Status OptionValues::read_secret_files(io::FileSystem& files) {
  for (size_t i = 0; i < option_table().size(); ++i) {
    if (option_table()[i].on_command_line) continue;
    const size_t twin = find_option_by_key(option_table()[i].key() + "_file").value();
    const Entry& file = entries_.at(twin);
    if (file.values.empty() || entries_.at(i).layer > file.layer) continue;
    Result<std::string> secret = io::read_secret_file(files, normalize_path(file.values.front()));
    if (!secret.ok()) return secret.error().with_context(origin(twin));
    set(i, file.layer, {std::move(*secret)});
  }
  return {};
}

const std::vector<std::string>& OptionValues::given(std::string_view key) const {
  return entries_.at(find_option_by_key(key).value()).values;
}

bool OptionValues::is_foreign(std::string_view key) const {
  return entries_.at(find_option_by_key(key).value()).layer == Layer::kForeign;
}

std::string OptionValues::origin(size_t option) const {
  switch (entries_.at(option).layer) {
    case Layer::kCommandLine:
      return fmt::format("--{}", option_table()[option].name);
    case Layer::kEnvironment:
      return option_table()[option].variable();
    case Layer::kFile:
      return fmt::format("key '{}' of the configuration file", option_table()[option].key());
    case Layer::kForeign:
      return entries_.at(option).variable;
    case Layer::kDefault:
      break;
  }
  return fmt::format("the default of --{}", option_table()[option].name);
}

Result<ServeOptions> OptionValues::resolve() const {
  ServeOptions options;
  options.threads = std::clamp<uint32_t>(std::thread::hardware_concurrency(), 1, 4);
  const Entry& like = entries_.at(*find_option_by_key("like"));
  // An invalid name is refused below.
  if (!like.values.empty()) {
    options.like = parse_like(ascii_lower(trim_lines(like.values.front()))).value_or(options.like);
  }
  for (size_t i = 0; i < option_table().size(); ++i) {
    const Entry& entry = entries_.at(i);
    std::vector<std::string> values = entry.values;
    if (!entry.given) {
      auto brought = default_like(options.like, option_table()[i].name);
      if (brought) {
        values = std::move(*brought);
      } else if (!option_table()[i].default_value.empty()) {
        values.emplace_back(option_table()[i].default_value);
      }
    }
    if (values.empty()) continue;
    for (std::string& value : values) {
      if (value.size() > kOptionBytesMax || value.find('\0') != std::string::npos) {
        return bad_value(fmt::format("{}: the value is longer than {} bytes or holds a zero byte",
                                     origin(i), kOptionBytesMax));
      }
      value = normalize_value(option_table()[i], value);
      if (const Status path = check_path(option_table()[i], value); !path.ok()) {
        return path.error().with_context(origin(i));
      }
    }
    if (const Status applied = option_table()[i].apply(options, values); !applied.ok()) {
      return applied.error().with_context(origin(i));
    }
  }
  options.s3_checks_given = !given("s3_checks").empty();
  if (options.azure_hns && options.azure_versioning) {
    return bad_value(
        "--azure-hns and --azure-versioning exclude each other, as on Azure: leave one out");
  }
  TRY(derive(options));
  if (options.temporary && given("testing").empty() && options.only_loopback()) {
    options.testing = true;
  }
  options.warnings = find_option_warnings(*this, options);
  return options;
}

std::string_view nbd_tls_name(nbd::TlsMode mode) noexcept {
  constexpr std::array<std::string_view, 3> kNames = {"off", "optional", "required"};
  return kNames.at(static_cast<size_t>(mode));
}

}  // namespace strata::app
