// Which variables each cloud's clients need, and which would lead them elsewhere.
#include "strata/base/client_environment.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <fnmatch.h>
#include <sys/stat.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <filesystem>

#include "common/base/codec/text.h"
#include "common/base/strings.h"
#include "common/base/unique_fd.h"
#include "common/base/user_input.h"
#include "strata/base/cloud_logins.h"
#include "strata/base/control_client.h"
#include "strata/base/terminal.h"
#include "strata/options/options.h"
#include "strata/routes/launchers.h"

namespace strata::app {
namespace {

constexpr const char* kGoogleProject = "test";
constexpr const char* kAwsCredentialsFile = "aws-credentials";

constexpr const char* kClosedPortUrl = "http://127.0.0.1:1";
constexpr const char* kMissingFolder = "/dev/null/no-strata-server";  // nobody can make it

// With these a client would use another endpoint or project.
// clang-format off
constexpr auto kEndpointVariables = std::to_array<const char*>({
    "AWS_ENDPOINT", "AWS_ENDPOINT_URL_*", "AWS_S3_ENDPOINT", "AWS_S3_ENDPOINT_URL",
    "S3_ENDPOINT_URL", "AWS_USE_*_ENDPOINT", "AWS_IGNORE_CONFIGURED_ENDPOINT_URLS",
    "GCLOUD_PROJECT", "STORAGE_EMULATOR_HOST_GRPC", "AZURE_STORAGE_*ENDPOINT",
});
// clang-format on
constexpr auto kServerVariables =
    std::to_array<const char*>({"STRATA_SERVER_FILE", "STRATA_CONTROL_URL", "STRATA_NBD_URL"});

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

void hide_aws_files_and_role(const std::string& data, EnvironmentChanges& out) {
  // These hide ~/.aws, and exist only after `aws configure`. Some clients refuse /dev/null.
  out["AWS_CONFIG_FILE"] = io::join_path(data, "aws-config");
  out["AWS_SHARED_CREDENTIALS_FILE"] = io::join_path(data, kAwsCredentialsFile);
  out["AWS_EC2_METADATA_DISABLED"] = "true";
}

// s3cmd takes its keys from AWS's variables, but its endpoint only from this file.
Status write_s3cmd_config(const routes::ClientSettings& server, const std::string& path) {
  const std::string url = server.urls.contains("s3") ? server.urls.at("s3") : kClosedPortUrl;
  const std::string text = fmt::format(
      "[default]\nhost_base = {0}\nhost_bucket = {0}\nuse_https = {1}\n"
      "bucket_location = {2}\n",
      url.substr(url.find("//") + 2), url.starts_with("https:"), server.region);
  // Several of us may write it at once, root among them.
  std::string temporary = path + ".XXXXXX";
  const UniqueFd file(mkostemp(temporary.data(), O_CLOEXEC));
  if (!file.valid()) return errno_error(errno, "writing " + path);
  errno = ENOSPC;  // for a short write
  if (write(file.get(), text.data(), text.size()) == std::ssize(text) &&
      fchmod(file.get(), S_IRUSR | S_IWUSR | S_IRGRP | S_IROTH) == 0 &&
      std::rename(temporary.c_str(), path.c_str()) == 0) {
    return {};
  }
  const int failure = errno;
  unlink(temporary.c_str());
  return errno_error(failure, "writing " + path);
}

void add_aws_variables(const routes::ClientSettings& server, const std::string& data,
                       EnvironmentChanges& out) {
  out["AWS_ACCESS_KEY_ID"] = server.access_key;
  out["AWS_SECRET_ACCESS_KEY"] = server.secret_key;
  out["AWS_REGION"] = out["AWS_DEFAULT_REGION"] = server.region;
  hide_aws_files_and_role(data, out);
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

EnvironmentChanges removal_of(std::span<const char* const> patterns) {
  EnvironmentChanges out;
  for (const std::string& name : variable_names()) {
    const auto matches = [&name](const char* one) { return fnmatch(one, name.c_str(), 0) == 0; };
    if (is_alphanumeric_or(name, "_") && std::ranges::any_of(patterns, matches)) {
      out[name] = std::nullopt;
    }
  }
  return out;
}

void change_environment(const EnvironmentChanges& changes) {
  for (const auto& [name, value] : changes) {
    if (value) {
      setenv(name.c_str(), value->c_str(), 1);
    } else {
      unsetenv(name.c_str());
    }
  }
}

EnvironmentChanges environment_without_server() {
  EnvironmentChanges out = hidden_logins(kMissingFolder);
  if (out.empty() && environment_variable("AWS_CONFIG_FILE").empty() &&
      environment_variable("AWS_SHARED_CREDENTIALS_FILE").empty()) {
    return out;
  }
  out.merge(removal_of(kEndpointVariables));
  hide_aws_files_and_role(kMissingFolder, out);
  out["AWS_ENDPOINT_URL"] = out["STORAGE_EMULATOR_HOST"] = kClosedPortUrl;
  return out;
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
  EnvironmentChanges out = hidden_logins(folder);
  out.merge(removal_of(kEndpointVariables));
  out.merge(removal_of(kServerVariables));
  if (const auto s3cmd = out.find("S3CMD_CONFIG"); s3cmd != out.end()) {
    // A full disk must not keep the other clients from the server. The login is hidden anyway.
    const Status written = write_s3cmd_config(server, s3cmd->second.value_or(""));
    if (!written.ok()) print_error("s3cmd is not led to the server: " + written.error().message);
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
