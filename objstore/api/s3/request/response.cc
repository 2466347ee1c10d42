// Writes the content and checksum headers and elements of S3 responses.
#include "objstore/api/s3/request/response.h"

#include <utility>

#include "common/base/codec/encoded_word.h"
#include "common/base/codec/http_date.h"
#include "common/base/codec/text.h"
#include "common/base/parse.h"
#include "common/net/http/syntax.h"
#include "objstore/api/s3/request/claimed_checksum.h"

namespace strata::s3 {

namespace {

std::string_view type_of(const std::vector<object::StoredChecksum>& stored) noexcept {
  return checksum_type(stored.front().composite);
}

}  // namespace

std::string_view checksum_type(bool composite) noexcept {
  return composite ? "COMPOSITE" : "FULL_OBJECT";
}

Response xml_response(int status, std::string document) {
  return gateway::text_response(status, "application/xml", std::move(document));
}

codec::XmlWriter s3_document(std::string_view root) {
  return {root, kXmlNamespace};
}

std::string bucket_arn(std::string_view name) {
  return "arn:aws:s3:::" + std::string(name);
}

std::string random_host_id(RandomSource& random) {
  return codec::to_base64(random.bytes(24));
}

std::string listed_time(object::WallTime time) {
  return codec::format_iso8601(std::chrono::floor<std::chrono::seconds>(time));
}

std::string quoted_etag(std::string_view etag) {
  std::string text;
  text.reserve(etag.size() + 2);
  text += '"';
  text += etag;
  text += '"';
  return text;
}

std::string unquoted(std::string_view etag) {
  etag = trim(etag);
  if (etag.size() >= 2 && etag.front() == '"' && etag.back() == '"') {
    etag = etag.substr(1, etag.size() - 2);
  }
  return std::string(etag);
}

void add_content_headers(http::Headers& headers, const object::Attributes& attributes) {
  const auto add_if_set = [&headers](const char* name, const std::string& value) {
    if (!value.empty()) headers.add(name, value);
  };
  headers.add("accept-ranges", "bytes");
  headers.add("content-type",
              attributes.content_type.empty() ? "binary/octet-stream" : attributes.content_type);
  add_if_set("content-encoding", attributes.content_encoding);
  add_if_set("content-language", attributes.content_language);
  add_if_set("content-disposition", attributes.content_disposition);
  add_if_set("cache-control", attributes.cache_control);
  add_if_set("expires", attributes.expires);
  size_t missing = 0;  // other APIs take names that no header can have
  for (const auto& [name, value] : attributes.user_metadata) {
    if (http::syntax::is_token(name)) {
      headers.add("x-amz-meta-" + name, codec::to_header_text(value));
    } else {
      ++missing;
    }
  }
  if (missing > 0) headers.add("x-amz-missing-meta", std::to_string(missing));
}

void add_checksum_headers(http::Headers& headers,
                          const std::vector<object::StoredChecksum>& stored) {
  for (const object::StoredChecksum& checksum : stored) {
    headers.add(checksum_header(checksum.algorithm), checksum_text(checksum));
  }
  if (!stored.empty()) headers.add("x-amz-checksum-type", std::string(type_of(stored)));
}

void add_part_checksum_headers(http::Headers& headers, const object::StoredChecksum& part,
                               const std::vector<object::StoredChecksum>& whole) {
  headers.add(checksum_header(part.algorithm), checksum_text(part));
  if (!whole.empty()) headers.add("x-amz-checksum-type", std::string(type_of(whole)));
}

void write_checksum_kinds(codec::XmlWriter& xml,
                          const std::vector<object::StoredChecksum>& stored) {
  for (const object::StoredChecksum& checksum : stored) {
    xml.element("ChecksumAlgorithm", digest::checksum_name(checksum.algorithm));
  }
  if (!stored.empty()) xml.element("ChecksumType", type_of(stored));
}

void write_checksums(codec::XmlWriter& xml, const std::vector<object::StoredChecksum>& stored,
                     bool with_type) {
  for (const object::StoredChecksum& checksum : stored) {
    xml.element("Checksum" + std::string(digest::checksum_name(checksum.algorithm)),
                checksum_text(checksum));
  }
  if (with_type && !stored.empty()) xml.element("ChecksumType", type_of(stored));
}

}  // namespace strata::s3
