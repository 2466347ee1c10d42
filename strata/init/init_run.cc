// Executes an InitPlan through a temporary S3 listener, and records that it was applied.
#include "strata/init/init_run.h"

#include <fmt/format.h>

#include "common/auth/sigv4/client.h"
#include "common/base/codec/text.h"
#include "common/base/codec/xml.h"
#include "common/base/digest/checksum.h"
#include "common/base/log.h"
#include "common/base/user_input.h"
#include "common/gateway/web_server.h"
#include "common/net/http/client.h"
#include "common/runtime/io/movable_clock.h"
#include "objstore/object/run_once.h"
#include "objstore/services/iam/user_admin.h"
#include "strata/init/init_differences.h"
#include "strata/init/init_events.h"
#include "strata/init/init_plan.h"
#include "strata/init/init_uploads.h"

namespace strata::app {
namespace {

constexpr std::chrono::seconds kInitCallTimeout{60};
constexpr std::string_view kDoneFile = "init.done";  // holds the digest of what was carried out
constexpr std::string_view kHost = "localhost";

class Init {
 public:
  Init(const InitDeps& deps, std::string socket) : deps_(deps), socket_(std::move(socket)) {}

  [[nodiscard]] Status run(const InitPlan& plan, const std::string& folder,
                           bool done_elsewhere) const {
    for (const InitVolume& volume : plan.volumes) {
      if (!done_elsewhere || !volume.in_cluster) TRY(add_volume(volume));
    }
    if (done_elsewhere) return {};
    for (const InitCall& call : plan.buckets) TRY(carry_out(call));
    TRY(set_up_events(plan, deps_, [this](const InitCall& call) { return carry_out(call); }));
    for (const InitUser& user : plan.users) TRY(add_user(user, folder));
    for (const InitCall& call : plan.user_policies) TRY(carry_out(call));
    for (const InitUpload& upload : plan.uploads) {
      TRY(upload_folder(upload, folder, deps_.replace,
                        [this](const InitCall& call) { return send(call); }));
    }
    return {};
  }

 private:
  [[nodiscard]] Result<http::ClientResponse> send(const InitCall& call) const;
  [[nodiscard]] Status carry_out(const InitCall& call) const;
  [[nodiscard]] Status add_user(const InitUser& user, const std::string& folder) const;
  [[nodiscard]] Status add_volume(const InitVolume& volume) const;

