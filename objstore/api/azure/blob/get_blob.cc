// Get Blob, its properties and its metadata.
#include <utility>

#include "common/base/codec/text.h"
#include "common/base/parse.h"
#include "common/net/http/server.h"
#include "objstore/api/azure/call/blob_headers.h"
#include "objstore/api/azure/call/blob_name.h"
#include "objstore/api/azure/call/conditions.h"
#include "objstore/api/azure/call/customer_key.h"
#include "objstore/api/azure/call/directory_mark.h"
#include "objstore/api/azure/call/ignored.h"
#include "objstore/api/azure/call/operations.h"
#include "objstore/api/azure/call/path_access.h"
#include "objstore/api/azure/call/path_headers.h"
#include "objstore/api/azure/call/permission.h"
#include "objstore/api/azure/call/structured_response.h"
#include "objstore/api/azure/call/transfer_body.h"
#include "objstore/api/azure/call/versions.h"
#include "objstore/api/azure/lake/directory.h"
#include "objstore/api/azure/request/client_api.h"
#include "objstore/api/azure/request/errors.h"
#include "objstore/api/shared/ranges.h"
#include "objstore/object/ranges.h"

namespace strata::azure {

namespace {

// The largest range whose checksum may be requested. It is computed before the first byte is sent.
constexpr uint64_t kCheckedRangeMax = 4 * kMiB;

// Response header overrides in a SAS take precedence over the blob's properties.
void apply_overrides(const Call& call, http::Headers& headers) {
  if (!call.identity.sas) return;
  for (const auto& [name, value] : call.identity.sas->headers) headers.set(name, value);
}

// Only the current version can be leased.
Result<BlobState> state_of_read(const Call& call, const object::ObjectInfo& info) {
  TRY_ASSIGN(BlobState state, state_of(info));
  if (!call.version.current && call.headers().get("x-ms-lease-id").empty()) state.lease = Lease();
  return state;
}

Status check_readable(const Call& call, const object::ObjectInfo& info, const BlobState& state) {
  TRY_ASSIGN(const BlobConditions conditions, parse_conditions(call));
  return check_read(conditions, info, state, call.now());
}

// A failed precondition takes precedence over an invalid range.
ResponseTask range_error(const Call& call, object::VersionName name, Error error) {
  CO_TRY_ASSIGN(const object::ObjectInfo info,
                co_await call.service.store.describe(std::move(name)));
  CO_TRY_ASSIGN(const BlobState state, state_of(info));
  CO_TRY(check_readable(call, info, state));
  co_return api::no_such_range(info, std::move(error));
}

// Adds the range's checksum, if the client requests one.
async::Task<Status> add_checksum(const Call& call, const object::OpenObject& open, bool structured,
                                 Response& response) {
  const bool md5 = ascii_iequals(call.headers().get("x-ms-range-get-content-md5"), "true");
  const bool crc = ascii_iequals(call.headers().get("x-ms-range-get-content-crc64"), "true");
  if (!md5 && !crc) co_return Status();
  if (!open.partial || open.length > kCheckedRangeMax || (md5 && crc) || structured) {
    co_return bad_header(md5 ? "x-ms-range-get-content-md5" : "x-ms-range-get-content-crc64");
  }
  CO_TRY_ASSIGN(response.body, co_await http::read_all(*response.stream, kCheckedRangeMax));
  response.stream.reset();
  response.length.reset();
  const Bytes bytes = as_bytes(response.body);
  if (md5) {
    response.head.headers.set("content-md5", codec::to_base64(digest::md5(bytes)));
  } else {
    const auto algorithm = digest::ChecksumAlgorithm::kCrc64Nvme;
    response.head.headers.add("x-ms-content-crc64", crc64_text(digest::checksum(algorithm, bytes)));
  }
  co_return Status();
}

// The headers of Get Blob, and those of a path where the namespace or the client has paths.
void add_read_headers(const Call& call, object::ObjectInfo& info, const BlobState& state,
                      bool range, http::Headers& headers) {
  const ClientApi client = api_of_client(call.head, call.target);
  if (client == ClientApi::kDataLake || client == ClientApi::kEither) {
    headers.add("x-ms-properties", properties_text(info.attributes.user_metadata));
  }
  if (call.service.account.hierarchical || client != ClientApi::kBlob || state.directory) {
    headers.add("x-ms-resource-type", state.directory ? "directory" : "file");
    add_access_headers(state, state.directory, headers);
  }
  show_directory_mark(state, info.attributes);
  add_blob_headers(info, state, call.now(), range, headers);
  apply_overrides(call, headers);
}

// After the store's error `missing`: the root or the implied directory of the call's name, if any.
async::Task<Result<object::ObjectInfo>> find_unstored(const Call& call, Error missing) {
  const bool of_version = call.query.has("snapshot") || call.query.has("versionid");
  if (missing.code != Code::kNotFound || of_version) co_return std::move(missing);
  std::string name = call.target.blob;
  if (call.service.account.hierarchical) {
    if (name == kRootBlob) name.clear();
  } else if (name == kRootBlob ||
             api_of_client(call.head, call.target) != ClientApi::kDataLakeSdk) {
    co_return std::move(missing);
  }
  const Result<Path> path = co_await find_path(call, name);
  if (!path.ok() && path.error().code != Code::kNotFound) co_return path.error();
  if (!path.ok() || !path->directory) co_return std::move(missing);
  if (path->info) co_return *path->info;
  object::ObjectInfo info = implied_directory(call.target.blob, call.bucket.created);
  BlobState state = path->state;
  state.directory = true;
  info.extras.azure = encode(state);
  co_return std::move(info);
}

async::Task<Result<object::ObjectInfo>> find_described(const Call& call) {
  CO_TRY_ASSIGN(object::VersionName name, named_version(call));
  Result<object::ObjectInfo> info = co_await call.service.store.describe(std::move(name));
  if (info.ok() && !info->delete_marker) co_return std::move(info);
  Error missing = info.ok() ? refuse(code::kBlobNotFound) : std::move(info).error();
  co_return co_await find_unstored(call, std::move(missing));
}

// Such a directory reads as an empty blob.
ResponseTask read_unstored(const Call& call, bool structured, Error missing) {
  CO_TRY_ASSIGN(object::ObjectInfo info, co_await find_unstored(call, std::move(missing)));
  CO_TRY_ASSIGN(const BlobState state, state_of(info));
  CO_TRY(check_customer_key(call, info));
  CO_TRY(check_readable(call, info, state));
  if (range_header(call.headers()) != nullptr) {
    Error empty(Code::kOutOfRange, object::reason::kInvalidRange, "A directory has no bytes.");
    co_return api::no_such_range(info, std::move(empty));
  }
  if (structured) note_ignored_headers(call, {"x-ms-structured-body"});
  api::redact_for(requester_of(call), call.rules, api::Seen::kRead, info);
  Response response = empty_response(200);
  add_read_headers(call, info, state, false, response.head.headers);
  co_return std::move(response);
}

ResponseTask described(const Call& call, bool with_metadata_only) {
  CO_TRY_ASSIGN(object::ObjectInfo info, co_await find_described(call));
  CO_TRY_ASSIGN(const BlobState state, state_of_read(call, info));
  CO_TRY(check_customer_key(call, info));
  CO_TRY(check_readable(call, info, state));
  Response response = empty_response(200);
  if (with_metadata_only) {
    add_version_headers(info, state, response.head.headers);
    show_directory_mark(state, info.attributes);
    add_metadata(info.attributes.user_metadata, response.head.headers);
    response.length = 0;
    co_return std::move(response);
  }
  api::redact_for(requester_of(call), call.rules, api::Seen::kRead, info);
  add_read_headers(call, info, state, false, response.head.headers);
  add_read_version_headers(call, info, response.head.headers);
  response.length = info.size_bytes;
  co_return std::move(response);
}

}  // namespace

ResponseTask get_blob(const Call& call) {
  CO_TRY_ASSIGN(object::VersionName name, named_version(call));
  CO_TRY_ASSIGN(const bool structured, is_structured(call.headers()));
  object::GetRequest get;
  get.bucket = name.bucket;
  get.key = name.key;
  get.version_id = name.version_id;
  CO_TRY_ASSIGN(get.customer_key, customer_key_of(call));
  api::apply_range(range_header(call.headers()), call.headers(), get);
  if (get.if_range) co_await api::translate_if_range(call.service.store, etag_of, get);
  Result<object::OpenObject> opened = co_await call.service.store.get(std::move(get));
  if (!opened.ok()) {
    if (opened.error().reason != object::reason::kInvalidRange) {
      co_return co_await read_unstored(call, structured, opened.error());
    }
    Result<Response> refused = co_await range_error(call, std::move(name), opened.error());
    co_return std::move(refused);
  }
  object::OpenObject& open = *opened;
  CO_TRY_ASSIGN(const BlobState state, state_of_read(call, open.info));
  CO_TRY(check_readable(call, open.info, state));
  if (state.tier == "Archive") co_return refuse(code::kBlobArchived);
  api::redact_for(requester_of(call), call.rules, api::Seen::kRead, open.info);
  Response response = api::ranged_response(open);
  // Content-MD5 must match the body as sent, so a structured body is treated like a range.
  add_read_headers(call, open.info, state, open.partial || structured, response.head.headers);
  add_read_version_headers(call, open.info, response.head.headers);
  CO_TRY(co_await add_checksum(call, open, structured, response));
  if (structured) make_structured(response);
  co_return std::move(response);
}

ResponseTask get_blob_properties(const Call& call) {
  return described(call, false);
}

ResponseTask get_blob_metadata(const Call& call) {
  return described(call, true);
}

}  // namespace strata::azure
