#include "objstore/website/visitor.h"

#include <utility>

#include "common/access/acl.h"
#include "common/access/authorize.h"
#include "common/access/caller.h"
#include "objstore/s3/call/request_context.h"

namespace strata::website {

bool Visitor::may(std::string_view action, std::string_view key,
                  const object::ObjectInfo* info) const {
  access::ObjectSide object;
  if (info != nullptr) {
    object.owner = info->extras.owner;
    if (!info->extras.acl.empty()) {
      Result<access::Acl> acl = access::decode_acl(info->extras.acl);
      if (!acl.ok()) return false;
      object.acl = std::move(*acl);
    }
  }
  const access::BucketSide side{rules_.owner, *rules_.access, info != nullptr ? &object : nullptr};
  const access::Caller nobody = access::Caller::anonymous();
  const http::RequestHead& head = exchange_.request();
  access::RequestFacts facts = s3::facts_of(head, exchange_.peer());
  facts.now_ms = now_.time_since_epoch().count();
  facts.region = region_;
  facts.resource_account = rules_.owner;
  // A website passes the query over.
  const s3::Query no_query;
  const s3::Stated nothing_stated;
  const s3::RequestContext context({*nobody.principal, head.method, head.fields, no_query}, facts,
                                   info == nullptr ? nullptr : &info->extras.tags, nothing_stated);
  return access::authorize(nobody, action, {bucket_.name, key}, context, side).allowed;
}

}  // namespace strata::website
