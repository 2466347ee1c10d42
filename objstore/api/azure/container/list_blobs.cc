// List Blobs, by prefix and in pages; optionally with snapshots, versions, deleted blobs and
// uncommitted blobs.
#include <algorithm>
#include <utility>

#include "common/base/codec/text.h"
#include "common/base/parse.h"
#include "common/runtime/async/take_memory.h"
#include "objstore/api/azure/call/blob_page.h"
#include "objstore/api/azure/call/directory_mark.h"
#include "objstore/api/azure/call/ignored.h"
#include "objstore/api/azure/call/operations.h"
#include "objstore/api/azure/call/permission.h"
#include "objstore/api/azure/container/listing.h"
#include "objstore/api/azure/request/errors.h"

namespace strata::azure {

namespace {

constexpr uint64_t kEntryBytes = 2048;  // in a response

Result<std::string> listing_bound(const Call& call, std::string_view parameter) {
  const std::string_view name = call.query.get(ascii_lower(parameter));
  if (name.find('\0') != std::string_view::npos || !codec::is_utf8(name)) {
    return bad_parameter(parameter);
  }
  return std::string(name);
}

BlobSelection::Only shown_only(const Call& call) {
  const std::string_view what = call.query.get("showonly");
  if (ascii_iequals(what, "deleted")) return BlobSelection::Only::kDeleted;
  if (ascii_iequals(what, "files")) return BlobSelection::Only::kFiles;
  if (ascii_iequals(what, "directories")) return BlobSelection::Only::kDirectories;
  if (!what.empty()) note_ignored_query(call, "showonly");
  return BlobSelection::Only::kAll;
}

// Authorizes the call for what it selects.
Result<BlobSelection> selected_blobs(const Call& call) {
  BlobSelection selection;
  selection.only = shown_only(call);
  selection.snapshots = includes(call.query, "snapshots");
  selection.versions = includes(call.query, "versions");
  selection.deleted =
      includes(call.query, "deleted") || selection.only == BlobSelection::Only::kDeleted;
  selection.deleted_with_versions = includes(call.query, "deletedwithversions");
  selection.uncommitted = includes(call.query, "uncommittedblobs");
  const bool with_old = selection.snapshots || selection.versions || selection.deleted ||
                        selection.deleted_with_versions;
  TRY(require_of_container(call, with_old ? "s3:ListBucketVersions" : "s3:ListBucket"));
  if (selection.uncommitted) TRY(require_of_container(call, "s3:ListBucketMultipartUploads"));
  selection.prefix = call.query.get("prefix");
  selection.delimiter = call.query.get("delimiter");
  selection.as_tree = call.service.account.hierarchical && selection.delimiter.empty();
  TRY_ASSIGN(selection.start_from, listing_bound(call, "startFrom"));
  TRY_ASSIGN(selection.end_before, listing_bound(call, "endBefore"));
  TRY_ASSIGN(selection.marker, parse_blob_marker(call.query.get("marker")));
  return selection;
}

Status write_entries(const Call& call, BlobPage& page, codec::XmlWriter& xml) {
  const api::Requester requester = requester_of(call);
  const bool describes_prefixes =
      call.service.account.hierarchical && call.query.get("delimiter") == "/";
  for (auto& [position, entry] : page.entries) {
    const bool is_prefix = position.kind == BlobPosition::kPrefix;
    if (is_prefix && !describes_prefixes) {
      xml.open("BlobPrefix");
      write_name(xml, position.name);
      xml.close();
      continue;
    }
    if (is_prefix && entry.info.key.empty()) {
      entry.info = implied_directory(position.name, call.bucket.created);
    }
    TRY_ASSIGN(const BlobState state, state_of(entry.info));
    // Removes attributes that the caller could not read through S3.
    const bool by_name =
        is_prefix || (position.kind == BlobPosition::kCurrent && !entry.has_versions_only);
    api::redact_for(requester, call.rules, by_name ? api::Seen::kListed : api::Seen::kListedVersion,
                    entry.info);
    show_directory_mark(state, entry.info.attributes);
    if (is_prefix) {
      write_directory_prefix(call, position.name, {entry.info, state}, xml);
      continue;
    }
    const std::string time =
        position.kind == BlobPosition::kSnapshot ? snapshot_time(entry.info.version_id) : "";
    ListedBlob blob{.info = entry.info,
                    .state = state,
                    .snapshot = time,
                    .has_versions_only = entry.has_versions_only};
    if (position.kind == BlobPosition::kVersion) blob.current = entry.current;
    blob.deleted = entry.info.soft_deleted;
    write_blob(call, blob, xml);
  }
  return {};
}

}  // namespace

ResponseTask list_blobs(const Call& call) {
  CO_TRY_ASSIGN(const BlobSelection selection, selected_blobs(call));
  CO_TRY(check_includes(call.query,
                        "copy deleted deletedwithversions immutabilitypolicy legalhold metadata "
                        "permissions snapshots tags uncommittedblobs versions"));
  CO_TRY_ASSIGN(const size_t most, parse_max_results(call.query));
  if (includes(call.query, "permissions") && !call.service.account.hierarchical) {
    note_ignored_query(call, "include");
  }
  CO_TRY_ASSIGN(MemoryLease memory,
                co_await async::take_memory(call.service.memory, most * kEntryBytes));
  CO_TRY_ASSIGN(BlobPage page, co_await read_blob_page(call, selection, most));

  const std::string_view marker = call.query.get("marker");
  codec::XmlWriter xml("EnumerationResults", "");
  xml.attribute("ServiceEndpoint", address_of_account(call) + "/");
  xml.attribute("ContainerName", call.target.container);
  if (!selection.prefix.empty()) xml.element("Prefix", selection.prefix);
  if (!marker.empty()) xml.element("Marker", marker);
  if (call.query.has("maxresults")) xml.element("MaxResults", most);
  if (!selection.delimiter.empty()) xml.element("Delimiter", selection.delimiter);
  xml.open("Blobs");
  CO_TRY(write_entries(call, page, xml));
  xml.close().element("NextMarker", blob_marker_text(page.next));
  Response response = xml_response(xml.finish());
  response.memory = std::move(memory);
  co_return std::move(response);
}

}  // namespace strata::azure
