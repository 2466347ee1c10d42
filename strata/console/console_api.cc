// Routes console requests, after checking their origin, session and administrator rights.
#include "strata/console/console_api.h"

#include <fmt/format.h>

#include <array>
#include <nlohmann/json.hpp>

#include "common/base/codec/json.h"
#include "common/gateway/parameters.h"
#include "strata/console/comparison_calls.h"
#include "strata/console/console_response.h"
#include "strata/console/page.h"
#include "strata/console/presign.h"
#include "strata/console/queue_calls.h"
#include "strata/console/volume_images.h"
#include "strata/console/web_origin.h"
#include "strata/console/zip_download.h"
#include "strata/routes/volumes.h"

namespace strata::app {
namespace {

constexpr std::string_view kControlPrefix = "/console/control";
constexpr uint64_t kRequestsShown = 512;  // the newest of the journal

bool is_below(std::string_view path, std::string_view folder) {
  return path.starts_with(folder) && (path.size() == folder.size() || path[folder.size()] == '/');
}

// Static files have a dot in their first path segment; API routes do not.
bool is_page_file(std::string_view path) {
  constexpr std::string_view kFiles = "/console/";
  if (path == "/") return true;
  if (!path.starts_with(kFiles)) return false;
  path.remove_prefix(kFiles.size());
  return path.find('/') == std::string_view::npos && path.find('.') != std::string_view::npos;
}

struct ShownRequest : gateway::JournalRecord {
  JSON_FIELDS(ShownRequest, id, time_ms, api, method, path, operation, status, error,
              named("duration_us", elapsed_us), bytes_in, bytes_out, access_key, caller)
};

nlohmann::json requests_after(const gateway::Journal& requests, std::string_view query) {
  const Result<gateway::Parameters> asked = gateway::Parameters::parse(query);
  const uint64_t seen = asked.ok() ? parse_u64(asked->get("after")).value_or(0) : 0;
  const uint64_t older = std::max(requests.last_id(), kRequestsShown) - kRequestsShown;
  const gateway::JournalPage page = requests.after(std::max(seen, older), kRequestsShown);
  nlohmann::json list = nlohmann::json::array();
  for (const gateway::JournalRecord& one : page.records) {
    list.push_back(codec::write_json(ShownRequest{one}));
  }
  return {{"requests", std::move(list)}, {"last", page.last_id}};
}

gateway::ResponseTask at_once(Result<gateway::Response> response) {
  co_return std::move(response);
}

}  // namespace

class ConsoleApi::Handler final : public ControlApiHandler {
 public:
  Handler(gateway::Request& request, ConsoleApi& console)
      : ControlApiHandler(request, gateway::kConsoleApi),
        console_(console),
        info_(console.info_),
        head_(request.head),
        path_(head_.path) {}

  async::Task<Status> identify() override {
    request_.summary.operation = call_.name;
    request_.is_public = call_.access == Access::kAnybody || call_.access == Access::kOwnPage;
    if (call_.access == Access::kAnybody) co_return Status();
    if (!is_safe_enough()) {
      co_return Error(Code::kPermissionDenied, kInsecureReason,
                      "over a network the console needs TLS: start the server with --tls-cert and "
                      "--tls-key, name the proxy that ends TLS with --trusted-proxy, forward the "
                      "port to your own machine, or allow it with --console insecure");
    }
    if (!is_from_own_page(head_, path_ == "/console/zip" ? SentBy::kForm : SentBy::kScript)) {
      co_return Error(Code::kPermissionDenied, kForeignOriginReason,
                      "only the console's own page may ask for this");
    }
    if (request_.is_public) co_return Status();
    CO_TRY_ASSIGN(who_, co_await console_.sign_in_.who(head_));
    co_return Status();
  }

  Status authenticate() override {
    if (!who_) return Error(Code::kUnauthenticated, kSignedOutReason, "sign in first");
    // This principal is only for the record: each call is authorized by the session's key.
    auto named = std::make_shared<access::Principal>();
    named->arn = who_->arn;
    request_.caller.principal = std::move(named);
    return {};
  }

