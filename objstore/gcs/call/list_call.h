// The calls on one access control list: list, get, insert, patch, update and delete of its entries.
// The method and the entity tell which it is; whose list it is, is the caller's matter.
#pragma once

#include <string>

#include "common/access/acl.h"
#include "common/base/result.h"
#include "objstore/gcs/call/access_lists.h"
#include "objstore/gcs/call/call.h"
#include "objstore/gcs/request/json.h"

namespace strata::gcs {

struct ListCall {
  std::string entity;  // empty: the whole list
  std::string role;    // of a change
};
// entity: as the path names it. An inserted one is in the document.
[[nodiscard]] ListCall parse_list_call(const Call& call, const std::string& entity,
                                       const Json& document);

// invalid where access is uniform: it has no such lists.
[[nodiscard]] Status check_lists_count(const Call& call);

[[nodiscard]] inline bool changes_list(const Call& call) noexcept {
  return call.operation.method != "GET";
}
// Does what the call says; notFound for an entity without a role.
[[nodiscard]] Status change_list(const Call& call, const ListCall& what, access::AclOf of,
                                 access::Acl& acl);
[[nodiscard]] Result<Answer> list_answer(const Call& call, const ListCall& what,
                                         const access::Acl& acl, const AclPlace& place);

}  // namespace strata::gcs
