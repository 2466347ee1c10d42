// strata serve: resolves options and credentials, starts the server, and stops it on a signal.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <csignal>
#include <cstdlib>
#include <memory>

#include "common/base/log.h"
#include "common/base/user_input.h"
#include "common/net/tls/self_signed.h"
#include "common/runtime/io/posix_file_system.h"
#include "objstore/services/notifications/webhook_list.h"
#include "strata/attach/attach.h"
#include "strata/base/commands.h"
#include "strata/base/comparison_package.h"
#include "strata/base/find_server.h"
#include "strata/base/git_ignore.h"
#include "strata/base/short_help.h"
#include "strata/base/temporary_folder.h"
#include "strata/base/terminal.h"
#include "strata/init/pid1.h"
#include "strata/options/credentials.h"
#include "strata/options/normalize.h"
#include "strata/options/options.h"
#include "strata/serve/allocator.h"
#include "strata/serve/bucket_folders.h"
#include "strata/serve/emulator_arguments.h"
#include "strata/serve/localstack_variables.h"
#include "strata/serve/minio_output.h"
#include "strata/serve/minio_variables.h"
#include "strata/serve/process.h"
#include "strata/serve/program_names.h"
#include "strata/serve/ready_fd.h"
#include "strata/serve/script_setup.h"
#include "strata/serve/serve.h"
#include "strata/serve/server.h"

