// Get Account Information, Get Blob Service Stats and Get User Delegation Key.
#include <fmt/format.h>

#include <utility>

#include "common/base/codec/http_date.h"
#include "common/base/codec/text.h"
#include "common/base/codec/xml.h"
#include "common/base/digest/checksum.h"
#include "common/runtime/io/movable_clock.h"
#include "objstore/api/azure/call/ignored.h"
#include "objstore/api/azure/call/operations.h"
#include "objstore/api/azure/request/errors.h"

namespace strata::azure {

namespace {

constexpr size_t kKeyInfoBytesMax = 4096;
constexpr auto kKeyLifeMax = std::chrono::days(7);

// Accounts have no Azure id, so one is derived from the name.
std::string uuid_of(std::string_view text) {
  std::string hex = codec::to_hex(std::string_view(digest::sha256(as_bytes(text))));
  hex[12] = '4';  // version
  hex[16] = '8';  // variant
  return codec::format_uuid(hex);
}

std::string iso8601_seconds(io::WallTime time) {
  std::string text = codec::format_iso8601(std::chrono::floor<std::chrono::seconds>(time));
  return text.substr(0, text.find('.')) + "Z";
}

}  // namespace

ResponseTask get_account_information(const Call& call) {
  if (call.identity.caller.is_anonymous()) co_return refuse(code::kNoAuthentication);
  Response response = empty_response(200);
  response.head.headers.add("x-ms-sku-name", "Standard_LRS");
  response.head.headers.add("x-ms-account-kind", "StorageV2");
  response.head.headers.add("x-ms-is-hns-enabled",
                            call.service.account.hierarchical ? "true" : "false");
  response.length = 0;
  co_return std::move(response);
}

ResponseTask get_service_stats(const Call& call) {
  codec::XmlWriter xml("StorageServiceStats", "");
  xml.open("GeoReplication").element("Status", "live");
  xml.element("LastSyncTime", codec::format_http_date(call.now())).close();
  co_return xml_response(xml.finish());
}

ResponseTask get_user_delegation_key(const Call& call) {
  // The permissions of a SAS cannot be delegated.
  if (call.identity.caller.is_anonymous() || call.identity.sas) {
    co_return refuse_with(code::kAuthenticationFailed, "AuthenticationErrorDetail",
                          "Only authentication scheme Bearer is supported");
  }
  CO_TRY_ASSIGN(const gateway::Document body, co_await read_document(call, kKeyInfoBytesMax));
  CO_TRY_ASSIGN(const codec::XmlElement info, parse_body(call, body.text, "KeyInfo"));
  const std::string_view user_tenant = info.child_text("DelegatedUserTid");
  const std::string_view start_text = info.child_text("Start");
  const io::WallTime now = io::real_now(call.service.clock);
  const auto start = start_text.empty() ? now : parse_sas_time(start_text);
  const auto expiry = parse_sas_time(info.child_text("Expiry"));
  if (!start || !expiry || *expiry - now > kKeyLifeMax) co_return refuse(code::kInvalidXml);
  // Azurite gives out expired keys, with which tests provoke a refusal.
  if (*expiry <= now && !call.identity.has_unverified_token()) co_return refuse(code::kInvalidXml);
  const auto account = call.service.authenticator.find_account(call.target.account, call.head);
  if (!account) co_return refuse(code::kAuthenticationFailed);
  const TokenHolder holder = call.identity.token.value_or(TokenHolder());
  const std::string oid =
      !holder.object_id.empty() ? holder.object_id : uuid_of(call.target.account);
  const std::string tid = !holder.tenant_id.empty() ? holder.tenant_id : uuid_of("tenant");
  std::string version(call.headers().get("x-ms-version"));
  if (version.empty()) version = "2020-02-10";
  const std::string from = iso8601_seconds(*start);
  const std::string until = iso8601_seconds(*expiry);
  const std::string signed_fields =
      fmt::format("skoid={}&sktid={}&skt={}&ske={}&sks=b&skv={}&skdutid={}", oid, tid,
                  codec::uri_encode(from, true), codec::uri_encode(until, true),
                  codec::uri_encode(version, true), codec::uri_encode(user_tenant, true));
  CO_TRY_ASSIGN(const gateway::Parameters parameters, gateway::Parameters::parse(signed_fields));
  codec::XmlWriter xml("UserDelegationKey", "");
  xml.element("SignedOid", oid).element("SignedTid", tid).element("SignedStart", from);
  xml.element("SignedExpiry", until).element("SignedService", "b");
  xml.element("SignedVersion", version);
  if (!user_tenant.empty()) xml.element("SignedDelegatedUserTid", user_tenant);
  xml.element("Value", codec::to_base64(delegation_key(account->keys.front(), parameters)));
  co_return xml_response(xml.finish());
}

}  // namespace strata::azure
