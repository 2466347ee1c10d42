// The table of test endpoints, and their access checks.
#include "objstore/doors/control_doors.h"

#include <algorithm>
#include <array>

#include "common/access/owner.h"
#include "common/codec/json.h"
#include "common/front/control_route.h"
#include "objstore/s3/request/parsed_request.h"

namespace strata::doors {
namespace {

enum class Reach : uint8_t {
  kOwn,    // with all that is below it; also without --testing
  kBelow,  // with all that is below it
  kExact,
  kPost,  // a POST without a query, which means nothing to S3: a bucket can have that name
  kRoot,  // a GET that does not ask for the list of buckets as Google's clients do
};

struct Door {
  Port port;
  std::string_view path;
  Reach reach;
  std::string_view route;  // replaces the path; empty: respond "OK"
  std::string_view operation;
};

constexpr std::string_view kOwnPaths = "/_strata/v1";
constexpr std::string_view kResetRoute = "/v1/reset";

constexpr auto kDoors = std::to_array<Door>({
    {Port::kS3, kOwnPaths, Reach::kOwn, "/v1", "Control"},
    {Port::kS3, "/moto-api/reset", Reach::kPost, kResetRoute, "Reset"},
    {Port::kS3, "/_localstack/state/reset", Reach::kExact, kResetRoute, "Reset"},
    {Port::kS3, "/_localstack/state/s3/reset", Reach::kExact, kResetRoute, "Reset"},
    {Port::kS3, "/_floci/state/reset", Reach::kExact, kResetRoute, "Reset"},
    {Port::kS3, "/_ministack/reset", Reach::kExact, kResetRoute, "Reset"},
    {Port::kS3, "/_localstack/chaos", Reach::kBelow, "/v1/chaos", "Chaos"},
    {Port::kGcs, "/_internal/delete_all", Reach::kExact, kResetRoute, "Reset"},
    {Port::kGcs, "/_internal/reseed", Reach::kExact, kResetRoute, "Reset"},
    {Port::kGcs, "/retry_test", Reach::kBelow, "/v1/retry_test", "RetryTest"},
    {Port::kGcs, "/retry_tests", Reach::kExact, "/v1/retry_tests", "RetryTest"},
    {Port::kGcs, "/", Reach::kRoot, "", "Alive"},
});

// The other control routes are for the control socket and the console alone.
constexpr auto kOwnRoutes = std::to_array<std::string_view>(
    {"/v1/faults", "/v1/profiles", "/v1/requests", "/v1/cost", "/v1/clock", kResetRoute});

bool is_at_or_below(std::string_view path, std::string_view prefix) {
  return path.starts_with(prefix) && (path.size() == prefix.size() || path[prefix.size()] == '/');
}

bool has_field(const http::RequestHead& head, std::string_view name) {
  return head.fields.find(name) != nullptr;
}

bool leads_through(const Door& door, const http::RequestHead& head) {
  if (door.reach == Reach::kOwn || door.reach == Reach::kBelow) {
    return is_at_or_below(head.path, door.path);
  }
  if (head.path != door.path) return false;
  if (door.reach == Reach::kExact) return true;
  if (!head.query.empty()) return false;
  if (door.reach == Reach::kPost) return head.method == "POST";
  return head.method == "GET" && !has_field(head, "authorization") &&
         !has_field(head, "x-goog-project-id");
}

const Door* find_door(Port port, const Config& config, const http::RequestHead& head) {
  if (!config.testing && !head.path.starts_with(kOwnPaths)) return nullptr;
  const auto door = std::ranges::find_if(
      kDoors, [&](const Door& one) { return one.port == port && leads_through(one, head); });
  if (door == kDoors.end()) return nullptr;
  // Where the host names a bucket, the whole path is a key.
  const bool is_key = port == Port::kS3 &&
                      !s3::bucket_of_host(head.fields.get("host"), config.local.domains).empty();
  return is_key ? nullptr : &*door;
}

// Web pages may not call, not even same-origin ones, which could be objects uploaded by anyone.
bool is_from_page(const http::RequestHead& head) {
  const std::string_view site = head.fields.get("sec-fetch-site");
  if (has_field(head, "origin") || has_field(head, "referer")) return true;
  if (!site.empty() && site != "none") return true;
  // Old browsers send a form with none of these. Its content type does not tell: `curl -d` has it.
  return head.method == "POST" && head.fields.get("user-agent").starts_with("Mozilla/") &&
         head.fields.get("accept").find("text/html") != std::string_view::npos;
}

class DoorSteps final : public front::Steps {
 public:
  DoorSteps(front::Request& request, const Door& door, const Config& config)
      : Steps(request, "control"), door_(door), config_(config) {}

