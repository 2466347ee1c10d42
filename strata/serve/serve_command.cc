// strata serve: starts the server, announces it, and stops it on a signal.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <csignal>
#include <memory>

#include "common/base/log.h"
#include "common/net/tls/self_signed.h"
#include "common/runtime/io/posix_file_system.h"
#include "strata/attach/attach.h"
#include "strata/base/commands.h"
#include "strata/base/comparison_package.h"
#include "strata/base/find_server.h"
#include "strata/base/git_ignore.h"
#include "strata/base/short_help.h"
#include "strata/base/terminal.h"
#include "strata/init/pid1.h"
#include "strata/options/credentials.h"
#include "strata/options/normalize.h"
#include "strata/options/options.h"
#include "strata/serve/allocator.h"
#include "strata/serve/bucket_folders.h"
#include "strata/serve/emulator_arguments.h"
#include "strata/serve/minio_output.h"
#include "strata/serve/minio_variables.h"
#include "strata/serve/process.h"
#include "strata/serve/program_names.h"
#include "strata/serve/ready_fd.h"
#include "strata/serve/script_setup.h"
#include "strata/serve/serve.h"
#include "strata/serve/serve_settings.h"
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
    "The owner's keys come from STRATA_ROOT_USER and STRATA_ROOT_PASSWORD.\n"
    "docs/reference/options.md has the table; docs/reference/configuration.md explains TLS,\n"
    "credentials and the defaults of --like.\n"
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
  std::ranges::for_each(arguments.warnings, log_option_warning);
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

ExitCode fail(const Error& error, ExitCode code) {
  print_error(error.message);
  return code;
}

ExitCode exit_code_of_start(const Error& error) {
  if (error.reason == kDataInUseReason) return ExitCode::kDataInUse;
  return error.reason == kBadOptionReason ? ExitCode::kUsage : ExitCode::kFailed;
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

// Prints the banner, runs the scripts of ready.d, and then tells whoever waits for the server.
// False if a stop interrupted the scripts.
bool set_up_and_announce(const ServeArguments& arguments, Like like, Server& server,
                         ScriptSetup& setup) {
  BannerInfo info = server.banner_info();
  info.program = linked_name().empty() ? program_called_as() : "strata";
  info.can_compare = comparison_package().ok();
  std::ranges::move(server.health().broken_attachments(), std::back_inserter(info.warnings));
  const bool status_first = arguments.ready_fd == STDOUT_FILENO;
  if (!arguments.quiet && !status_first) print(banner(info));
  setup.set_endpoint(info.s3);
  if (!setup.scripts().run(InitStage::kReady)) return false;
  if (arguments.ready_fd) report_ready(*arguments.ready_fd, server.status());
  if (!arguments.quiet && status_first) print(banner(info));
  if (arguments.silent) return true;
  server.announce_ready();
  if (like == Like::kMinio) announce_as_minio(info, arguments.quiet || !arguments.of_minio);
  return true;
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
  std::ranges::for_each(options->warnings, log_option_warning);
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
  if (!server.ok()) return fail(server.error(), exit_code_of_start(server.error()));
  record_data_folder(options->data);
  if (set_up_and_announce(arguments, options->like, **server, setup)) {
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
      // The value is "true", or what follows the sign in --testing=off.
      auto set = [arguments, i](const std::string& value) {
        arguments->values.at(i).assign(1, value);
      };
      command.add_flag(fmt::format("--{}", spec.name), help)->each(set);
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
