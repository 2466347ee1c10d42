// POST /BUCKET?delete. Source: "Delete multiple objects" in the XML API's reference.
#include <algorithm>
#include <span>
#include <utility>

#include "common/base/log.h"
#include "common/base/parse.h"
#include "common/gateway/document.h"
#include "common/runtime/async/when_all.h"
#include "objstore/api/gcs/call/operations.h"
#include "objstore/api/gcs/call/permission.h"
#include "objstore/api/gcs/object/named_version.h"
#include "objstore/api/gcs/request/errors.h"
#include "objstore/api/gcs/xml/xml_headers.h"
#include "objstore/object/bucket_config/xml_reading.h"

namespace strata::gcs {

namespace {

constexpr size_t kDeletionsAtOnce = 32;
constexpr size_t kDeletionElementsMax = object::kDeleteKeysMax * 4;
constexpr gateway::DocumentLimits kDeletionsDocument{
    .bytes_max = codec::XmlLimits().bytes_max,
    .tree_bytes_max = kDeletionElementsMax * gateway::kXmlElementBytes};

struct Deletion {
  std::string key{};
  std::optional<std::string> version{};
};

struct Deletions {
  std::vector<Deletion> entries{};
  std::optional<bool> quiet{};
};

// Unknown elements are refused, since S3's clients put conditions there.
Result<Deletions> parse_deletions(std::string_view text) {
  TRY_ASSIGN(const codec::XmlElement root,
             bucket_config::parse_root(text, "Delete", kDeletionsDocument.bytes_max,
                                       kDeletionElementsMax));
  Deletions list;
  const auto add_entry = [&list](const codec::XmlElement& child) -> Status {
    std::optional<std::string> key;
    std::optional<std::string> version;
    TRY(bucket_config::read_children(child, {{"Key", key}, {"VersionId", version}}));
    if (child.name != "Object" || !key || key->empty()) return bucket_config::malformed();
    list.entries.push_back({std::move(*key), std::move(version)});
    return {};
  };
  TRY(bucket_config::read_children(root, {{"Quiet", list.quiet, bucket_config::leaf_bool}},
                                   add_entry));
  if (list.entries.empty() || list.entries.size() > object::kDeleteKeysMax) {
    return invalid("A request deletes 1 to 1,000 objects.");
  }
  return list;
}

// The arguments outlive the task.
async::Task<Status> delete_entry(const Call& call, const Deletion& entry) {
  std::optional<uint64_t> generation;
  if (entry.version && *entry.version != "null") {
    generation = parse_u64(*entry.version);
    if (generation.value_or(0) == 0) co_return invalid("VersionId is no generation.");
  }
  CO_TRY(co_await require(call, "s3:DeleteObject", entry.key, generation));
  const object::Conditions none;
  if (!generation) co_return co_await remove_object(call, entry.key, nullptr, none);
  CO_TRY_ASSIGN(const object::ObjectInfo version, co_await call.service.store.find_generation(
                                                      call.bucket_name, entry.key, *generation));
  co_return co_await remove_object(call, entry.key, &version, none);
}

// Returns the entry's error, if any. As on S3, a missing object counts as deleted.
async::Task<std::optional<ApiError>> try_deletion(const Call& call, const Deletion& entry) {
  if (call.fault_plan != nullptr) {
    std::optional<ApiError> fault = call.fault_plan->error_of_key(entry.key);
    if (fault) co_return std::move(fault);
  }
  const Status done = co_await delete_entry(call, entry);
  if (done.ok() || done.error().code == Code::kNotFound) co_return std::nullopt;
  ApiError error = to_api_error(done.error());
  if (error.status >= 500) log::error("gcs.delete_failed", {{"error", done.error().to_string()}});
  co_return std::move(error);
}

void write_deletion(const Deletion& entry, const std::optional<ApiError>& error,
                    codec::XmlWriter& xml) {
  xml.open(error ? "Error" : "Deleted").element("Key", entry.key);
  if (entry.version) xml.element("VersionId", *entry.version);
  if (error) xml.element("Code", error->detail).element("Message", error->message);
  xml.close();
}

}  // namespace

ResponseTask xml_delete_objects(const Call& call) {
  ExpectedHashes stated;
  CO_TRY(add_expected_hashes(call.head.headers, stated));
  HashedUpload body(call.body, std::move(stated));
  CO_TRY_ASSIGN(gateway::Document document,
                co_await gateway::read_document(body, call.head.content_length, kDeletionsDocument,
                                                call.service.memory));
  CO_TRY_ASSIGN(const Deletions list, parse_deletions(document.text));
  document.parsed_into(0);

  codec::XmlWriter xml("DeleteResult", kXmlNamespace);
  for (std::span<const Deletion> rest = list.entries; !rest.empty();) {
    const auto some = rest.first(std::min(rest.size(), kDeletionsAtOnce));
    rest = rest.subspan(some.size());
    std::vector<async::Task<std::optional<ApiError>>> tasks;
    tasks.reserve(some.size());
    for (const Deletion& entry : some) tasks.push_back(try_deletion(call, entry));
    const std::vector<std::optional<ApiError>> errors = co_await async::when_all(std::move(tasks));
    for (size_t i = 0; i < some.size(); ++i) {
      if (errors[i] || !list.quiet.value_or(false)) write_deletion(some[i], errors[i], xml);
    }
  }
  co_return xml_response(xml.finish());
}

}  // namespace strata::gcs
