// Builds ARNs, and supplies EC2's condition keys to the policy evaluator.
#include "blockdev/api/resources/cloud_access.h"

#include "blockdev/api/resources/cloud_errors.h"
#include "common/auth/access/authorize.h"
#include "common/base/parse.h"

namespace strata::cloud {
namespace {

// The id in `arn` if `key` is the condition key for it, such as "ec2:volumeid"; otherwise empty.
std::string_view id_for_key(std::string_view arn, std::string_view key) {
  const std::string_view resource = arn.substr(arn.rfind(':') + 1);
  for (const std::string kind : {"volume", "snapshot", "instance"}) {
    if (key != "ec2:" + kind + "id" || !resource.starts_with(kind + "/")) continue;
    if (resource != kind + "/*") return resource.substr(kind.size() + 1);
  }
  return {};
}

class CloudContext final : public access::GlobalContext {
 public:
  CloudContext(const access::Principal& who, const access::RequestInfo& connection,
               std::string_view arn, const ConditionKeys& info)
      : GlobalContext(who, connection), arn_(arn), cloud_(info) {}

  [[nodiscard]] Values find(std::string_view key) const override {
    if (key == "aws:tagkeys") return keys_of(cloud_.new_tags);
    const size_t slash = key.find('/');
    if (slash != std::string_view::npos) {
      const std::string_view family = key.substr(0, slash);
      const std::string_view name = key.substr(slash + 1);
      if (family == "aws:requesttag") return tag_of(cloud_.new_tags, name);
      if (family == "aws:resourcetag" || family == "ec2:resourcetag") {
        return tag_of(cloud_.tags, name);
      }
    }
    if (const std::string_view id = id_for_key(arn_, key); !id.empty()) return if_any(id);
    const auto own = cloud_.values.find(key);
    if (own != cloud_.values.end()) return if_any(own->second);
    if (key == "ec2:region") return if_any(request_info().region);
    return GlobalContext::find(key);
  }

 private:
  // Keys of conditions come in lower case.
  static Values tag_of(const CloudTags* tags, std::string_view name) {
    if (tags == nullptr) return std::nullopt;
    for (const auto& [key, value] : *tags) {
      if (ascii_iequals(key, name)) return one(value);
    }
    return std::nullopt;
  }
  static Values keys_of(const CloudTags* tags) {
    if (tags == nullptr || tags->empty()) return std::nullopt;
    std::vector<std::string> out;
    out.reserve(tags->size());
    for (const auto& [key, value] : *tags) out.push_back(key);
    return out;
  }

  const std::string_view arn_;
  const ConditionKeys& cloud_;
};

}  // namespace

std::string cloud_arn(std::string_view region, std::string_view account, std::string_view kind,
                      std::string_view id) {
  std::string out = "arn:aws:ec2:";
  out.append(region).append(":");
  if (kind != "snapshot" && kind != "image") out.append(account);
  return out.append(":").append(kind).append("/").append(id.empty() ? "*" : id);
}

Status check_cloud_access(const access::Caller& caller, const access::RequestInfo& connection,
                          std::string_view action, std::string_view arn,
                          const ConditionKeys& info) {
  access::RequestInfo with_account = connection;
  with_account.resource_account = caller.account;
  const CloudContext context(*caller.principal, with_account, arn, info);
  const access::Decision decision = access::authorize_own(caller, action, arn, context);
  if (decision.allowed) return {};
  return Error(Code::kPermissionDenied, cloud::kDenied,
               "You are not authorized to perform this operation. User: " + caller.principal->arn +
                   " is not authorized to perform: " + std::string(action) +
                   " on resource: " + std::string(arn));
}

}  // namespace strata::cloud
