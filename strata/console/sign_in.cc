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
// What an open page says when it only asks for news.
constexpr std::string_view kOnlyNews = "news";

std::string_view without_peer_port(std::string_view peer) {
  return peer.substr(0, peer.rfind(':'));
}

std::string session_field(const http::RequestHead& request, std::string_view token) {
  return fmt::format("{}={}; Path=/; HttpOnly; SameSite=Strict{}{}", session_cookie(request), token,
                     request.secure ? "; Secure" : "", token.empty() ? "; Max-Age=0" : "");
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

std::shared_ptr<const SignedIn> SignIn::who(const http::RequestHead& request) {
  const std::string_view token = cookie_value(request.fields, session_cookie(request));
  return sessions_.find(token, request.fields.get(kConsoleField) != kOnlyNews);
}

async::Task<void> SignIn::tell(http::Exchange& exchange, const SignedIn& who,
                               http::Fields fields) const {
  const nlohmann::json told = {{"user", who.user},
                               {"account", who.account},
                               {"root", who.is_root()},
                               {"administrator", is_administrator(who, exchange)}};
  return respond_json(exchange, 200, told, std::move(fields));
}

async::Task<void> SignIn::handle(http::Exchange& exchange) {
  const http::RequestHead& request = exchange.request();
  if (request.method == "POST") {
    co_await sign_in(exchange);
    co_return;
  }
  if (request.method == "DELETE") {
    sessions_.close(cookie_value(request.fields, session_cookie(request)));
    http::Fields fields;
    fields.add("set-cookie", session_field(request, ""));
    co_await respond_json(exchange, 200, nlohmann::json::object(), std::move(fields));
    co_return;
  }
  const std::shared_ptr<const SignedIn> known = who(request);
  if (known) {
    co_await tell(exchange, *known, {});
  } else {
    co_await respond_error(exchange, 401, "signed_out", "nobody is signed in");
  }
}

async::Task<Result<SignedIn>> SignIn::identify(const http::Exchange& exchange,
                                               sigv4::Keys keys) const {
  const OwnCall call{.method = "POST", .body = kWhoAmI, .service = "sts"};
  CO_TRY_ASSIGN(const OwnAnswer answer, co_await calls_.ask(exchange, keys, call));
  if (answer.status != 200) {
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

async::Task<void> SignIn::sign_in(http::Exchange& exchange) {
  const std::string address(without_peer_port(exchange.peer()));
  const std::chrono::seconds wait = tries_.wait_of(address);
  if (wait.count() > 0) {
    http::Fields fields;
    fields.add("retry-after", std::to_string(wait.count()));
    const std::string why =
        fmt::format("too many wrong secrets came from here: try again in {} s", wait.count());
    co_await respond_error(exchange, 429, "too_many_tries", why, std::move(fields));
    co_return;
  }
  const Result<std::string> body = co_await http::read_all(exchange.body(), kSignInBytesMax);
  Result<sigv4::Keys> keys = body.ok() ? read_sign_in(*body) : Result<sigv4::Keys>(body.error());
  if (!keys.ok()) {
    co_await respond_failure(exchange, keys.error());
    co_return;
  }
  // Counted before it is known, so that tries at the same time do not pass as one.
  tries_.failed(address);
  const std::string access_key = keys->access_key;
  Result<SignedIn> who = co_await identify(exchange, std::move(*keys));
  if (!who.ok()) {
    log::warning("console.sign_in_refused", {{"peer", address}, {"access_key", access_key}});
    co_await respond_failure(exchange, who.error());
    co_return;
  }
  tries_.succeeded(address);
  log::info("console.signed_in", {{"peer", address}, {"who", who->arn}});
  const SignedIn told = *who;
  http::Fields fields;
  const std::string token = sessions_.open(std::move(*who));
  fields.add("set-cookie", session_field(exchange.request(), token));
  co_await tell(exchange, told, std::move(fields));
}

}  // namespace strata::roof
