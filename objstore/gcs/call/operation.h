// An operation of Google's JSON or XML API: its name, the request that means it, and what it does.
#pragma once

#include <cstdint>
#include <string_view>

#include "common/async/task.h"
#include "common/base/result.h"
#include "objstore/gcs/request/target.h"

namespace strata::front {
struct Answer;
}  // namespace strata::front

namespace strata::gcs {

struct Call;
// See call.h.
using OperationHandler = async::Task<Result<front::Answer>> (*)(const Call& call);

enum class Trait : uint8_t {
  kNone = 0,
  kBySession = 1,    // a session of an upload, named in the URL, stands in for permission
  kAsksItself = 2,   // what access is asked depends on more than the URL
  kMakesBucket = 3,  // its bucket is not there yet; it asks itself
  kForm = 4,         // its name, headers and signature are fields of a form; it asks itself
};

struct OperationInfo {
  std::string_view name;  // as Google names it: "storage.objects.get"
  Surface surface = Surface::kJson;
  std::string_view method;
  // "b/*/o/*": each * is a name. Of the XML API: "", "*" and "*/*".
  std::string_view pattern;
  std::string_view selector;           // a parameter that must be there; empty: none
  OperationHandler handler = nullptr;  // null: known and refused as not implemented
  std::string_view action;             // what access is asked for, by AWS's name
  Trait trait = Trait::kNone;
};

}  // namespace strata::gcs
