// Finds conditional headers that an operation does not define, and applies or refuses them.
#include "objstore/api/s3/call/stray_conditions.h"

#include <string>

#include "objstore/api/s3/call/permission.h"
#include "objstore/api/s3/call/request_headers.h"
#include "objstore/api/s3/call/versions.h"
#include "objstore/api/s3/request/errors.h"
#include "objstore/api/shared/object_handler.h"
#include "objstore/object/conditions.h"

namespace strata::s3 {
namespace {

constexpr api::GuardedHeader kAllConditions[] = {
    {"if-match"}, {"if-none-match"}, {"if-modified-since"}, {"if-unmodified-since"}};
constexpr api::GuardedHeader kDateConditions[] = {{"if-modified-since"}, {"if-unmodified-since"}};

}  // namespace

std::string_view stray_condition(const http::Headers& headers, const OperationInfo& operation) {
  if (operation.method == "GET" || operation.method == "HEAD") return {};
  return operation.is(Trait::kConditional) ? api::ignored_header(kDateConditions, headers, {})
                                           : api::ignored_header(kAllConditions, headers, {});
}

async::Task<Status> check_stray_conditions(const Call& call) {
  const OperationInfo& operation = call.operation;
  const std::string_view header = stray_condition(call.request.headers(), operation);
  if (header.empty()) co_return Status();
  if (call.service.checks == Checks::kStrict || operation.selector == "delete" ||
      operation.is(Trait::kConditional)) {
    co_return not_implemented(std::string(header) + " with " + std::string(operation.name));
  }
  if (operation.level != Level::kObject || operation.selector == "uploadId") co_return Status();
  CO_TRY_ASSIGN(const object::Conditions conditions, read_conditions(call.request.headers()));
  CO_TRY_ASSIGN(const object::VersionName name, named_version(call.request));
  // The outcome tells about the version, and some operations have not authorized the caller yet.
  const api::Requester requester = requester_of(call);
  const api::AccessQuery read{call.rules, "s3:GetObject", name.key, name.version_id};
  CO_TRY(co_await api::require(requester, read));
  const Result<object::ObjectInfo> found = co_await read_version_info(call, name);
  if (!found.ok()) {
    // The operation reports a missing version itself, to those who may know.
    co_return found.error().code == Code::kNotFound ? Status() : Status(found.error());
  }
  const object::Validators current{found->etag, found->modified, found->size_bytes};
  co_return object::check_write_conditions(conditions, current);
}

}  // namespace strata::s3
