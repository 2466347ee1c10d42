// Reads lists of keys and of parts from XML.
#include "objstore/api/s3/call/xml_bodies.h"

#include <utility>

#include "common/base/codec/xml.h"
#include "common/base/parse.h"
#include "objstore/api/s3/call/request_headers.h"
#include "objstore/api/s3/call/xml_request.h"
#include "objstore/api/s3/request/claimed_checksum.h"
#include "objstore/api/s3/request/errors.h"
#include "objstore/api/s3/request/limits.h"
#include "objstore/api/s3/request/response.h"

namespace strata::s3 {

namespace {

using codec::XmlElement;

Result<object::WallTime> parse_modified(const XmlElement& element) {
  Result<object::WallTime> time = parse_condition_time(element.text);
  if (!time.ok() || !element.children.empty()) return malformed();
  return time;
}

Result<DeleteEntry> parse_delete_entry(const XmlElement& element) {
  std::optional<std::string> key;
  DeleteEntry entry;
  TRY(read_children(element, {{"Key", key},
                              {"VersionId", entry.version_id},
                              {"ETag", entry.if_match},
                              {"LastModifiedTime", entry.if_match_modified, parse_modified},
                              {"Size", entry.if_match_size_bytes, bucket_config::leaf_u64}}));
  if (!key || key->empty()) return malformed();
  entry.key = std::move(*key);
  return entry;
}

constexpr std::string_view kChecksumElement = "Checksum";

Result<object::CompletePart> parse_part(const XmlElement& element) {
  std::optional<std::string> number;
  std::optional<std::string> etag;
  object::CompletePart part;
  const auto add_checksum = [&part](const XmlElement& child) -> Status {
    if (!child.name.starts_with(kChecksumElement)) return malformed();
    TRY_ASSIGN(const digest::ChecksumAlgorithm algorithm,
               parse_checksum_algorithm(child.name.substr(kChecksumElement.size())));
    TRY_ASSIGN(part.checksums.emplace_back(),
               parse_checksum_value(algorithm, trim(child.text), child.name));
    return {};
  };
  TRY(read_children(element, {{"PartNumber", number}, {"ETag", etag}}, add_checksum));
  if (!number || !etag) return malformed();
  const auto parsed = parse_u64(trim(*number));
  if (!parsed || *parsed == 0 || *parsed > object::kPartNumberMax) return malformed();
  part.number = static_cast<uint32_t>(*parsed);
  part.etag = unquoted(*etag);
  return part;
}

}  // namespace

Result<DeleteList> parse_delete(std::string_view xml) {
  constexpr size_t kElementsMax = object::kDeleteKeysMax * 8;
  TRY_ASSIGN(const XmlElement root, parse_root(xml, "Delete", kDeleteXmlBytesMax, kElementsMax));
  DeleteList list;
  std::optional<std::string> quiet;
  const auto add_entry = [&list](const XmlElement& child) -> Status {
    if (child.name != "Object" || list.entries.size() == object::kDeleteKeysMax) return malformed();
    TRY_ASSIGN(list.entries.emplace_back(), parse_delete_entry(child));
    return {};
  };
  TRY(read_children(root, {{"Quiet", quiet}}, add_entry));
  if (list.entries.empty()) return malformed();
  list.quiet = quiet && (ascii_iequals(trim(*quiet), "true") || trim(*quiet) == "1");
  return list;
}

Result<std::vector<object::CompletePart>> parse_complete(std::string_view xml) {
  constexpr size_t kElementsMax = size_t{object::kPartNumberMax} * 8;
  TRY_ASSIGN(const XmlElement root,
             parse_root(xml, "CompleteMultipartUpload", kCompleteXmlBytesMax, kElementsMax));
  std::vector<object::CompletePart> parts;
  for (const XmlElement& child : root.children) {
    if (child.name != "Part" || parts.size() == object::kPartNumberMax) return malformed();
    TRY_ASSIGN(object::CompletePart part, parse_part(child));
    parts.push_back(std::move(part));
  }
  if (parts.empty()) return malformed();
  return parts;
}

}  // namespace strata::s3
