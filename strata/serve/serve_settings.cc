// Merges Strata's own settings with those that were written for other servers.
#include "strata/serve/serve_settings.h"

#include <fmt/format.h>

#include <cstdlib>
#include <filesystem>

#include "common/base/log.h"
#include "common/base/strings.h"
#include "common/base/user_input.h"
#include "common/runtime/io/posix_file_system.h"
#include "objstore/services/notifications/webhook_list.h"
#include "strata/base/client_environment.h"
#include "strata/base/data_folder.h"
#include "strata/base/find_server.h"
#include "strata/options/normalize.h"
#include "strata/serve/isolated_options.h"
#include "strata/serve/localstack_variables.h"
#include "strata/serve/program_names.h"

namespace strata::app {
namespace {

const char* get_variable(const char* name) {
  return std::getenv(name);
}

// Also if that cannot be told, for lack of libcurl: reading the option then reports it.
bool may_be_address(std::string_view text) {
  const Result<std::string> url = notifications::service_url(text);
  return url.ok() || url.error().code != Code::kInvalidArgument;
}

Result<OptionValues> gather_values(const ServeArguments& arguments, const MinioVariables& minio) {
  io::PosixFileSystem files;
  OptionValues values;
  minio.read_into(values);
  // The variable is meant for clients too, so a value that is no address must not stop the start.
  const char* const host = get_variable("PUBSUB_EMULATOR_HOST");
  if (host != nullptr && may_be_address(host)) {
    values.set_foreign(*find_option_by_key("pubsub_endpoint"), "PUBSUB_EMULATOR_HOST", {host});
  }
  for (const auto& [key, value] : arguments.defaults) {
    values.set_foreign(find_option_by_key(key).value(), "the default of " + key, {value});
  }
  const std::string config =
      arguments.config.empty() ? environment_variable("STRATA_CONFIG") : arguments.config;
  if (!config.empty()) TRY(read_config_file(files, config, values));
  values.read_environment(get_variable);
  for (size_t i = 0; i < arguments.values.size(); ++i) {
    if (arguments.values.at(i).empty()) continue;
    values.set(i, Layer::kCommandLine, arguments.values.at(i));
  }
  TRY(values.read_secret_files(files));
  return values;
}

// Makes the folder of --temporary below `parent`, or below TMPDIR if that is empty.
Result<std::unique_ptr<TemporaryFolder>> make_temporary_data(const std::string& parent) {
  io::PosixFileSystem files;
  if (!parent.empty() && is_data_folder(files, parent)) {
    return Error(Code::kInvalidArgument,
                 fmt::format("{} holds a server's data, and --temporary starts empty: name another "
                             "folder with --data, or leave out --temporary",
                             parent));
  }
  TRY_ASSIGN(std::unique_ptr<TemporaryFolder> folder, TemporaryFolder::create(parent));
  TRY(record_origin(folder->path()));
  return folder;
}

// Commands prefer the running server of STRATA_DATA, so those meant for a new temporary server
// would change lasting data.
Status check_no_lasting_server(const std::string& inherited) {
  io::PosixFileSystem files;
  if (TemporaryFolder::is_or_was(inherited) || !has_running_server(files, inherited)) return {};
  return Error(Code::kInvalidArgument,
               fmt::format("STRATA_DATA names {}, whose server is running, so commands would not "
                           "reach a temporary one: stop that server, or unset STRATA_DATA",
                           inherited));
}

// It is not refused, since the variable is how commands will find this server.
void warn_about_inherited_folder(ServeOptions& options) {
  io::PosixFileSystem files;
  if (!has_client_environment() || !is_inherited_folder(options.data) ||
      !TemporaryFolder::is_or_was(options.data) || has_running_server(files, options.data)) {
    return;
  }
  options.warnings.push_back(
      {"STRATA_DATA", fmt::format("{} was a temporary server's folder, and may be removed with the "
                                  "data that you store now: unset STRATA_DATA, or give --data",
                                  options.data)});
}

// The files and folders that options name must outlast the next clean-up of temporary folders.
Status keep_named_paths(const OptionValues& values) {
  for (const OptionSpec& option : option_table()) {
    if (option.name == "data" || !is_one_of(option.value_name, {"DIR", "FILE", "PATH"})) continue;
    for (const std::string& path : values.given(option.key())) {
      TRY(TemporaryFolder::keep_if_abandoned(normalize_path(path)));
    }
  }
  return {};
}

// So must a data folder, with the drives and volumes that are linked into it.
Status keep_data_folder(const std::string& data) {
  TRY(TemporaryFolder::keep_if_abandoned(data));
  for (const std::string& folder : {data, volumes_path(data)}) {
    std::error_code missing;
    for (std::filesystem::directory_iterator entry(folder, missing), end; !missing && entry != end;
         entry.increment(missing)) {
      if (entry->is_symlink(missing)) TRY(TemporaryFolder::keep_if_abandoned(entry->path()));
    }
  }
  return {};
}

// For credentials too weak for remote use: restricts addresses without a host to loopback. Returns
// whether anything changed.
bool stay_on_loopback(const ServeArguments& arguments, ServeOptions& options) {
  constexpr const char* kLoopback = "127.0.0.1";
  bool changed = false;
  if (arguments.s3_names_no_host && options.s3 && !options.s3->is_loopback()) {
    options.s3->host = kLoopback;
    if (!options.sigv2_given) options.sigv2 = SignatureV2::kOn;
    changed = true;
  }
  if (arguments.admin_names_no_host && options.admin && !options.admin->is_loopback()) {
    options.admin->host = kLoopback;
    changed = true;
  }
  return changed;
}

}  // namespace

Result<ServeOptions> gather_options(const ServeArguments& arguments, const MinioVariables& minio,
                                    std::unique_ptr<TemporaryFolder>& temporary) {
  TRY_ASSIGN(OptionValues values, gather_values(arguments, minio));
  TRY_ASSIGN(ServeOptions options, values.resolve());
  TRY(keep_named_paths(values));
  const size_t data = find_option_by_key("data").value();
  if (options.temporary) {
    const bool inherited = arguments.values.at(data).empty() && is_inherited_folder(options.data);
    if (inherited) TRY(check_no_lasting_server(options.data));
    const bool named = !inherited && !values.given("data").empty();
    TRY_ASSIGN(temporary, make_temporary_data(named ? options.data : ""));
    values.set(data, Layer::kCommandLine, {temporary->path()});
    TRY_ASSIGN(options, values.resolve());  // other paths derive from it
  } else {
    if (arguments.values.at(data).empty()) warn_about_inherited_folder(options);
    TRY(keep_data_folder(options.data));
  }
  options.emulator = arguments.emulator;
  options.emulator.testing_given =
      !values.given("testing").empty() && !values.is_foreign("testing");
  options.emulator.init_is_seed = options.init.empty() && !options.emulator.gcs_seed.empty();
  if (options.like == Like::kLocalStack) TRY(apply_localstack_variables(values, options));
  // Unless MinIO was asked for, its variables may be meant for another program: they add to what is
  // served and take nothing away.
  if (options.like != Like::kMinio) {
    if (values.is_foreign("region")) options.any_region = true;
    if (values.is_foreign("domain")) options.domains.emplace_back("localhost");
  }
  options.admin_optional = arguments.of_minio && values.given("admin").empty();
  options.nbd_optional = arguments.of_minio && values.given("nbd").empty();
  options.public_metrics = minio.public_metrics();
  options.webhooks.merge(minio.webhooks().webhooks);
  options.gcs_plain = arguments.gcs_plain;
  if (options.init.empty()) options.init = arguments.init;
  if (arguments.isolated) TRY(check_isolated_options(options));
  return options;
}

Result<Credentials> find_credentials(const ServeArguments& arguments, const MinioVariables& minio,
                                     ServeOptions& options) {
  std::map<std::string, std::string, std::less<>> of_aws;
  for (const char* name : {"AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"}) {
    // The suite that starts a link has set them for its clients.
    if (linked_name() == "minio") break;
    TRY_ASSIGN(of_aws[name], secret_variable(name));
  }
  // A built-in pair that `strata env` has set for clients is not the user's choice.
  if (!of_aws.empty() && has_client_environment() &&
      is_built_in_pair(options.like,
                       {of_aws["AWS_ACCESS_KEY_ID"], of_aws["AWS_SECRET_ACCESS_KEY"]})) {
    of_aws.clear();
  }
  const auto variable = [&](const char* name) {
    const auto found = of_aws.find(name);
    return found == of_aws.end() ? minio.find(name) : found->second.c_str();
  };
  Result<Credentials> found = choose_credentials(options, variable);
  // Only MINIO_ROOT_USER in the environment replaces the AWS_* pair.
  if (found.ok() && found->source.starts_with("MINIO_") && options.like != Like::kMinio &&
      get_variable("MINIO_ROOT_USER") == nullptr) {
    const Result<Credentials> beside = choose_credentials(options, [&](const char* name) {
      return of_aws.contains(name) ? variable(name) : nullptr;
    });
    if (beside.ok() && !beside->built_in && beside->user != found->user) {
      found->others.push_back({beside->user, beside->password});
    }
  }
  if (found.ok() || found.error().code != Code::kPermissionDenied ||
      !stay_on_loopback(arguments, options)) {
    return found;
  }
  log::warning("server.local", {{"why", found.error().message},
                                {"note", "until then only this machine can connect"}});
  return choose_credentials(options, variable);
}

}  // namespace strata::app
