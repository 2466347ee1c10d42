// Sign-in, sign-out, session cookies, and throttling of failed attempts.
#include "strata/console/sign_in.h"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "common/base/codec/json.h"
#include "common/base/codec/json_fields.h"
#include "common/base/codec/xml.h"
#include "common/base/log.h"
#include "strata/console/console_response.h"
#include "strata/console/web_origin.h"

namespace strata::app {
namespace {

constexpr size_t kSignInBytesMax = 8 * kKiB;
constexpr const char* kWhoAmI = "Action=GetCallerIdentity&Version=2011-06-15";
// Marks a request as background polling by an open page.
constexpr std::string_view kOnlyNews = "news";

struct SignInRequest {
  sigv4::Keys keys;
  JSON_FIELDS(SignInRequest, required(keys.access_key), required(keys.secret), keys.session_token)
};

std::string session_header(const http::RequestHead& request, std::string_view token) {
  const bool secure = http::address_of_request(request).starts_with("https:");
  return fmt::format("{}={}; Path=/; HttpOnly; SameSite=Strict{}{}", session_cookie(request), token,
                     secure ? "; Secure" : "", token.empty() ? "; Max-Age=0" : "");
}

}  // namespace

Result<sigv4::Keys> read_sign_in(std::string_view json) {
  TRY_ASSIGN(const nlohmann::json tree, codec::parse_json(json, kSignInBytesMax));
  TRY_ASSIGN(const auto request, codec::read_json<SignInRequest>(tree));
  const sigv4::Keys& keys = request.keys;
  if (keys.access_key.empty() || keys.secret.empty()) {
    return Error(Code::kInvalidArgument, "an access key and its secret are needed");
  }
  return keys;
}

async::Task<Result<std::shared_ptr<const SignedIn>>> SignIn::who(const http::RequestHead& request) {
  return sessions_.find(session_token(request, shared_),
                        request.headers.get(kConsoleHeader) != kOnlyNews);
}

bool SignIn::has_ended(const SignedIn& who) const {
  return who.key_stamp.empty() || who.key_stamp != stamp_of_(who.keys.access_key);
}

gateway::Response SignIn::session_response(const SignedIn& who,
                                           const http::RequestHead& head) const {
  return json_response(200, {{"user", who.user},
                             {"account", who.account},
                             {"root", who.is_root()},
                             {"administrator", is_administrator(who, head)}});
}

gateway::ResponseTask SignIn::handle(const gateway::Request& request) {
  const http::RequestHead& head = request.head;
  if (head.method == "POST") {
    Result<gateway::Response> response = co_await sign_in(request);
    co_return std::move(response);
  }
  if (head.method == "DELETE") {
    const std::string token = session_token(head, shared_);
    CO_TRY(co_await sessions_.close(token));
    gateway::Response response = json_response(200, nlohmann::json::object());
    response.head.headers.add("set-cookie", session_header(head, ""));
    co_return std::move(response);
  }
  CO_TRY_ASSIGN(const std::shared_ptr<const SignedIn> known, co_await who(head));
  if (!known || has_ended(*known)) {
    co_return Error(Code::kUnauthenticated, kSignedOutReason, "nobody is signed in");
  }
  co_return session_response(*known, head);
}

async::Task<Result<SignedIn>> SignIn::identify(const gateway::Request& request,
                                               sigv4::Keys keys) const {
  // Taken first, so that a change of the key during the call ends the session.
  std::string stamp = stamp_of_(keys.access_key);
  const InternalCall call{.method = "POST", .body = kWhoAmI, .service = "sts"};
  CO_TRY_ASSIGN(const gateway::Response response, co_await calls_.send(request, keys, call));
  if (response.head.status != 200) {
    co_return Error(Code::kPermissionDenied, "the access key or its secret is wrong");
  }
  CO_TRY_ASSIGN(const codec::XmlElement xml, codec::parse_xml(response.body));
  const codec::XmlElement* const result = xml.child("GetCallerIdentityResult");
  if (result == nullptr) co_return Error(Code::kInternal, "the server does not say who that is");
  SignedIn who;
  who.arn = result->child_text("Arn");
  who.account = result->child_text("Account");
  who.user = who.is_root() ? "root" : who.arn.substr(who.arn.rfind('/') + 1);
  who.keys = std::move(keys);
  who.key_stamp = std::move(stamp);
  co_return std::move(who);
}

gateway::ResponseTask SignIn::sign_in(const gateway::Request& request) {
  const std::string& address = request.head.client;
  CO_TRY_ASSIGN(const std::string body, co_await http::read_all(request.body, kSignInBytesMax));
  const async::KeyMutex::Guard turn = co_await tries_.lock_address(address);
  CO_TRY_ASSIGN(const std::chrono::seconds wait, co_await tries_.delay_for(address));
  if (wait.count() > 0) {
    gateway::Response response;
    response.head.headers.add("retry-after", std::to_string(wait.count()));
    response.error = Error(
        Code::kBusy, kTooManyTriesReason,
        fmt::format("too many wrong secrets came from here: try again in {} s", wait.count()));
    co_return std::move(response);
  }
  CO_TRY_ASSIGN(sigv4::Keys keys, read_sign_in(body));
  const std::string access_key = keys.access_key;
  Result<SignedIn> who = co_await identify(request, std::move(keys));
  if (!who.ok()) {
    log::warning("console.sign_in_refused", {{"peer", address}, {"access_key", access_key}});
    CO_TRY(co_await tries_.failed(address));
    co_return std::move(who).error();
  }
  CO_TRY(co_await tries_.succeeded(address));
  CO_TRY_ASSIGN(const std::string token, co_await sessions_.open(*who));
  log::info("console.signed_in", {{"peer", address}, {"who", who->arn}});
  gateway::Response response = session_response(*who, request.head);
  response.head.headers.add("set-cookie", session_header(request.head, token));
  co_return std::move(response);
}

}  // namespace strata::app
