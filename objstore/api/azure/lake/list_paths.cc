// Path List: lists a directory, optionally recursively.
#include <algorithm>
#include <utility>

#include "common/base/codec/http_date.h"
#include "common/base/codec/text.h"
#include "common/runtime/async/take_memory.h"
#include "objstore/api/azure/call/blob_name.h"
#include "objstore/api/azure/call/blob_page.h"
#include "objstore/api/azure/call/operations.h"
#include "objstore/api/azure/call/permission.h"
#include "objstore/api/azure/lake/directory.h"
#include "objstore/api/azure/lake/mode.h"
#include "objstore/api/azure/request/errors.h"
#include "objstore/api/shared/json_writer.h"

namespace strata::azure {

namespace {

constexpr size_t kPathsMax = 5000;
constexpr uint64_t kPathBytes = 2048;  // in the page and in the response

// Windows's FILETIME, which counts 100 ns from the year 1601.
std::string file_time_text(io::WallTime time) {
  constexpr std::chrono::seconds kUntil1970(11'644'473'600);
  const std::chrono::milliseconds elapsed = time.time_since_epoch() + kUntil1970;
  return std::to_string(elapsed.count()) + "0000";
}

// Azure sends every value as a string.
Status write_path(api::JsonWriter& list, const object::ObjectInfo& info) {
  TRY_ASSIGN(const BlobState state, state_of(info));
  list.open().text("name", info.key);
  if (state.directory) list.text("isDirectory", "true");
  list.text("contentLength", std::to_string(info.size_bytes));
  // Azure's servers send the first name. Its reference has the second, as Strata 0.2.0 did.
  list.text("etag", etag_of(info)).text("eTag", etag_of(info));
  list.text("lastModified", codec::format_http_date(modified_of(info, state)));
  list.text("creationTime", file_time_text(state.created.value_or(info.modified)));
  list.text("expiryTime", state.expires ? file_time_text(*state.expires) : "0");
  list.text_if_any("EncryptionContext", state.encryption_context);
  list.text("owner", or_superuser(state.owner))
      .text("group", or_superuser(state.group))
      .text("permissions", mode_text(state, state.directory));
  list.close();
  return {};
}

Result<BlobSelection> selected_paths(const Call& call, const std::string& directory) {
  TRY_ASSIGN(const bool recursive, call.query.flag("recursive"));
  BlobSelection selection;
  selection.as_tree = true;
  if (!directory.empty()) selection.prefix = directory + "/";
  if (!recursive) selection.delimiter = "/";
  if (const std::string first = clean_path(call.query.get("beginfrom")); !first.empty()) {
    selection.start_from = selection.prefix + first;
    if (selection.start_from.size() > object::kKeyBytesMax || !codec::is_utf8(first) ||
        first.find('\0') != std::string::npos) {
      return bad_parameter("beginFrom");
    }
  }
  Result<BlobMarker> marker = parse_blob_marker(call.query.get("continuation"));
  if (!marker.ok()) return bad_parameter("continuation");
  selection.marker = std::move(*marker);
  return selection;
}

// A file lists as itself. The call was authorized only for what is below its name.
Result<BlobPage> page_of_file(const Call& call, const object::ObjectInfo& file) {
  api::ConditionValues stated;
  stated.values.set("prefix", file.key);
  const api::AccessQuery listing{call.rules, "s3:ListBucket", {}, {}, &stated};
  if (!api::require_of(requester_of(call), listing, nullptr).ok()) {
    return refuse(code::kPathNotFound);
  }
  BlobPage page;
  page.entries.emplace_back(BlobPosition{file.key, BlobPosition::kCurrent}, BlobEntry{file, true});
  return page;
}

Result<Response> paths_response(const BlobPage& page) {
  api::JsonWriter list;
  list.open().open_list("paths");
  for (const auto& [position, entry] : page.entries) TRY(write_path(list, entry.info));
  Response response =
      gateway::text_response(200, "application/json", std::move(list.close_list().close()).take());
  const std::string next = blob_marker_text(page.next);
  if (!next.empty()) response.head.headers.add("x-ms-continuation", next);
  return response;
}

}  // namespace

ResponseTask list_paths(const Call& call) {
  CO_TRY_ASSIGN(const std::optional<uint64_t> wanted, call.query.number("maxresults"));
  const size_t most = std::clamp<uint64_t>(wanted.value_or(kPathsMax), 1, kPathsMax);
  const std::string written = clean_path(call.query.get("directory"));
  CO_TRY_ASSIGN(const std::string directory, co_await key_of_name(call, call.identity, written));
  if (directory != written) CO_TRY(require_below(call, call.identity, directory));
  CO_TRY_ASSIGN(const BlobSelection selection, selected_paths(call, directory));
  CO_TRY_ASSIGN(const Path path, co_await find_path(call, directory));
  if (!path.directory) {
    CO_TRY_ASSIGN(const BlobPage itself, page_of_file(call, *path.info));
    co_return paths_response(itself);
  }
  CO_TRY_ASSIGN(MemoryLease memory,
                co_await async::take_memory(call.service.memory, most * kPathBytes));
  CO_TRY_ASSIGN(const BlobPage page, co_await read_blob_page(call, selection, most));
  CO_TRY_ASSIGN(Response response, paths_response(page));
  response.memory = std::move(memory);
  co_return std::move(response);
}

}  // namespace strata::azure
