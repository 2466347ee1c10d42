// fuzz-deps: objstore_services_iam common_gateway common_auth_access common_base_digest
// fuzz-deps: common_base_codec common_base
// Forms of the query APIs and rows of the directory: bounded and refused, or understood.
#include <cstddef>
#include <cstdint>

#include "common/base/check.h"
#include "common/gateway/aws_query.h"
#include "objstore/services/iam/query_api.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace strata::iam;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const auto form = strata::gateway::parse_form(text, kFormParametersMax);
  if (form.ok()) CHECK(form->size() <= kFormParametersMax);
  State state;
  const OwnerKey owner{"1", "owner", "secret"};
  for (const char kind : {'a', 'u', 'g', 'r', 'p', 's', 'x'}) {
    (void)state.load(std::string(1, kind) + "/x", text).ok();
  }
  for (const auto& row : state.accounts) (void)credential_of(state, owner, row.second->root_key.id);
  for (const auto& row : state.sessions) (void)credential_of(state, owner, row.second->key.id);
  for (const auto& row : state.users) {
    for (const AccessKey& key : row.second->keys) (void)credential_of(state, owner, key.id);
  }
  return 0;
}