  const InitDeps& deps_;
  const std::string socket_;
};

Result<http::ClientResponse> Init::send(const InitCall& call) const {
  const std::string digest = digest::sha256(as_bytes(call.body));
  sigv4::ClientRequest request{
      .method = call.method, .path = call.target, .query = call.query, .headers = call.headers};
  request.headers.emplace_back("host", kHost);
  if (call.service == "s3" && !call.body.empty()) {
    request.headers.emplace_back("x-amz-checksum-sha256", codec::to_base64(digest));
  }
  const auto now = std::chrono::floor<std::chrono::seconds>(io::real_now(deps_.access.clock));
  const sigv4::Keys keys{deps_.owner.user, deps_.owner.password, ""};
  TRY(sigv4::sign_request(request, keys, deps_.region, now, codec::to_hex(digest), call.service));
  TRY_ASSIGN(UniqueFd socket, async::connect_unix(socket_));
  const std::string target =
      call.query.empty() ? call.target : fmt::format("{}?{}", call.target, call.query);
  return http::call_over(std::move(socket), {.method = call.method,
                                             .target = target,
                                             .headers = request.headers,
                                             .body = as_bytes(call.body),
                                             .deadline = Deadline::after(kInitCallTimeout)});
}

Status Init::carry_out(const InitCall& call) const {
  if (!call.only_if.empty()) {
    InitCall probe;
    probe.method = "GET";
    probe.target = call.target;
    probe.query = call.query;
    TRY_ASSIGN(const http::ClientResponse now, send(probe));
    if (now.status < 300 && now.body.find(call.only_if) == std::string::npos) return {};
  }
  TRY_ASSIGN(const http::ClientResponse response, send(call));
  if (response.status < 300) return {};
  const auto xml = codec::parse_xml(response.body);
  std::string code;
  std::string message = "no reason given";
  if (xml.ok()) {
    const codec::XmlElement* const inner = xml->child("Error");  // IAM's errors lie one deeper
    const codec::XmlElement& error = inner == nullptr ? *xml : *inner;
    code = error.child_text("Code");
    message = error.child_text("Message");
  }
  if (!call.fine.empty() && code == call.fine) return {};
  return Error(code_of_refusal(response.status),
               fmt::format("{}: {} ({})", call.what, message, code));
}

Status Init::add_user(const InitUser& user, const std::string& folder) const {
  iam::NewUser wanted;
  wanted.account = deps_.access.directory.owner_account();
  wanted.name = user.name;
  wanted.policies = user.policies;
  wanted.access_key = user.access_key;
  TRY_ASSIGN(wanted.secret, secret_of(user, folder, deps_.files));
  const Result<iam::User> made =
      deps_.access.loops.run(iam::make_user(deps_.access.directory, std::move(wanted),
                                            deps_.access.clock.wall_now(), deps_.access.random));
  if (made.ok() || made.error().code == Code::kAlreadyExists) return {};
  return made.error().with_context("user " + user.name);
}

Status Init::add_volume(const InitVolume& volume) const {
  const auto made = deps_.volumes.create(
      volume.name, volume.size_bytes,
      {.provision = {.sector_bytes = volume.sector_bytes}, .in_cluster = volume.in_cluster});
  if (made.ok() || made.error().code == Code::kAlreadyExists) return {};
  return made.error().with_context("volume " + volume.name);
}

}  // namespace

Status run_init(const std::string& init, const InitDeps& deps) {
  std::string text = init;
  std::string name = "the document of --init";
  std::string folder = ".";
  if (!is_init_text(init)) {
    const Result<ByteVector> bytes = io::read_file(deps.files, init, kInitBytesMax);
    if (!bytes.ok()) return Error(Code::kInvalidArgument, "--init: " + bytes.error().message);
    text = to_string(*bytes);
    name = init;
    folder = io::parent_path(init);
  }
  const std::string digest = codec::to_hex(digest::sha256(as_bytes(text)));
  const std::string done_path = io::join_path(deps.data, kDoneFile);
  const auto done = io::read_file(deps.files, done_path, 2 * digest.size());
  const object::RunOnce once{deps.access.objects, deps.access.loops, "set-up", digest};
  const Result<InitPlan> read = read_init_document(decode_text_file(text), name);
  if (done.ok() && as_text(*done) == digest && !deps.again && !deps.replace) {
    once.record_if_missing();
    if (read.ok()) warn_about_changed_files(*read, folder, done_path, deps);
    return {};
  }

  if (!read.ok()) return read.error();
  const InitPlan& plan = *read;
  if (!deps.again) warn_about_stale_objects(plan, folder, deps);
  const std::string socket = io::join_path(deps.data, "init.sock");
  TRY_ASSIGN(async::Listener listener, async::Listener::unix_socket(socket, 0600));
  metrics::Registry registry;  // not the server's, which would outlive the listener's gauges
  gateway::WebServer server("init", deps.access.loops, std::move(listener), deps.s3, registry,
                            http::ServerLimits{});
  server.start();
  const auto apply = std::bind_front(&Init::run, Init(deps, socket), plan, folder);
  const Status made = deps.replace ? apply(false) : once.run(apply);
  server.stop(Deadline::after(kInitCallTimeout));
  (void)deps.files.remove_file(socket);  // the next start would replace it
  if (!made.ok()) return made.error().with_context(name);
  if (deps.replace) return {};
  if (!deps.again) warn_about_kept_state(plan, folder, deps);
  log::info("init.done", {{"buckets", plan.bucket_entries.size()},
                          {"users", plan.users.size()},
                          {"volumes", plan.volumes.size()}});
  return io::write_file_atomic(deps.files, done_path, as_bytes(digest));
}

}  // namespace strata::app
