// Reads MinIO's variables and environment file, and maps them to options.
#include "strata/serve/minio_variables.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <array>

#include "common/base/strings.h"
#include "common/base/user_input.h"
#include "common/runtime/io/text_file.h"

namespace strata::app {
namespace {

constexpr std::string_view kMinioPrefix = "MINIO_";
constexpr std::string_view kSecretsFolder = "/run/secrets";
constexpr size_t kSecretFileBytesMax = 4096;
constexpr size_t kEnvironmentFileBytesMax = 64 * kKiB;

struct SameOption {
  std::string_view variable;
  std::string_view key;
};
// For each option, the first variable that is set wins.
constexpr std::array<SameOption, 5> kSameOptions = {{
    {"MINIO_SITE_REGION", "region"},
    {"MINIO_REGION", "region"},
    {"MINIO_REGION_NAME", "region"},
    {"MINIO_DOMAIN", "domain"},
    {"MINIO_API_CORS_ALLOW_ORIGIN", "cors"},
}};
constexpr std::array<std::string_view, 4> kCredentialNames = {
    "MINIO_ROOT_USER", "MINIO_ROOT_PASSWORD", "MINIO_ACCESS_KEY", "MINIO_SECRET_KEY"};
constexpr std::array<std::string_view, 4> kOfServerCommand = {
    "MINIO_VOLUMES", "MINIO_ADDRESS", "MINIO_CONSOLE_ADDRESS", "MINIO_OPTS"};
constexpr std::string_view kMetricsAuth = "MINIO_PROMETHEUS_AUTH_TYPE";
constexpr std::string_view kDefaultBuckets = "MINIO_DEFAULT_BUCKETS";
constexpr std::string_view kEnvironmentFile = "MINIO_CONFIG_ENV_FILE";

// What follows the = of a line: in quotes, or up to a comment.
std::string_view line_value(std::string_view value) {
  value = trim(value);
  if (value.starts_with('"') || value.starts_with('\'')) {
    const size_t close =
        value.ends_with(value.front()) ? value.size() - 1 : value.find(value.front(), 1);
    if (close != 0 && close != std::string_view::npos) return value.substr(1, close - 1);
  }
  return trim(value.substr(0, std::min(value.find(" #"), value.find("\t#"))));
}

// Lines as a shell would take them: [export] NAME=VALUE, with or without quotes.
void read_lines(std::string_view text, MinioVariables::Environment& into) {
  constexpr std::string_view kExport = "export ";
  while (!text.empty()) {
    std::string_view line = trim(take_until(text, '\n'));
    if (line.starts_with(kExport)) line = trim(line.substr(kExport.size()));
    const size_t equals = line.find('=');
    if (equals == std::string_view::npos || !line.starts_with(kMinioPrefix)) continue;
    into[std::string(trim(line.substr(0, equals)))] = line_value(line.substr(equals + 1));
  }
}

// Converts the "name:policy,name" list of some container images to the syntax of --buckets.
std::vector<std::string> default_buckets(std::string_view text) {
  std::vector<std::string> buckets = split_list(text);
  for (std::string& bucket : buckets) {
    const size_t colon = bucket.find(':');
    const std::string policy = colon == std::string::npos ? "" : bucket.substr(colon + 1);
    bucket.resize(std::min(colon, bucket.size()));
    if (policy == "download") bucket += ":public";
    if (policy == "public") bucket += ":public-write";
    if (policy == "upload") bucket += ":public-upload";
  }
  return buckets;
}

// Such an origin matches no request. --cors refuses it, but a list for MinIO may have one.
bool has_path(const std::string& origin) {
  const size_t scheme = origin.find("://");
  return scheme != std::string::npos && origin.find('/', scheme + 3) < origin.size() - 1;
}

bool is_off(std::string_view value) {
  return value.empty() || parse_switch(value) == false;
}

}  // namespace

Result<MinioVariables> MinioVariables::read(io::FileSystem& files, Environment environment) {
  MinioVariables self;
  self.variables_ = std::move(environment);
  for (auto& [name, value] : self.variables_) {
    if (value.ends_with('\r')) value.pop_back();
  }
  if (const char* path = self.find(kEnvironmentFile)) {
    const Result<std::string> text = io::read_text_file(files, path, kEnvironmentFileBytesMax);
    if (!text.ok()) return text.error().with_context(kEnvironmentFile);
    read_lines(*text, self.variables_);
  }
  for (const std::string_view name : kCredentialNames) {
    const std::string variable = std::string(name) + "_FILE";
    const char* const given = self.find(variable);
    if (given == nullptr) continue;
    std::string path = expand_home(given);
    if (path.front() != '/') path = io::join_path(std::string(kSecretsFolder), path);
    const Result<std::string> text = io::read_text_file(files, path, kSecretFileBytesMax);
    if (!text.ok()) return text.error().with_context(variable);
    self.variables_[std::string(name)] = trim_lines(*text);
  }
  return self;
}

const char* MinioVariables::find(std::string_view name) const {
  const auto found = variables_.find(name);
  return found == variables_.end() || found->second.empty() ? nullptr : found->second.c_str();
}

void MinioVariables::read_into(OptionValues& values) const {
  for (const SameOption& same : kSameOptions) {
    const char* const value = find(same.variable);
    if (value == nullptr) continue;
    const size_t option = find_option_by_key(same.key).value();
    std::vector<std::string> items =
        option_table()[option].list ? split_list(value) : std::vector<std::string>{value};
    const size_t given = items.size();
    if (same.key == "cors") std::erase_if(items, has_path);
    if (items.empty() && given > 0) items.emplace_back("off");
    values.set_foreign(option, std::string(same.variable), std::move(items));
  }
  if (const char* const browser = find("MINIO_BROWSER"); browser != nullptr && is_off(browser)) {
    values.set_foreign(find_option_by_key("console").value(), "MINIO_BROWSER", {"off"});
  }
  if (const char* const buckets = find(kDefaultBuckets)) {
    values.set_foreign(find_option_by_key("buckets").value(), std::string(kDefaultBuckets),
                       default_buckets(buckets));
  }
}

bool MinioVariables::public_metrics() const {
  const char* const type = find(kMetricsAuth);
  return type != nullptr && std::string_view(type) == "public";
}

std::vector<std::string> MinioVariables::unused(bool as_server) const {
  std::vector<std::string> names;
  const std::set<std::string> of_webhooks = webhooks().used;
  for (const auto& [name, value] : variables_) {
    if (of_webhooks.contains(name)) continue;
    if (is_off(value) || name == kDefaultBuckets || name == kEnvironmentFile) continue;
    if (name == kMetricsAuth && public_metrics()) continue;
    if (as_server && is_one_of(name, kOfServerCommand)) continue;
    std::string_view credential = name;
    if (credential.ends_with("_FILE")) credential.remove_suffix(5);
    if (is_one_of(credential, kCredentialNames)) continue;
    const bool option = std::any_of(kSameOptions.begin(), kSameOptions.end(),
                                    [&](const SameOption& same) { return same.variable == name; });
    if (!option) names.push_back(name);
  }
  return names;
}

MinioVariables::Environment minio_environment() {
  MinioVariables::Environment found;
  for (char** entry = environ; entry != nullptr && *entry != nullptr; ++entry) {
    const std::string_view text = *entry;
    const size_t equals = text.find('=');
    if (!text.starts_with(kMinioPrefix) || equals == std::string_view::npos) continue;
    found[std::string(text.substr(0, equals))] = std::string(text.substr(equals + 1));
  }
  return found;
}

}  // namespace strata::app
