// Creates accounts on first use of a twelve-digit access key.
#include "objstore/api/s3/key_accounts.h"

#include <utility>

#include "common/auth/access/policy_syntax.h"
#include "common/auth/sigv4/authorization.h"
#include "common/auth/sigv4/version2.h"
#include "common/gateway/parameters.h"

namespace strata::s3 {
namespace {

// Empty if the access key is missing or malformed. The authenticator reports that error.
std::string access_key_of(const http::RequestHead& head) {
  const std::string_view header = head.headers.get("authorization");
  if (sigv4::is_v2_authorization(header)) {
    const auto auth = sigv4::parse_v2_authorization(header);
    return auth.ok() ? std::string(auth->access_key) : std::string();
  }
  if (!header.empty()) {
    const auto auth = sigv4::parse_authorization(header);
    return auth.ok() ? std::string(auth->credential.access_key) : std::string();
  }
  const Result<gateway::Parameters> query = gateway::Parameters::parse(head.query);
  if (!query.ok()) return {};
  const std::string_view scoped = query->get("X-Amz-Credential");
  return std::string(scoped.empty() ? query->get("AWSAccessKeyId")
                                    : scoped.substr(0, scoped.find('/')));
}

}  // namespace

std::function<access::Caller(const std::string&)> roots_of(const iam::Directory& directory) {
  return [&directory](const std::string& account) {
    return access::Caller::root(account, directory.canonical_id(account));
  };
}

async::Task<Status> make_key_account(iam::QueryApi& api, const http::RequestHead& head) {
  std::string key = access_key_of(head);
  if (!access::is_account_id(key)) co_return Status();
  Status made = co_await api.make_account(std::move(key));
  co_return made;
}

}  // namespace strata::s3
