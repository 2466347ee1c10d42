// Finds header values, XML elements and form fields that have no effect.
#include "objstore/api/s3/call/ignored_values.h"

#include "common/base/codec/http_date.h"
#include "common/base/codec/text.h"
#include "common/base/digest/checksum.h"
#include "common/base/parse.h"
#include "common/base/strings.h"
#include "common/gateway/ignored.h"

namespace strata::s3 {
namespace {

// An upload gets its algorithm from the checksum that comes with it. Only a form may expect more:
// S3 ignores the header of a PUT too, and minio-go always sends it.
bool lacks_checksum_of(const Call& call, std::string_view algorithm) {
  if (call.request.form() == nullptr) return false;
  return call.request.headers().find("x-amz-checksum-" + ascii_lower(algorithm)) == nullptr;
}

bool is_unusable_header(const Call& call, std::string_view name, std::string_view value) {
  if (name == "x-amz-checksum-algorithm") return lacks_checksum_of(call, value);
  if (name == "x-amz-checksum-mode") return !value.empty() && !ascii_iequals(value, "ENABLED");
  if (name == "x-amz-checksum-type") {
    // Only an upload in parts can have a checksum of checksums.
    if (ascii_iequals(value, "COMPOSITE"))
      return !is_one_of(call.operation.selector, {"uploads", "uploadId"});
    return !value.empty() && !ascii_iequals(value, "FULL_OBJECT");
  }
  return name.ends_with("modified-since") && !name.starts_with("x-amz-meta-") &&
         !codec::parse_http_date(value);
}

// Whether a query parameter has an effect only if the request has it as a header too. The checksum
// of an empty body asks for nothing: SDKs add it when they presign a URL.
bool needs_its_header(std::string_view name, std::string_view value) {
  if (is_one_of(name, {"Cache-Control", "Content-Type", "content-type"})) return true;
  constexpr std::string_view kFamily = "x-amz-checksum-";
  if (!ascii_iequals(name.substr(0, kFamily.size()), kFamily)) return false;
  const auto algorithm = digest::parse_checksum_name(name.substr(kFamily.size()));
  return algorithm && value != codec::to_base64(digest::checksum(*algorithm, Bytes()));
}

}  // namespace

void note_ignored_header(const Call& call, std::string_view name) {
  using enum gateway::ParameterLocation;
  gateway::note_ignored(call.summary, call.request.form() != nullptr ? kBody : kHeader, name);
}

Status refuse_if_strict(const Call& call, std::string_view header, Error error) {
  if (call.service.checks == Checks::kStrict) return error;
  note_ignored_header(call, header);
  return {};
}

void note_unusable_headers(const Call& call) {
  for (const auto& [name, value] : call.request.headers().all()) {
    if (is_unusable_header(call, name, value)) note_ignored_header(call, name);
  }
  for (const auto& [name, value] : call.request.query().all()) {
    if (needs_its_header(name, value) && call.request.headers().get(ascii_lower(name)) != value) {
      gateway::note_ignored(call.summary, gateway::ParameterLocation::kQuery, name);
    }
  }
}

void note_ignored_elements(const Call& call, std::string_view document) {
  // The operation's own parser reports a malformed document.
  const Result<codec::XmlElement> root = codec::parse_xml(document);
  if (root.ok()) gateway::note_ignored_xml(call.summary, *root);
}

void note_ignored_fields(const Call& call) {
  for (const auto& [name, value] : call.request.form()->form_fields().all()) {
    gateway::note_ignored_field(call.summary, name);
  }
}

}  // namespace strata::s3
