// Which variables each cloud's clients need, and which would lead them elsewhere.
#include "strata/base/client_environment.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <fnmatch.h>
#include <unistd.h>

#include <array>
#include <filesystem>

#include "common/base/codec/text.h"
#include "common/base/strings.h"
#include "common/base/user_input.h"
#include "strata/base/control_client.h"
#include "strata/options/options.h"
#include "strata/routes/launchers.h"

namespace strata::app {
namespace {

constexpr const char* kGoogleProject = "test";
constexpr const char* kAwsCredentialsFile = "aws-credentials";

// With these a client would use another identity or another endpoint.
// clang-format off
constexpr auto kConflictingVariables = std::to_array<const char*>({
    "AWS_ENDPOINT", "AWS_ENDPOINT_URL_*", "AWS_S3_ENDPOINT", "AWS_S3_ENDPOINT_URL",
    "S3_ENDPOINT_URL", "AWS_USE_*_ENDPOINT", "AWS_IGNORE_CONFIGURED_ENDPOINT_URLS",
    "AWS_PROFILE", "AWS_DEFAULT_PROFILE", "AWS_ACCOUNT_ID", "AWS_ACCESS_KEY*", "AWS_SECRET_KEY",
    "AWS_SECRET_ACCESS_KEY_FILE", "AWS_SESSION_TOKEN*", "AWS_SECURITY_TOKEN", "AWS_CREDENTIAL_*",
    "AWS_ROLE_ARN", "AWS_WEB_IDENTITY_TOKEN_FILE", "AWS_CONTAINER_*",
    "GOOGLE_APPLICATION_CREDENTIALS", "GOOGLE_CREDENTIALS", "GOOGLE_OAUTH_ACCESS_TOKEN",
    "GCLOUD_PROJECT", "CLOUDSDK_AUTH_*", "STORAGE_EMULATOR_HOST_GRPC",
    "AZURE_STORAGE_ACCOUNT*", "AZURE_STORAGE_*KEY", "AZURE_STORAGE_SAS_TOKEN",
    "AZURE_STORAGE_*ENDPOINT", "AZURE_STORAGE_AUTH_MODE", "AZURE_STORAGE_CONNECTION_STRING",
    "STRATA_SERVER_FILE", "STRATA_CONTROL_URL", "STRATA_NBD_URL",
});
// clang-format on

bool is_conflicting_variable(const std::string& name) {
  return is_alphanumeric_or(name, "_") &&
         std::ranges::any_of(kConflictingVariables, [&name](const char* pattern) {
           return fnmatch(pattern, name.c_str(), 0) == 0;
         });
}

// Programs differ in which spelling they read, so both get the hosts of both.
void bypass_proxies(const routes::ClientSettings& server, EnvironmentChanges& out) {
  const std::string all =
      fmt::format("{},{},localhost,{}", environment_variable("no_proxy"),
                  environment_variable("NO_PROXY"), fmt::join(server.hosts, ","));
  std::vector<std::string> hosts;
  for (std::string& host : split_list(all)) {
    if (!is_one_of(host, hosts)) hosts.push_back(std::move(host));
  }
  if (is_one_of("*", hosts)) hosts = {"*"};  // a wildcard only where it stands alone
  out["no_proxy"] = out["NO_PROXY"] = fmt::format("{}", fmt::join(hosts, ","));
}

void add_aws_variables(const routes::ClientSettings& server, const std::string& data,
                       EnvironmentChanges& out) {
  out["AWS_ACCESS_KEY_ID"] = server.access_key;
  out["AWS_SECRET_ACCESS_KEY"] = server.secret_key;
  out["AWS_REGION"] = out["AWS_DEFAULT_REGION"] = server.region;
  // These hide ~/.aws, and exist only after `aws configure`. Some clients refuse /dev/null.
  out["AWS_CONFIG_FILE"] = io::join_path(data, "aws-config");
  out["AWS_SHARED_CREDENTIALS_FILE"] = io::join_path(data, kAwsCredentialsFile);
  out["AWS_EC2_METADATA_DISABLED"] = "true";
  if (!server.urls.contains("s3")) return;
  const std::string& url = server.urls.at("s3");
  out["AWS_ENDPOINT_URL"] = url;
  if (url.starts_with("http:")) out["AWS_ALLOW_HTTP"] = "true";  // for Rust's object_store
}

void add_google_variables(const routes::ClientSettings& server, EnvironmentChanges& out) {
  out["GOOGLE_CLOUD_PROJECT"] = out["CLOUDSDK_CORE_PROJECT"] = kGoogleProject;
  if (!server.google_needs_key) out["CLOUDSDK_AUTH_DISABLE_CREDENTIALS"] = "true";
  // Else Python's client sends requests in the background, which use up fault rules.
  out["DISABLE_GCS_PYTHON_CLIENT_OTEL_BUCKET_METADATA"] = "true";
  if (server.urls.contains("gcs")) {
    out["STORAGE_EMULATOR_HOST"] = server.urls.at("gcs");
    out["CLOUDSDK_API_ENDPOINT_OVERRIDES_STORAGE"] = server.urls.at("gcs") + "/storage/v1/";
  }
  if (server.urls.contains("gce")) {
    out["CLOUDSDK_API_ENDPOINT_OVERRIDES_COMPUTE"] = server.urls.at("gce") + "/compute/v1/";
  }
}

void add_azure_variables(const routes::ClientSettings& server, EnvironmentChanges& out) {
  if (!server.urls.contains("azure")) return;
  const std::string& url = server.urls.at("azure");
  out["AZURE_STORAGE_CONNECTION_STRING"] = fmt::format(
      "DefaultEndpointsProtocol={0};AccountName={1};AccountKey={2};BlobEndpoint={3}/{1};",
      url.substr(0, url.find(':')), server.access_key, codec::to_base64(server.secret_key), url);
}

}  // namespace

std::vector<std::string> variable_names() {
  std::vector<std::string> names;
  for (char* const* entry = environ; *entry != nullptr; ++entry) {
    std::string_view text = *entry;
    names.emplace_back(take_until(text, '='));
  }
  return names;
}

bool has_client_environment() {
  const std::filesystem::path file = environment_variable("AWS_SHARED_CREDENTIALS_FILE");
  return file.filename() == kAwsCredentialsFile && !environment_variable("STRATA_DATA").empty();
}

Result<EnvironmentChanges> client_environment(const std::string& data) {
  TRY_ASSIGN(const routes::ClientSettings server, call_route(data, routes::kGetClientSettings));
  std::error_code failed;
  const std::string folder = std::filesystem::canonical(data, failed);
  if (failed) return errno_error(failed.value(), data);
  EnvironmentChanges out;
  for (const std::string& name : variable_names()) {
    if (is_conflicting_variable(name)) out[name] = std::nullopt;
  }
  bypass_proxies(server, out);
  add_aws_variables(server, folder, out);
  add_google_variables(server, out);
  add_azure_variables(server, out);
  out["STRATA_DATA"] = folder;
  if (server.urls.contains("s3")) out["STRATA_CONTROL_URL"] = server.urls.at("s3") + "/_strata/v1";
  if (server.urls.contains("nbd")) out["STRATA_NBD_URL"] = server.urls.at("nbd");
  return out;
}

}  // namespace strata::app
