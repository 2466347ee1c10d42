// OperationInfo: a row of the GCS operation table, with the route, handler and permission of one
// JSON or XML API operation.
#pragma once

#include <cstdint>
#include <string_view>

#include "common/base/result.h"
#include "common/runtime/async/task.h"
#include "objstore/api/gcs/request/target.h"

namespace strata::gateway {
struct Response;
}  // namespace strata::gateway

namespace strata::gcs {

struct Call;
// See call.h.
using OperationHandler = async::Task<Result<gateway::Response>> (*)(const Call& call);

enum class Trait : uint8_t {
  kNone = 0,
  kBySession = 1,         // the upload session in the URL authorizes it
  kAuthorizesItself = 2,  // the permissions it needs depend on more than the URL
  kCreatesBucket = 3,     // its bucket does not exist yet; authorizes itself
  kForm = 4,              // name, headers and signature are form fields; authorizes itself
};

struct OperationInfo {
  std::string_view name;  // as Google names it: "storage.objects.get"
  Surface surface = Surface::kJson;
  std::string_view method;
  // "b/*/o/*": each * is a name. Of the XML API: "", "*" and "*/*".
  std::string_view pattern;
  std::string_view selector;           // a parameter that must be there; empty: none
  OperationHandler handler = nullptr;  // null: known and refused as not implemented
  std::string_view action;             // the S3 action to authorize
  Trait trait = Trait::kNone;
};

}  // namespace strata::gcs