  async::Task<Status> authorize() override {
    if (console_.sign_in_.has_ended(*who_)) {
      co_return Error(Code::kPermissionDenied,
                      "this session was revoked, or its key has ended: reload the page to sign in");
    }
    if (call_.access != Access::kUser && !console_.sign_in_.is_administrator(*who_, head_)) {
      co_return Error(Code::kPermissionDenied,
                      "this is for administrators: the owner's key, or one whose policies "
                      "allow strata:Administer");
    }
    if (is_below(path_, std::string(kControlPrefix).append(routes::kAddImageFile.info.path))) {
      co_return Error(Code::kPermissionDenied,
                      "files of the server's machine become volumes by its command line only");
    }
    co_return Status();
  }

  gateway::ResponseTask run() override { return call_.run(*this); }

  [[nodiscard]] gateway::ApiError map_error(const Error& error) const override {
    constexpr auto kOwn =
        std::to_array<std::pair<std::string_view, int>>({{kInvalidRequestReason, 400},
                                                         {kSignedOutReason, 401},
                                                         {kInsecureReason, 403},
                                                         {kForeignOriginReason, 403},
                                                         {kTooManyTriesReason, 429}});
    for (const auto& [reason, status] : kOwn) {
      if (error.reason == reason) return {status, reason, error.message};
    }
    return ControlApiHandler::map_error(error);
  }

  void add_common_headers(http::Headers& headers) const override {
    headers.set("x-content-type-options", "nosniff");
    if (!request_.summary.error.empty() || is_below(path_, kControlPrefix)) {
      headers.set("cache-control", "no-store");
    }
  }

 private:
  // Each needs what the one before it needs, too.
  enum class Access : uint8_t { kAnybody, kOwnPage, kUser, kAdministrator };

  struct Call {
    std::string_view path;
    Access access;
    gateway::ResponseTask (*run)(Handler&);
    bool with_subpaths = false;
    std::string_view name = "ConsoleCall";
  };

  static Call find_call(std::string_view path) {
    static constexpr Call kCalls[] = {
        {"/console/info", Access::kAnybody, [](Handler& h) { return at_once(h.info_response()); },
         false, "ConsoleInfo"},
        {"/console/session", Access::kOwnPage,
         [](Handler& h) { return h.console_.sign_in_.handle(h.request_); }},
        {"/console/s3", Access::kUser,
         [](Handler& h) { return h.console_.calls_.pass(h.request_, h.who_->keys); }},
        {"/console/iam", Access::kUser,
         [](Handler& h) { return h.console_.calls_.pass_form(h.request_, h.who_->keys); }},
        {kQueuesPath, Access::kUser,
         [](Handler& h) {
           return handle_queue_call(h.request_, h.console_.queue_calls_, h.who_->keys, h.s3_url());
         },
         true},
        {"/console/zip", Access::kUser,
         [](Handler& h) { return handle_zip(h.request_, h.console_.calls_, h.who_->keys); }},
        {"/console/presign", Access::kUser, [](Handler& h) { return h.presign(); }},
        {kControlPrefix, Access::kAdministrator, [](Handler& h) { return h.control(); }, true},
        {"/console/requests", Access::kAdministrator,
         [](Handler& h) {
           return at_once(json_response(200, requests_after(h.deps_.requests, h.head_.query)));
         }},
        {kComparePath, Access::kAdministrator,
         [](Handler& h) { return handle_comparison(h.request_, h.deps_.comparison, h.deps_.pool); },
         true},
        {kImagesPath, Access::kAdministrator,
         [](Handler& h) { return handle_image_jobs(h.request_, h.console_.images_); }},
        {kVolumeImagesPath, Access::kAdministrator,
         [](Handler& h) { return handle_volume_image(h.request_, h.console_.images_); }, true},
    };
    if (is_page_file(path)) {
      return {path, Access::kAnybody, [](Handler& h) { return at_once(h.show_page()); }, false,
              "ConsolePage"};
    }
    for (const Call& call : kCalls) {
      if (call.with_subpaths ? is_below(path, call.path) : path == call.path) return call;
    }
    return {path, Access::kAdministrator, [](Handler& h) {
              return at_once(Error(Code::kNotFound, "the console has no " + h.path_));
            }};
  }