namespace strata::app {
namespace {

// On shutdown, requests in flight get this long before they are aborted.
constexpr std::chrono::seconds kDrainTime{25};
// After this time the process exits, even with work unfinished.
constexpr std::chrono::seconds kStopBound{30};

constexpr const char* kServeFooter =
    "Every option but --config and --ready-fd is also a key of the TOML file and a STRATA_*\n"
    "variable; the command line wins over the environment, the environment over the file.\n"
    "docs/reference/configuration.md has the table. Credentials come from STRATA_ROOT_USER and\n"
    "STRATA_ROOT_PASSWORD.\n"
    "Examples:\n"
    "  strata serve\n"
    "  strata serve --temporary\n"
    "  strata serve --drive /disk1/strata --drive /disk2/strata --replicas 2\n"
    "  strata serve --config /etc/strata.toml --log-format json\n"
    "  STRATA_BUCKETS=photos STRATA_VOLUMES=db:10G strata serve --data /srv/strata";

// The table is written for Markdown; a terminal needs no backticks.
std::string plain_text(std::string_view markdown) {
  std::string out(markdown);
  std::erase(out, '`');
  return out;
}

const char* get_variable(const char* name) {
  return std::getenv(name);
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

// `temporary` receives the data folder of --temporary.
Result<ServeOptions> gather_options(const ServeArguments& arguments, const MinioVariables& minio,
                                    std::unique_ptr<TemporaryFolder>& temporary) {
  io::PosixFileSystem files;
  OptionValues values;
  minio.read_into(values);
  // The variable is meant for clients too, so a value that is no address must not stop the start.
  const char* const host = get_variable("PUBSUB_EMULATOR_HOST");
  if (host != nullptr && notifications::service_url(host).ok()) {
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
  TRY_ASSIGN(ServeOptions options, values.resolve());
  if (options.temporary) {
    const size_t data = find_option_by_key("data").value();
    const bool inherited =
        arguments.values.at(data).empty() && is_inherited_temporary(options.data);
    const bool named = !inherited && !values.given("data").empty();
    TRY_ASSIGN(temporary, make_temporary_data(named ? options.data : ""));
    values.set(data, Layer::kCommandLine, {temporary->path()});
    TRY_ASSIGN(options, values.resolve());  // other paths derive from it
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
  return options;
}

void warn_about_settings(const ServeArguments& arguments, const MinioVariables& minio) {
  for (const UnknownVariable& one : unknown_variables(environ)) {
    log::warning(
        "variable.unknown",
        {{"name", one.name},
         {"note", one.nearest.empty() ? "it has no effect; see `strata serve --help-all`"
                                      : "it has no effect; did you mean " + one.nearest + "?"}});
  }
  const auto warn = [](std::string_view event, const std::vector<std::string>& names,
                       std::string_view note) {
    if (names.empty()) return;
    log::warning(event, {{"unused", fmt::format("{}", fmt::join(names, ", "))}, {"note", note}});
  };
  warn("minio.variables", minio.unused(arguments.of_minio),
       "set, and without effect in this program");
  warn("emulator.flags", arguments.without_effect, "this program lacks what they configure");
}

// Creates the certificate only once per data folder, so that clients can keep trusting it.
Status use_self_signed(io::FileSystem& files, ServeOptions& options) {
  TlsFiles& paths = options.tls_files;
  if (!paths.certificate.empty()) return {};
  paths.certificate = io::join_path(options.data, "self-signed.crt");
  paths.key = io::join_path(options.data, "self-signed.key");
  if (files.info(paths.certificate).ok()) return {};
  TRY(io::create_directories(files, options.data));
  std::vector<std::string> named = options.drives;
  named.push_back(options.kms_key_file);
  write_gitignore(files, options.data, named);
  TRY_ASSIGN(const tls::Identity made, tls::make_self_signed());
  TRY(io::write_file_atomic(files, paths.key, as_bytes(made.private_key_pem)));
  return io::write_file_atomic(files, paths.certificate, as_bytes(made.certificate_pem));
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

Result<Credentials> find_credentials(const ServeArguments& arguments, const MinioVariables& minio,
                                     ServeOptions& options) {
  std::map<std::string, std::string, std::less<>> of_aws;
  for (const char* name : {"AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"}) {
    // The suite that starts a link has set them for its clients.
    if (linked_name() == "minio") break;
    TRY_ASSIGN(of_aws[name], secret_variable(name));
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

// Prints the ready line that launchers of such a server wait for.
void announce_ready(const ServeArguments& arguments, Like like, const BannerInfo& info) {
  if (like == Like::kMinio) announce_as_minio(info, arguments.quiet || !arguments.of_minio);
}

ExitCode fail(const Error& error, ExitCode code) {
  print_error(error.message);
  return code;
}

void warn_about_reach(const ServeOptions& options) {
  if (options.nbd && !options.nbd->is_loopback()) {
    log::warning("nbd.reachable", {{"address", options.nbd->to_string()},
                                   {"note",
                                    "NBD has no authentication: whoever reaches this "
                                    "address can read and write every volume"}});
  }
}

void warn_about_attached_volumes(const ServeOptions& options) {
  io::PosixFileSystem files;
  for (const VolumeInUse& one : attached_in_use(files, options.data)) {
    log::warning(
        "volume.in_use_at_stop",
        {{"volume", one.volume}, {"device", one.device}, {"use", one.use}, {"advice", one.advice}});
  }
}

}  // namespace

ExitCode serve(const ServeArguments& arguments) {
  if (const std::optional<int> status = run_as_pid1()) return static_cast<ExitCode>(*status);
  if (const Status claimed = arguments.ready_fd ? claim_ready_fd(*arguments.ready_fd) : Status();
      !claimed.ok()) {
    return fail(claimed.error(), ExitCode::kUsage);
  }
  io::PosixFileSystem files;
  const Result<MinioVariables> minio = MinioVariables::read(files, minio_environment());
  if (!minio.ok()) return fail(minio.error(), ExitCode::kUsage);
  std::unique_ptr<TemporaryFolder> temporary;  // outlives the server
  Result<ServeOptions> options = gather_options(arguments, *minio, temporary);
  if (!options.ok()) return fail(options.error(), ExitCode::kUsage);
  log::start(options->log_level, options->log_format);
  if (const Status engine = ring::choose_engine(options->io); !engine.ok()) {
    return fail(engine.error().with_context("--io uring"), ExitCode::kFailed);
  }
  warn_about_settings(arguments, *minio);
  const Result<Credentials> credentials = find_credentials(arguments, *minio, *options);
  if (!credentials.ok()) return fail(credentials.error(), ExitCode::kUsage);
  trust_emulator_clients(*options, *credentials, !linked_name().empty());
  ScriptSetup setup(*options, *credentials);
  if (const Status found = setup.open(); !found.ok()) return fail(found.error(), ExitCode::kUsage);
  const Result<uint64_t> descriptors = prepare_process();
  if (!descriptors.ok()) return fail(descriptors.error(), ExitCode::kFailed);
  bound_allocator_memory();
  install_waiting_new_handler();
  StopSignals signals;
  warn_about_reach(*options);
  if (arguments.of_minio) add_buckets_of_folders(*options);
  if (const Status made = arguments.self_signed ? use_self_signed(files, *options) : Status();
      !made.ok()) {
    return fail(made.error(), ExitCode::kFailed);
  }

  InitScripts& scripts = setup.scripts();
  if (!scripts.run(InitStage::kBoot) || !scripts.run(InitStage::kStart)) return ExitCode::kOk;
  Result<std::unique_ptr<Server>> server = Server::start(*options, *credentials, scripts);
  if (!server.ok()) {
    const bool in_use = server.error().reason == kDataInUseReason;
    return fail(server.error(), in_use ? ExitCode::kDataInUse : ExitCode::kFailed);
  }
  record_data_folder(options->data);
  BannerInfo info = (*server)->banner_info();
  info.program = linked_name().empty() ? program_called_as() : "strata";
  info.can_compare = comparison_package().ok();
  std::ranges::move((*server)->health().broken_attachments(), std::back_inserter(info.warnings));
  const bool status_first = arguments.ready_fd == STDOUT_FILENO;
  if (!arguments.quiet && !status_first) print(banner(info));
  setup.set_endpoint(info.s3);
  if (scripts.run(InitStage::kReady)) {
    if (arguments.ready_fd) report_ready(*arguments.ready_fd, (*server)->status());
    if (!arguments.quiet && status_first) print(banner(info));
    if (!arguments.silent) {
      (*server)->announce_ready();
      announce_ready(arguments, options->like, info);
    }
    log::info("server.ready", {{"data", options->data},
                               {"ms", (*server)->status().ready_ms},
                               {"descriptors", *descriptors}});
  }
  release_free_memory();

  const int signal = signals.wait();
  log::info("server.stopping", {{"signal", signal == SIGTERM ? "SIGTERM" : "SIGINT"}});
  scripts.stop();
  signals.exit_hard_after(kStopBound);
  warn_about_attached_volumes(*options);
  (*server)->stop(Deadline::after(kDrainTime));
  server->reset();
  log::info("server.stopped");
  return ExitCode::kOk;
}

void add_serve_options(CLI::App& command, const std::shared_ptr<ServeArguments>& arguments) {
  shorten_help(command);
  command.add_option("--config", arguments->config, "TOML file with options (or STRATA_CONFIG)")
      ->type_name("FILE");
  command
      .add_option("--ready-fd", arguments->ready_fd,
                  "Once ready, write the status as a line of JSON to this descriptor")
      ->type_name("N")
      ->group(kMoreOptions);
  for (size_t i = 0; i < option_table().size(); ++i) {
    const OptionSpec& spec = option_table()[i];
    if (!spec.on_command_line) continue;
    const std::string_view fallback =
        spec.default_note.empty() ? spec.default_value : spec.default_note;
    const std::string help =
        fmt::format("{} (default: {})", plain_text(spec.help), plain_text(fallback));
    if (spec.value_name.empty()) {
      auto set = [arguments, i] { arguments->values.at(i) = {"on"}; };
      command.add_flag_callback(fmt::format("--{}", spec.name), set, help);
      continue;
    }
    CLI::Option* option =
        command.add_option(fmt::format("--{}", spec.name), arguments->values.at(i), help);
    option->type_name(std::string(spec.value_name))->allow_extra_args(false);
    if (!spec.usual) option->group(kMoreOptions);
    if (!spec.list) option->expected(1);
  }
}

void add_serve_command(CLI::App& program, CommandAction& chosen) {
  CLI::App* command = program.add_subcommand("serve", "Run the server until SIGTERM or SIGINT");
  command->footer(kServeFooter);
  const auto arguments = std::make_shared<ServeArguments>();
  add_serve_options(*command, arguments);
  command->callback([&chosen, arguments] { chosen = [arguments] { return serve(*arguments); }; });
}

}  // namespace strata::app
