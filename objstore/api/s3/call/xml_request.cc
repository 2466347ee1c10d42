// Reads a verified XML body.
#include "objstore/api/s3/call/xml_request.h"

#include <memory>
#include <utility>

#include "common/base/strings.h"
#include "common/net/http/server.h"
#include "objstore/api/s3/call/ignored_values.h"
#include "objstore/api/s3/request/errors.h"
#include "objstore/api/s3/request/upload_body.h"

namespace strata::s3 {

async::Task<Result<std::string>> read_document(const Call& call, size_t bytes_max,
                                               Integrity integrity) {
  CO_TRY_ASSIGN(const std::unique_ptr<UploadBody> upload,
                UploadBody::open(call.request, call.body, bytes_max));
  if (integrity == Integrity::kRequired && !upload->has_integrity_check()) {
    co_return invalid_request(
        "Missing required header for this request: Content-MD5 OR x-amz-checksum-*");
  }
  CO_TRY_ASSIGN(std::string document, co_await http::read_all(*upload, bytes_max));
  if (document.empty()) {
    // An ACL may be in the headers. For the others S3 reads the empty body as a document.
    const std::string_view selector = call.operation.selector;
    if (selector == "acl" || selector == "policy") co_return std::move(document);
    if (is_one_of(selector, {"delete", "legal-hold"})) co_return malformed();
    co_return Error(Code::kInvalidArgument, code::kMissingRequestBody, "Request Body is empty");
  }
  // A policy is no XML. Lists of keys are long and frequent, and their parser skips nothing.
  if (!is_one_of(call.operation.selector, {"policy", "delete"})) {
    note_ignored_elements(call, document);
  }
  co_return std::move(document);
}

}  // namespace strata::s3
