// Derives price classes from operation names, and outcomes from statuses.
#include "common/gateway/cost/price_class.h"

#include <algorithm>
#include <initializer_list>

namespace strata::cost {
namespace {

using Words = std::initializer_list<std::string_view>;

bool is_one_of(std::string_view name, Words words) {
  return std::ranges::find(words, name) != words.end();
}
bool begins_with_one(std::string_view name, Words words) {
  return std::ranges::any_of(words, [&](std::string_view word) { return name.starts_with(word); });
}
bool holds_one(std::string_view name, Words words) {
  return std::ranges::any_of(
      words, [&](std::string_view word) { return name.find(word) != std::string_view::npos; });
}

PriceClass class_of_snapshot_call(std::string_view name) {
  if (name.starts_with("List")) return PriceClass::kSnapshotList;
  if (name.starts_with("Get")) return PriceClass::kSnapshotRead;
  return name.starts_with("Put") ? PriceClass::kSnapshotWrite : PriceClass::kFree;
}

PriceClass class_of_get(std::string_view name) {
  // Google's lists of settings are class B.
  if (holds_one(name, {"AccessControls.", ".notifications."})) return PriceClass::kDescribe;
  if (begins_with_one(name, {"List", "Find ", "GET Service", "Path List", "Filesystem List"}) ||
      holds_one(name, {".list", "(List "})) {
    return PriceClass::kList;
  }
  return is_one_of(name, {"GetObject", "GetPart", "Get Blob", "GET Object", "Website",
                          "storage.objects.get"})
             ? PriceClass::kRead
             : PriceClass::kDescribe;
}

PriceClass class_of_send(std::string_view name) {
  if (is_one_of(name, {"DeleteObjects", "storage.channels.stop"})) return PriceClass::kFree;
  if (begins_with_one(name, {"Select", "Query "})) return PriceClass::kRead;
  if (begins_with_one(name, {"Get ", "Blob Batch"})) return PriceClass::kDescribe;
  if (is_one_of(name, {"PutObject", "Set Blob Tier"})) return PriceClass::kWrite;
  const bool changes = begins_with_one(name, {"PutObject", "PutBucket", "PutPublic", "Update",
                                              "Snapshot ", "Abort ", "Incremental "}) ||
                       holds_one(name, {"Set ", "Lease", ".patch", ".update", ".set", ".lock",
                                        "AccessControls.", ".notifications.", ".hmacKeys."});
  return changes ? PriceClass::kChange : PriceClass::kWrite;
}

}  // namespace

std::string_view name_of(PriceClass price_class) noexcept {
  constexpr std::string_view kNames[] = {
      "free", "write",    "chunk",         "list",          "change",
      "read", "describe", "snapshot_list", "snapshot_read", "snapshot_write"};
  return kNames[static_cast<size_t>(price_class)];
}

bool has_buckets(std::string_view api) noexcept {
  return api == "s3" || api == "gcs" || api == "azure" || api == "website";
}

MethodClass method_class_of(const http::ExchangeRecord& record) noexcept {
  if (record.method == "GET") return MethodClass::kGet;
  if (record.method == "HEAD" || record.method == "OPTIONS") return MethodClass::kHead;
  if (record.method == "DELETE") return MethodClass::kDelete;
  const bool goes_on = record.summary.api == "gcs" && record.head != nullptr &&
                       holds_one(record.head->query, {"upload_id=", "rewriteToken="});
  return goes_on ? MethodClass::kContinueWrite : MethodClass::kWrite;
}

PriceClass price_class_of(std::string_view api, std::string_view operation,
                          MethodClass method_class) noexcept {
  if (api == "ebs") return class_of_snapshot_call(operation);
  // Calls that the real cloud lacks are free. So is Google's batch, whose parts are counted.
  if (!has_buckets(api) ||
      is_one_of(operation, {"", "unknown", "batch", "JsonCall", "LocalStackInfo", "MinioAdmin",
                            "Get Cloud Metadata"})) {
    return PriceClass::kFree;
  }
  switch (method_class) {
    case MethodClass::kGet:
      return class_of_get(operation);
    case MethodClass::kHead:
      return PriceClass::kDescribe;
    case MethodClass::kDelete:
      return holds_one(operation, {"AccessControls.", ".notifications.", "Immutability"})
                 ? PriceClass::kChange
                 : PriceClass::kFree;
    case MethodClass::kContinueWrite:
      return PriceClass::kChunk;
    case MethodClass::kWrite:
      break;
  }
  return class_of_send(operation);
}

Outcome outcome_of(const http::ExchangeRecord& record) noexcept {
  const int status = record.status;
  if (status >= 200 && status < 400 && status != 307) return Outcome::kDone;
  if (status < 400 || status >= 500 || status == 401 || status == 408 || status == 429) {
    return Outcome::kUnbilled;
  }
  const http::Summary& summary = record.summary;
  if (status == 403) return summary.caller.empty() ? Outcome::kUnbilled : Outcome::kMissed;
  const bool no_object =
      status == 404 && summary.resource.find('/') != std::string::npos &&
      !is_one_of(summary.error, {"NoSuchBucket", "ContainerNotFound", "NoSuchUpload"});
  return no_object || status == 412 || status == 416 ? Outcome::kMissed : Outcome::kInvalid;
}

}  // namespace strata::cost
