// Where each cloud's clients look for a login.
#include "strata/base/cloud_logins.h"

#include <pwd.h>
#include <unistd.h>

#include <array>
#include <fstream>

#include "common/base/user_input.h"
#include "common/runtime/io/file_system.h"

namespace strata::app {
namespace {

// clang-format off
constexpr auto kLoginVariables = std::to_array<const char*>({
    "AWS_PROFILE", "AWS_DEFAULT_PROFILE", "AWS_ACCOUNT_ID", "AWS_ACCESS_KEY*", "AWS_SECRET_KEY",
    "AWS_SECRET_ACCESS_KEY*", "AWS_SESSION_TOKEN*", "AWS_SECURITY_TOKEN", "AWS_CREDENTIAL_*",
    "AWS_ROLE_ARN", "AWS_WEB_IDENTITY_TOKEN_FILE", "AWS_CONTAINER_*", "AWS_BEARER_TOKEN_*",
    "AMAZON_ACCESS_KEY_ID", "AMAZON_SECRET_ACCESS_KEY", "AMAZON_SESSION_TOKEN", "BOTO_PATH",
    "GOOGLE_APPLICATION_CREDENTIALS*", "GOOGLE_CREDENTIALS", "GOOGLE_BACKEND_CREDENTIALS",
    "GOOGLE_CLOUD_CREDENTIALS*", "GOOGLE_CLOUD_KEYFILE*", "GCLOUD_KEYFILE*",
    "GOOGLE_GHA_CREDS_PATH", "GOOGLE_SERVICE_ACCOUNT*", "GOOGLE_*IMPERSONATE_SERVICE_ACCOUNT",
    "GOOGLE_OAUTH_ACCESS_TOKEN", "GOOGLE_ACCESS_TOKEN", "CLOUDSDK_AUTH_*", "CLOUDSDK_CORE_ACCOUNT",
    "CLOUDSDK_ACTIVE_CONFIG_NAME",
    "AZURE_STORAGE_ACCOUNT*", "AZURE_STORAGE_*KEY", "AZURE_STORAGE_*TOKEN",
    "AZURE_STORAGE_AUTH_MODE", "AZURE_STORAGE_CONNECTION_STRING", "AZURE_STORAGE_CLIENT_*",
    "AZURE_STORAGE_TENANT_ID", "AZURE_ACCOUNT_KEY", "AZURE_ACCOUNT_SAS", "AZURE_CLIENT_*",
    "AZURE_TENANT_ID", "AZURE_USERNAME", "AZURE_PASSWORD", "AZURE_FEDERATED_TOKEN_FILE",
    "IDENTITY_HEADER", "MSI_ENDPOINT", "MSI_SECRET", "AZCOPY_AUTO_LOGIN_TYPE", "AZCOPY_SPA_*",
    "ARM_CLIENT_*", "ARM_TENANT_ID", "ARM_ACCESS_KEY", "ARM_SAS_TOKEN", "ARM_OIDC_*",
    "ARM_USE_OIDC", "ARM_USE_MSI",
});
// clang-format on

// A client's settings, which it reads from `variable` if that is set, and else from `in_home`.
struct LoginPath {
  const char* variable;
  const char* in_home;
  const char* replacement;
};

constexpr auto kLoginPaths = std::to_array<LoginPath>({
    {"CLOUDSDK_CONFIG", ".config/gcloud", "gcloud-config"},
    {"AZURE_CONFIG_DIR", ".azure", "azure-config"},
    {"AZD_CONFIG_DIR", ".azd", "azd-config"},
    {"S3CMD_CONFIG", ".s3cfg", "s3cmd-config"},
});

constexpr size_t kBotoConfigBytesMax = 65536;

std::string in_home_folder(std::string_view name) {
  std::string home = environment_variable("HOME");
  if (home.empty()) {
    if (const passwd* const user = getpwuid(getuid())) home = user->pw_dir;
  }
  return io::join_path(home, name);
}

bool path_exists(const std::string& path) {
  return ::access(path.c_str(), F_OK) == 0;
}

// No variable leads gsutil to a server, so a file that leads it to this machine must stay.
bool leads_gsutil_here(const std::string& path) {
  std::ifstream file(path);
  std::string text(kBotoConfigBytesMax, '\0');
  file.read(text.data(), static_cast<std::streamsize>(text.size()));
  std::erase(text, ' ');
  return text.find("\ngs_json_host=localhost") != std::string::npos ||
         text.find("\ngs_json_host=127.") != std::string::npos;
}

bool has_boto_login() {
  const std::string named = environment_variable("BOTO_CONFIG");
  if (!named.empty()) return !leads_gsutil_here(named);
  const std::string own = in_home_folder(".boto");
  return path_exists(own) ? !leads_gsutil_here(own) : path_exists("/etc/boto.cfg");
}

}  // namespace

EnvironmentChanges hidden_logins(const std::string& folder) {
  EnvironmentChanges out = removal_of(kLoginVariables);
  for (const auto& [variable, in_home, replacement] : kLoginPaths) {
    if (!environment_variable(variable).empty() || path_exists(in_home_folder(in_home))) {
      out[variable] = io::join_path(folder, replacement);
    }
  }
  if (has_boto_login()) out["BOTO_CONFIG"] = io::join_path(folder, "boto-config");
  // Google's libraries for Go and Node ignore CLOUDSDK_CONFIG. All stop at a missing key file.
  if (path_exists(in_home_folder(".config/gcloud/application_default_credentials.json"))) {
    out["GOOGLE_APPLICATION_CREDENTIALS"] = io::join_path(folder, "no-google-login");
  }
  // Without this, version 2 of AWS's SDK for JavaScript ignores the variables for AWS's files.
  if (path_exists(in_home_folder(".aws"))) out["AWS_SDK_LOAD_CONFIG"] = "1";
  return out;
}

}  // namespace strata::app
