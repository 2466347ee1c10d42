// Get Container ACL and Set Container ACL: public access, and the policies that shared access
// signatures refer to.
#include <algorithm>
#include <utility>

#include "common/base/codec/http_date.h"
#include "common/base/codec/text.h"
#include "common/base/codec/xml.h"
#include "objstore/api/azure/call/container_state.h"
#include "objstore/api/azure/call/ignored.h"
#include "objstore/api/azure/call/operations.h"
#include "objstore/api/azure/container/public_access.h"
#include "objstore/api/azure/request/errors.h"

namespace strata::azure {

namespace {

constexpr size_t kAclBytesMax = 64 * kKiB;
constexpr size_t kIdCharactersMax = 64;

Result<std::vector<StoredPolicy>> parse_policies(const Call& call, const std::string& text) {
  std::vector<StoredPolicy> policies;
  if (text.empty()) return policies;
  TRY_ASSIGN(const codec::XmlElement root, parse_body(call, text, "SignedIdentifiers"));
  if (root.children.size() > kStoredPoliciesMax) return refuse(code::kInvalidXml);
  policies.reserve(root.children.size());
  for (const codec::XmlElement& child : root.children) {
    StoredPolicy policy;
    policy.id = child.child_text("Id");
    if (const codec::XmlElement* requested = child.child("AccessPolicy")) {
      policy.start = requested->child_text("Start");
      policy.expiry = requested->child_text("Expiry");
      policy.permissions = requested->child_text("Permission");
    }
    const bool times = (policy.start.empty() || parse_sas_time(policy.start)) &&
                       (policy.expiry.empty() || parse_sas_time(policy.expiry));
    if (policy.id.empty() || codec::count_characters(policy.id) > kIdCharactersMax || !times) {
      return refuse(code::kInvalidXml);
    }
    policies.push_back(std::move(policy));
  }
  return policies;
}

// Normalizes a time as Azure returns it: UTC with seven fractional digits.
std::string policy_time(std::string_view written) {
  constexpr size_t kDigits = 7;
  const std::string text = codec::format_iso8601(parse_sas_time(written).value_or(io::WallTime()));
  written.remove_prefix(std::min(written.find('.'), written.size() - 1) + 1);
  std::string fraction(written.substr(0, written.find_first_not_of("0123456789")));
  fraction.resize(kDigits, '0');
  return text.substr(0, text.find('.') + 1) + fraction + "Z";
}

// As with an S3 bucket policy, access to the ACL cannot be granted to another account.
Status check_own_account(const Call& call) {
  if (call.identity.caller.account == call.rules.owner) return {};
  return refuse(code::kAuthorizationFailure);
}

}  // namespace

ResponseTask get_container_acl(const Call& call) {
  CO_TRY(check_own_account(call));
  CO_TRY_ASSIGN(const ContainerState state, decode_container(*call.bucket.settings));
  CO_TRY(check_container_lease(call, state));
  Response response = container_response(200, call.bucket, state);
  if (!state.public_access.empty()) {
    response.head.headers.add("x-ms-blob-public-access", state.public_access);
  }
  codec::XmlWriter xml("SignedIdentifiers", "");
  for (const StoredPolicy& policy : state.policies) {
    xml.open("SignedIdentifier").element("Id", policy.id).open("AccessPolicy");
    if (!policy.start.empty()) xml.element("Start", policy_time(policy.start));
    if (!policy.expiry.empty()) xml.element("Expiry", policy_time(policy.expiry));
    if (!policy.permissions.empty()) xml.element("Permission", policy.permissions);
    xml.close().close();
  }
  response.head.headers.add("content-type", "application/xml");
  response.body = xml.finish();
  co_return std::move(response);
}

ResponseTask set_container_acl(const Call& call) {
  CO_TRY(check_own_account(call));
  CO_TRY_ASSIGN(const gateway::Document body, co_await read_document(call, kAclBytesMax));
  CO_TRY_ASSIGN(const std::vector<StoredPolicy> policies, parse_policies(call, body.text));
  CO_TRY_ASSIGN(const std::string access, public_access_header(call));
  ContainerEdit edit = [&](ContainerState& state, object::BucketSettings& settings) -> Status {
    TRY(check_container_lease(call, state));
    state.policies = policies;
    state.public_access = access;
    state.changed = call.now();
    return set_public_access(call.bucket.name, access, settings);
  };
  CO_TRY_ASSIGN(const ContainerState changed, co_await change_container(call, std::move(edit)));
  co_return container_response(200, call.bucket, changed);
}

}  // namespace strata::azure
