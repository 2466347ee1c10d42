// The folders of init scripts, their environment, and the command awslocal.
#include "strata/serve/script_setup.h"

#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>

#include "common/base/log.h"
#include "common/base/strings.h"
#include "common/runtime/io/posix_file_system.h"
#include "strata/serve/banner.h"
#include "strata/serve/localstack_variables.h"

namespace strata::app {
namespace {

constexpr const char* kLocalStackScripts = "/etc/localstack/init";
constexpr const char* kLocalStackV1Scripts = "/docker-entrypoint-initaws.d";
// Older versions of the AWS CLI ignore the variable.
constexpr std::string_view kAwslocal = R"(#!/bin/sh
exec aws --endpoint-url "${AWS_ENDPOINT_URL:?}" "$@"
)";

// Without the variables that would lead AWS's clients to another server or account. Unlike the
// command of `strata exec`, a script keeps the other logins: it may fetch its data from a cloud.
ScriptEnvironment inherited_environment() {
  ScriptEnvironment all;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    std::string_view value = *entry;
    const std::string_view name = take_until(value, '=');
    if (name.starts_with("AWS_ENDPOINT_URL") ||
        is_one_of(name, {"AWS_PROFILE", "AWS_DEFAULT_PROFILE", "AWS_SESSION_TOKEN",
                         "AWS_SECURITY_TOKEN", "AWS_IGNORE_CONFIGURED_ENDPOINT_URLS"})) {
      continue;
    }
    all.emplace(name, value);
  }
  return all;
}

}  // namespace

Status ScriptSetup::open() {
  TRY(find_scripts());
  if (scripts_.progress().scripts.empty()) return {};
  // A container with a read-only root has no temporary folder, and has awslocal already.
  if (const Status written = write_awslocal(); !written.ok()) {
    log::warning("init.awslocal", {{"error", written.error().message}});
  }
  set_endpoint(options_.s3);
  return {};
}

void ScriptSetup::set_endpoint(const std::optional<HostPort>& s3) {
  ScriptEnvironment all = inherited_environment();
  if (s3) {
    const bool plain = options_.tls_files.certificate.empty();
    all["AWS_ENDPOINT_URL"] = (plain ? "http://" : "https://") + reachable(*s3);
  }
  all["AWS_ACCESS_KEY_ID"] = credentials_.user;
  all["AWS_SECRET_ACCESS_KEY"] = credentials_.password;
  std::string& region = all["AWS_DEFAULT_REGION"];
  if (region.empty()) region = localstack_variable("DEFAULT_REGION");
  if (region.empty()) region = options_.region;
  all["AWS_PAGER"] = "";
  all.emplace("PATH", "/usr/local/bin:/usr/bin:/bin");
  if (programs_) all["PATH"].insert(0, programs_->path() + ":");
  scripts_.set_environment(std::move(all));
}

Status ScriptSetup::find_scripts() {
  if (const std::string& named = options_.init_scripts; !named.empty()) {
    if (std::error_code ignored; !std::filesystem::is_directory(named, ignored)) {
      return Error(Code::kInvalidArgument, "--init-scripts: " + named + " is not a folder");
    }
    TRY_ASSIGN(const bool has_stages, scripts_.add_stages(named));
    if (!has_stages) TRY(scripts_.add_folder(InitStage::kReady, named));
    if (scripts_.progress().scripts.empty()) {
      log_option_warning({"--init-scripts", named + " has no script: only *.sh and *.py are run"});
    }
    return {};
  }
  if (options_.like != Like::kLocalStack) return {};
  TRY(scripts_.add_stages(kLocalStackScripts));
  const std::string older = localstack_variable("INIT_SCRIPTS_PATH");
  return scripts_.add_folder(InitStage::kReady, older.empty() ? kLocalStackV1Scripts : older);
}

Status ScriptSetup::write_awslocal() {
  TRY_ASSIGN(programs_, TemporaryFolder::create(""));
  const std::string path = io::join_path(programs_->path(), "awslocal");
  io::PosixFileSystem files;
  TRY(io::write_file_atomic(files, path, as_bytes(kAwslocal)));
  if (chmod(path.c_str(), S_IRWXU) != 0) return errno_error(errno, "chmod " + path);
  return {};
}

}  // namespace strata::app