  async::Task<Status> identify() override {
    const http::RequestHead& head = request_.head;
    request_.summary.operation = door_.operation;
    request_.is_public = door_.route.empty();
    if (request_.is_public) co_return Status();
    if (is_from_page(head)) {
      co_return Error(Code::kPermissionDenied, "Web pages may not call this API.");
    }
    route_ = std::string(door_.route) + head.path.substr(door_.path.size());
    if (door_.reach == Reach::kOwn) CO_TRY(check_own_route());
    why_signed_ = config_.testing ? wire::why_not_local(config_.local, head)
                                  : "Sign this request with the owner's key (curl --aws-sigv4 "
                                    "aws:amz:us-east-1:s3), or start the server with --testing.";
    request_.is_public = why_signed_.empty();
    CO_TRY_ASSIGN(body_, co_await http::read_all(request_.body, codec::kJsonRequestBytesMax));
    co_return Status();
  }

  Status authenticate() override {
    if (!request_.head.fields.get("authorization").starts_with("AWS4-")) {
      return Error(Code::kPermissionDenied, why_signed_);
    }
    TRY_ASSIGN(front::Sender sender, config_.authenticate(request_.head, body_));
    request_.caller = std::move(sender.caller);
    return {};
  }

  async::Task<Status> authorize() override {
    if (access::is_owner(*request_.caller.principal, config_.owner)) co_return Status();
    co_return Error(Code::kPermissionDenied, "Only the owner's own key may call this API.");
  }

  front::AnswerTask run() override {
    if (door_.route.empty()) co_return front::text_answer(200, "text/plain", "OK");
    async::MemorySource body{as_bytes(body_)};
    Result<front::Answer> answer = co_await config_.call(request_.head.method, route_, body);
    co_return std::move(answer);
  }

  [[nodiscard]] front::WireError word(const Error& error) const override {
    const bool unknown = error.code == Code::kUnauthenticated;
    return {unknown ? 403 : front::control_status(error.code), code_name(error.code),
            error.message};
  }

  [[nodiscard]] front::Answer render(const front::WireError& error,
                                     const http::Fields& /*told*/) const override {
    return front::text_answer(error.status, "application/json",
                              front::control_error_body(error.code, error.message));
  }

 private:
  [[nodiscard]] Status check_own_route() const {
    const auto is_it = [this](std::string_view route) { return is_at_or_below(route_, route); };
    if (std::ranges::none_of(kOwnRoutes, is_it)) {
      return Error(
          Code::kNotFound,
          "Below /_strata/v1/ there are faults, profiles, requests, cost, clock and reset.");
    }
    if (request_.head.query.empty()) return {};
    return Error(Code::kInvalidArgument, "This API takes no query: send JSON in the body.");
  }

  const Door& door_;
  const Config& config_;
  std::string route_;
  std::string why_signed_;  // why a signature is required; empty: it is not
  std::string body_;
};

}  // namespace

async::Task<front::Dialect*> ControlDoors::choose(const http::RequestHead& head) {
  // No coroutine of its own: nearly every request is the API's.
  return find_door(port_, config_, head) == nullptr ? api_.choose(head) : Dialect::choose(head);
}

std::unique_ptr<front::Steps> ControlDoors::begin(front::Request& request) {
  const Door* const door = find_door(port_, config_, request.head);
  // A request rejected by the HTTP layer has no path, and gets the API's error format.
  if (door == nullptr) return api_.begin(request);
  return std::make_unique<DoorSteps>(request, *door, config_);
}

}  // namespace strata::doors
