// Converts x-ms-properties, and reads Data Lake's content headers as those of the Blob API.
#include "objstore/api/azure/call/path_headers.h"

#include <algorithm>
#include <utility>

#include "common/base/codec/text.h"
#include "common/base/parse.h"
#include "common/base/strings.h"
#include "objstore/api/azure/request/errors.h"
#include "objstore/object/records/soft_delete.h"

namespace strata::azure {
namespace {

constexpr size_t kEncryptionContextBytesMax = kKiB;
constexpr size_t kTransactionIdBytesMax = 128;

Status keep_header(const http::Headers& headers, std::string_view name, size_t bytes_max,
                   std::string& kept) {
  const std::string_view text = headers.get(name);
  if (text.size() > bytes_max || has_control_character(text)) return bad_header(name);
  kept = text;
  return {};
}

http::Headers as_blob_content(const http::Headers& headers) {
  http::Headers content;
  for (const std::string name : {"cache-control", "content-disposition", "content-encoding",
                                 "content-language", "content-md5", "content-type"}) {
    const std::string_view value = headers.get("x-ms-" + name);
    if (!value.empty()) content.add("x-ms-blob-" + name, std::string(value));
  }
  return content;
}

}  // namespace

Result<Metadata> parse_properties(std::string_view text) {
  Metadata properties;
  while (!text.empty()) {
    const std::string_view item = trim(take_until(text, ','));
    const size_t equals = item.find('=');
    if (item.empty()) continue;
    if (equals == std::string_view::npos || equals == 0) return refuse(code::kInvalidMetadata);
    std::optional<std::string> value = codec::from_base64(item.substr(equals + 1));
    if (!value) return refuse(code::kInvalidMetadata);
    properties.emplace_back(item.substr(0, equals), std::move(*value));
  }
  std::sort(properties.begin(), properties.end());
  return properties;
}

std::string properties_text(const Metadata& properties) {
  std::string out;
  for (const auto& [name, value] : properties) {
    // Google's names can be any text, which would read as other properties here.
    if (name.find_first_of(",=") != std::string::npos || has_control_character(name) ||
        name.find_first_of(" \t") == 0) {
      continue;
    }
    out += (out.empty() ? "" : ",") + name + "=" + codec::to_base64(value);
  }
  return out;
}

bool has_path_content(const http::Headers& headers) {
  return !as_blob_content(headers).all().empty();
}

Status apply_path_content(const http::Headers& headers, object::Attributes& attributes,
                          BlobState& state) {
  return apply_content_headers(as_blob_content(headers), false, attributes, state);
}

Status apply_encryption_context(const http::Headers& headers, BlobState& state) {
  return keep_header(headers, "x-ms-encryption-context", kEncryptionContextBytesMax,
                     state.encryption_context);
}

Status apply_transaction_id(const http::Headers& headers, BlobState& state) {
  return keep_header(headers, kTransactionIdHeader, kTransactionIdBytesMax, state.transaction_id);
}

void add_transaction_id(const BlobState& state, http::Headers& headers) {
  if (state.transaction_id.empty()) return;
  headers.add(std::string(kTransactionIdHeader), state.transaction_id);
}

void add_deletion_id(const Call& call, uint64_t generation, http::Headers& headers) {
  const bool kept = object::soft_delete_of(*call.bucket.settings).count() > 0 &&
                    object::versioning_of(call.bucket) == object::Versioning::kNever;
  if (kept && generation != 0) headers.add("x-ms-deletion-id", std::to_string(generation));
}

}  // namespace strata::azure
