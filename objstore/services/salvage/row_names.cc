// Decodes row keys and values into labels and blob references.
#include "objstore/services/salvage/row_names.h"

#include <fmt/format.h>

#include <map>

#include "common/base/description.h"
#include "objstore/object/records/inspect.h"
#include "objstore/object/records/record_format.h"
#include "objstore/services/iam/directory.h"
#include "objstore/services/queues/rows.h"

namespace strata::salvage {

namespace {

using RowKind = object::rows::RowName::Kind;

std::string detail_of_row(const object::rows::RowName& row, std::string_view value) {
  if (row.kind == RowKind::kPart) {
    return fmt::format("{} of upload {}", row.part, row.upload->to_text());
  }
  if (row.upload) return row.upload->to_text();
  if (row.kind == RowKind::kEvent) return "for " + std::string(row.target);
  if (!row.holds_object() || row.kind == RowKind::kObject) return {};
  const auto record = object::decode_object(value, object::ObjectDepth::kSummary);
  return record.ok() ? record->version_id : std::string();
}

}  // namespace

std::vector<drive::BlobName> blobs_of_row(std::string_view key, std::string_view value) {
  const auto references = object::blobs_in_row(key, value);
  if (!references.ok()) return {};
  std::vector<drive::BlobName> blobs;
  blobs.reserve(references->size());
  for (const store::BlobRef& one : *references) {
    blobs.push_back({.id = {one.id.bytes}, .size_bytes = one.size_bytes, .in_index = one.in_index});
  }
  return blobs;
}

std::string RowLabel::text() const {
  return fmt::format("{} {}{}", what, name, detail.empty() ? "" : " (" + detail + ")");
}

RowLabel label_row(std::string_view key, std::string_view value) {
  if (key.starts_with(iam::kRowKind)) return {"account record", printable(key.substr(1))};
  for (const auto& [kind, what] : {std::pair{queues::RowKind::kResource, "queue or topic"},
                                   {queues::RowKind::kDeletion, "time of a queue's deletion"},
                                   {queues::RowKind::kCertificate, "certificate of topics"},
                                   {queues::RowKind::kTotals, "queue totals"},
                                   {queues::RowKind::kHead, "queue message"},
                                   {queues::RowKind::kBody, "queue message"},
                                   {queues::RowKind::kDue, "queue message"}}) {
    if (key.starts_with(queues::rows_of_kind(kind))) return {what, queues::name_in_row(key)};
  }
  const auto row = object::rows::parse(key);
  if (!row) return {"record", printable(key)};
  return {
      object::describe_row(key, value).what,
      row->kind == RowKind::kMetadataRecord ? std::string(row->bucket) : object::label_of_row(key),
      detail_of_row(*row, value)};
}

std::string bucket_row_of(std::string_view key) {
  const auto row = object::rows::parse(key);
  return row && row->kind == RowKind::kObject ? object::rows::bucket(row->bucket) : "";
}

std::string current_row_of(std::string_view key) {
  const auto row = object::rows::parse(key);
  if (!row || row->kind != RowKind::kVersion) return {};
  return object::rows::object(row->bucket, row->key);
}

std::vector<std::string> kinds_between(std::string_view from, std::string_view to) {
  namespace rows = object::rows;
  const auto kind_of = [](const std::string& row) { return row.substr(0, 1); };
  const std::map<std::string, std::string_view> kinds = {
      {rows::buckets_prefix(), "buckets"},
      {kind_of(rows::objects_prefix("")), "objects"},
      {kind_of(rows::versions_prefix("")), "older versions"},
      {kind_of(rows::soft_deleted_prefix("")), "soft-deleted versions"},
      {kind_of(rows::snapshots_prefix("")), "snapshots"},
      {kind_of(rows::uploads_prefix("")), "uploads"},
      {kind_of(rows::parts_prefix("")), "parts"},
      {kind_of(rows::blocks_prefix("")), "blocks"},
      {rows::metadata_record(""), "notes"},
      {rows::events_prefix(), "events"},
      {rows::parked_prefix(), "parked events"},
      {std::string(1, iam::kRowKind), "account records"},
      {queues::rows_of_kind(queues::RowKind::kResource), "queues and topics"},
      {queues::rows_of_kind(queues::RowKind::kTotals), "queue totals"},
      {queues::rows_of_kind(queues::RowKind::kHead), "heads of queue messages"},
      {queues::rows_of_kind(queues::RowKind::kBody), "bodies of queue messages"},
      {queues::rows_of_kind(queues::RowKind::kDue), "due times of queue messages"}};
  std::vector<std::string> between;
  for (const auto& [head, name] : kinds) {
    if (from.starts_with(head) || to.starts_with(head)) {
      between.push_back(fmt::format("some {}", name));
    } else if (from < head && (to.empty() || head < to)) {
      between.push_back(fmt::format("all {}", name));
    }
  }
  return between;
}

}  // namespace strata::salvage
