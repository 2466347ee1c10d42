// OperationInfo: a row of the GCS operation table, with the route, handler and permission of one
// JSON or XML API operation.
#pragma once

#include <cstdint>
#include <string_view>

#include "common/gateway/operation.h"
#include "common/gateway/response.h"
#include "objstore/api/gcs/request/target.h"

namespace strata::gcs {

struct Call;
// See call.h.
using OperationHandler = gateway::ResponseTask (*)(const Call& call);

enum class Trait : uint8_t {
  kNone = 0,
  kBySession = 1,         // the upload session in the URL authorizes it
  kAuthorizesItself = 2,  // the permissions it needs depend on more than the URL
  kCreatesBucket = 3,     // its bucket does not exist yet; authorizes itself
  kForm = 4,              // name, headers and signature are form fields; authorizes itself
};

struct OperationInfo : gateway::Operation {
  Surface surface = Surface::kJson;
  std::string_view method;
  // "b/*/o/*": each * is a name. Of the XML API: "", "*" and "*/*".
  std::string_view pattern;
  std::string_view selector;           // a required parameter, or NAME=VALUE; empty: none
  OperationHandler handler = nullptr;  // null: known and refused as not implemented
  Trait trait = Trait::kNone;
};

}  // namespace strata::gcs
