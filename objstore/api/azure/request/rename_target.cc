// Takes the segment that a rename's URL lacks from x-ms-rename-source.
#include "objstore/api/azure/request/rename_target.h"

#include <string>
#include <utility>

#include "common/base/strings.h"
#include "objstore/api/azure/request/client_api.h"

namespace strata::azure {

Result<Target> complete_rename_target(const Authenticator& accounts, const http::RequestHead& head,
                                      Target target) {
  if (target.in_host || head.method != "PUT") return target;
  std::string_view header = head.headers.get("x-ms-rename-source");
  if (header.empty()) return target;
  Result<Target> source = parse_target("", take_until(header, '?'));
  if (!source.ok() || source->blob.empty() || !accounts.find_account(source->account, head)) {
    return target;
  }
  const bool of_cpp_sdk = sdk_of_client(head.headers).starts_with("cpp-");
  if (!of_cpp_sdk && accounts.find_account(target.account, head)) return target;
  TRY_ASSIGN(Target whole, parse_target("", "/account" + head.path));
  whole.account = std::move(source->account);
  whole.secondary = source->secondary;
  if (target.account == whole.account) whole.container = std::move(source->container);
  return whole;
}

}  // namespace strata::azure
