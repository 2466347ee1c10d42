// CallContext: the policy condition keys of an IAM or STS call, both service-specific and global
// (access/global_context.h).
//
// Source: service authorization reference, "Condition keys for AWS Identity and Access Management"
// and "... for AWS Security Token Service". Thread rule: plain data.
#pragma once

#include "common/auth/access/global_context.h"
#include "objstore/services/iam/api_call.h"

namespace strata::iam {

class CallContext final : public access::GlobalContext {
 public:
  // tags: the target resource's tags, or null. The arguments outlive this.
  CallContext(const access::Principal& who, const access::RequestInfo& request_info,
              const Parameters& parameters, const Tags* tags)
      : GlobalContext(who, request_info), parameters_(parameters), tags_(tags) {}

  [[nodiscard]] Values find(std::string_view key) const override;

 private:
  [[nodiscard]] Values of_tags(std::string_view key) const;

  const Parameters& parameters_;
  const Tags* tags_;
};

}  // namespace strata::iam
