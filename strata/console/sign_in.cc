// Sign-in, sign-out, session cookies, and throttling of failed attempts.
#include "strata/console/sign_in.h"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "common/base/log.h"
#include "common/codec/json.h"
#include "common/codec/xml.h"
#include "strata/console/console_answer.h"
#include "strata/console/web_origin.h"

namespace strata::roof {
namespace {

constexpr size_t kSignInBytesMax = 8 * kKiB;
constexpr const char* kWhoAmI = "Action=GetCallerIdentity&Version=2011-06-15";
// Marks a request as background polling by an open page.
constexpr std::string_view kOnlyNews = "news";

std::string session_field(const http::RequestHead& request, std::string_view token) {
  const bool secure = http::address_of_request(request).starts_with("https:");
  return fmt::format("{}={}; Path=/; HttpOnly; SameSite=Strict{}{}", session_cookie(request), token,
                     secure ? "; Secure" : "", token.empty() ? "; Max-Age=0" : "");
}

}  // namespace

Result<sigv4::Keys> read_sign_in(std::string_view json) {
  TRY_ASSIGN(const nlohmann::json request, codec::parse_json(json, kSignInBytesMax));
  sigv4::Keys keys;
  TRY_ASSIGN(keys.access_key, codec::json_string(request, "access_key"));
  TRY_ASSIGN(keys.secret, codec::json_string(request, "secret"));
  if (request.contains("session_token")) {
    TRY_ASSIGN(keys.session_token, codec::json_string(request, "session_token"));
  }
  if (keys.access_key.empty() || keys.secret.empty()) {
    return Error(Code::kInvalidArgument, "an access key and its secret are needed");
  }
  return keys;
}

async::Task<Result<std::shared_ptr<const SignedIn>>> SignIn::who(const http::RequestHead& request) {
  return sessions_.find(session_token(request, shared_),
                        request.fields.get(kConsoleField) != kOnlyNews);
}

front::Answer SignIn::tell(const SignedIn& who, const http::RequestHead& head) const {
  return json_answer(200, {{"user", who.user},
                           {"account", who.account},
                           {"root", who.is_root()},
                           {"administrator", is_administrator(who, head)}});
}

front::AnswerTask SignIn::answer(const front::Request& request) {
  const http::RequestHead& head = request.head;
  if (head.method == "POST") {
    Result<front::Answer> answer = co_await sign_in(request);
    co_return std::move(answer);
  }
  if (head.method == "DELETE") {
    const std::string token = session_token(head, shared_);
    CO_TRY(co_await sessions_.close(token));
    front::Answer answer = json_answer(200, nlohmann::json::object());
    answer.head.fields.add("set-cookie", session_field(head, ""));
    co_return std::move(answer);
  }
  CO_TRY_ASSIGN(const std::shared_ptr<const SignedIn> known, co_await who(head));
  if (!known) co_return Error(Code::kUnauthenticated, kSignedOutReason, "nobody is signed in");
  co_return tell(*known, head);
}

async::Task<Result<SignedIn>> SignIn::identify(const front::Request& request,
                                               sigv4::Keys keys) const {
  const OwnCall call{.method = "POST", .body = kWhoAmI, .service = "sts"};
  CO_TRY_ASSIGN(const front::Answer answer, co_await calls_.ask(request, keys, call));
  if (answer.head.status != 200) {
    co_return Error(Code::kPermissionDenied, "the access key or its secret is wrong");
  }
  CO_TRY_ASSIGN(const codec::XmlElement xml, codec::parse_xml(answer.body));
  const codec::XmlElement* const result = xml.child("GetCallerIdentityResult");
  if (result == nullptr) co_return Error(Code::kInternal, "the server does not say who that is");
  SignedIn who;
  who.arn = result->child_text("Arn");
  who.account = result->child_text("Account");
  who.user = who.is_root() ? "root" : who.arn.substr(who.arn.rfind('/') + 1);
  who.keys = std::move(keys);
  co_return std::move(who);
}

front::AnswerTask SignIn::sign_in(const front::Request& request) {
  const std::string& address = request.head.client;
  CO_TRY_ASSIGN(const std::string body, co_await http::read_all(request.body, kSignInBytesMax));
  const async::KeyMutex::Guard turn = co_await tries_.turn_of(address);
  CO_TRY_ASSIGN(const std::chrono::seconds wait, co_await tries_.wait_of(address));
  if (wait.count() > 0) {
    front::Answer answer;
    answer.head.fields.add("retry-after", std::to_string(wait.count()));
    answer.error = Error(
        Code::kBusy, kTooManyTriesReason,
        fmt::format("too many wrong secrets came from here: try again in {} s", wait.count()));
    co_return std::move(answer);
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
  front::Answer answer = tell(*who, request.head);
  answer.head.fields.add("set-cookie", session_field(request.head, token));
  co_return std::move(answer);
}

}  // namespace strata::roof