  [[nodiscard]] gateway::ResponseTask control() {
    request_.summary.operation = "Control";
    return deps_.control.call(gateway::Channel::kConsole, head_.method,
                              path_.substr(kControlPrefix.size()), request_.body);
  }

  [[nodiscard]] bool is_safe_enough() const { return info_.insecure || is_safe(head_); }

  [[nodiscard]] gateway::Response show_page() const {
    const std::string_view host = head_.headers.get("host");
    gateway::Response response;
    if (path_ == "/" && info_.tls && !host.empty() && !is_safe_enough()) {
      response.head.status = 307;
      response.head.headers.add("location", fmt::format("https://{}/", host));
    } else if (head_.method != "GET" && head_.method != "HEAD") {
      response.head.status = 405;
      response.head.headers.add("allow", "GET, HEAD");
    } else {
      response = page_response(path_);
    }
    return response;
  }

  // "http://HOST:PORT", as the browser's machine can reach it; empty without S3.
  [[nodiscard]] std::string s3_url() const {
    if (!info_.s3) return {};
    if (!info_.s3_public_url.empty()) return info_.s3_public_url;
    HostPort address = *info_.s3;
    if (address.host.empty() || address.host == "0.0.0.0" || address.host == "::") {
      // S3 listens on a wildcard address, so use the host by which the browser reached this port.
      const Result<HostPort> found = parse_host_port(head_.headers.get("host"));
      address.host = found.ok() && !found->host.empty() ? found->host : "127.0.0.1";
    }
    return (info_.s3_tls ? "https://" : "http://") + address.to_string();
  }

  [[nodiscard]] gateway::Response info_response() const {
    return json_response(200, {{"version", info_.version},
                               {"secure", is_safe_enough()},
                               {"region", info_.region},
                               {"ceph", deps_.kv_store->is_shared()},
                               {"s3_url", s3_url()}});
  }

  [[nodiscard]] gateway::ResponseTask presign() const {
    CO_TRY_ASSIGN(const std::string body,
                  co_await http::read_all(request_.body, codec::kJsonRequestBytesMax));
    const std::string base = s3_url();
    if (base.empty()) co_return Error(Code::kUnsupported, "this server has no S3 port (--s3 off)");
    CO_TRY_ASSIGN(const PresignSpec spec, parse_presign_spec(body));
    const auto now = std::chrono::floor<std::chrono::seconds>(deps_.clock.wall_now());
    nlohmann::json reply;
    CO_TRY_ASSIGN(reply["url"], presigned_link(spec, base, who_->keys, info_.region, now));
    co_return json_response(200, reply);
  }

  ConsoleApi& console_;
  const ConsoleDeps& deps_ = console_.deps_;
  const ConsoleInfo& info_;
  const http::RequestHead& head_;
  const std::string& path_;
  const Call call_ = find_call(path_);
  std::shared_ptr<const SignedIn> who_;
};

ConsoleApi::ConsoleApi(ConsoleDeps deps, ConsoleInfo info)
    : deps_(std::move(deps)),
      info_(std::move(info)),
      jobs_(*deps_.kv_store, deps_.loops, [this] { return deps_.images.list(); }),
      images_{deps_.control, deps_.pool, deps_.images, jobs_, deps_.data, deps_.open_volume},
      calls_(deps_.s3, deps_.clock, info_.region),
      queue_calls_(deps_.queues, deps_.clock, info_.region),
      sign_in_(calls_, *deps_.kv_store, deps_.random, deps_.secret, deps_.administers,
               deps_.stamp_of) {}

async::Task<gateway::Protocol*> ConsoleApi::choose(const http::RequestHead& head) {
  co_return head.path == "/" || is_below(head.path, "/console") ? this : &deps_.others;
}

std::unique_ptr<gateway::Handler> ConsoleApi::begin(gateway::Request& request) {
  // A request that the HTTP layer rejected has no path; it fails as it would without the console.
  if (request.head.path.empty()) return deps_.others.begin(request);
  return std::make_unique<Handler>(request, *this);
}

}  // namespace strata::app
