// Put Blob and Put Blob From URL: single-request uploads, and creating append and page blobs.
#include <utility>

#include "common/base/codec/text.h"
#include "common/base/parse.h"
#include "objstore/api/azure/blob/new_blob.h"
#include "objstore/api/azure/call/blob_name.h"
#include "objstore/api/azure/call/copy_source.h"
#include "objstore/api/azure/call/directory_mark.h"
#include "objstore/api/azure/call/ignored.h"
#include "objstore/api/azure/call/operations.h"
#include "objstore/api/azure/call/transfer_body.h"
#include "objstore/api/azure/request/errors.h"

namespace strata::azure {

namespace {

constexpr size_t kMd5BytesOfBlob = 16;

Result<BlobType> type_header(const http::Headers& headers) {
  const std::string* const name = headers.find("x-ms-blob-type");
  if (name == nullptr) return missing_header("x-ms-blob-type");
  const std::optional<BlobType> type = parse_blob_type(*name);
  if (!type) return bad_header("x-ms-blob-type");
  return *type;
}

async::Task<Result<object::ObjectInfo>> store_bytes(const Call& call, const NewBlob& blob,
                                                    async::ByteSource& body,
                                                    std::optional<uint64_t> bytes) {
  auto put = write_request<object::PutRequest>(call, blob);
  put.size_bytes = bytes;
  put.discards_blocks = true;
  CO_TRY_ASSIGN(put.encryption, encryption_of_new(call));
  CO_TRY_ASSIGN(object::ObjectInfo info, co_await call.service.store.put(std::move(put), body));
  co_return std::move(info);
}

// The MD5 to be stored with the blob is verified instead of the transfer's.
Status expect_md5_of(const NewBlob& blob, ExpectedBody& stated) {
  if (!blob.state.md5) return {};
  if (blob.state.md5->size() != kMd5BytesOfBlob) return refuse(code::kInvalidMd5);
  stated.md5 = *blob.state.md5;
  return {};
}

ResponseTask put_block_blob(const Call& call, NewBlob blob) {
  if (!call.head.content_length && !call.head.chunked) co_return refuse(code::kMissingLength);
  CO_TRY(
      apply_tier(call.headers().get("x-ms-access-tier"), call.now(), blob.attributes, blob.state));
  CO_TRY_ASSIGN(ExpectedBody stated, expected_body(call.head));
  if (blob.state.md5 && *blob.state.md5 != stated.md5) note_ignored_headers(call, {"content-md5"});
  CO_TRY(expect_md5_of(blob, stated));
  const std::optional<uint64_t> bytes = stated.bytes;
  TransferBody body(call.body, std::move(stated));
  CO_TRY_ASSIGN(const object::ObjectInfo info, co_await store_bytes(call, blob, body, bytes));
  CO_TRY_ASSIGN(Response response, changed_response(201, info));
  body.add_headers(response.head.headers);
  if (response.head.headers.find("content-md5") == nullptr) {
    const std::string md5 = md5_of(info, blob.state);
    if (!md5.empty()) response.head.headers.add("content-md5", codec::to_base64(md5));
  }
  co_return std::move(response);
}

// Creates an empty append blob, or a sparse page blob of the requested size.
ResponseTask put_sparse(const Call& call, NewBlob blob) {
  const http::Headers& headers = call.headers();
  if (call.head.content_length.value_or(0) != 0) co_return bad_header("content-length");
  uint64_t size_bytes = 0;
  if (blob.state.type == BlobType::kPage) {
    const std::string* const size = headers.find("x-ms-blob-content-length");
    if (size == nullptr) co_return missing_header("x-ms-blob-content-length");
    const std::optional<uint64_t> bytes = parse_u64(*size);
    if (!bytes || !is_page_blob_size(*bytes)) {
      co_return bad_header("x-ms-blob-content-length");
    }
    size_bytes = *bytes;
    CO_TRY_ASSIGN(const auto sequence, long_header(headers, "x-ms-blob-sequence-number"));
    blob.state.sequence = sequence.value_or(0);
    CO_TRY(apply_tier(headers.get("x-ms-access-tier"), call.now(), blob.attributes, blob.state));
  }
  auto create = write_request<object::CreateSparseRequest>(call, blob);
  create.size_bytes = size_bytes;
  create.discards_blocks = true;
  CO_TRY_ASSIGN(create.encryption, encryption_of_new(call));
  CO_TRY_ASSIGN(const object::ObjectInfo info,
                co_await call.service.composed.create_sparse(std::move(create)));
  co_return changed_response(201, info);
}

}  // namespace

ResponseTask put_blob(const Call& call) {
  CO_TRY_ASSIGN(const BlobType type, type_header(call.headers()));
  CO_TRY_ASSIGN(NewBlob blob, new_blob(call, ContentType::kOfRequest));
  blob.state.type = type;
  const bool is_empty = call.head.content_length == 0;
  if (type == BlobType::kBlock && is_empty && lost_final_slash(call)) {
    blob.state.directory = true;
    show_directory_mark(blob.state, blob.attributes);
  }
  CO_TRY(co_await inherit_as_blob(call, blob, is_empty));
  if (type == BlobType::kAppend) note_ignored_headers(call, {"x-ms-access-tier"});
  if (type != BlobType::kPage) note_ignored_headers(call, {"x-ms-blob-sequence-number"});
  ResponseTask put = type == BlobType::kBlock ? put_block_blob(call, std::move(blob))
                                              : put_sparse(call, std::move(blob));
  Result<Response> response = co_await std::move(put);
  co_return std::move(response);
}

ResponseTask put_blob_from_url(const Call& call) {
  CO_TRY_ASSIGN(const Source source, co_await find_source(call));
  CO_TRY_ASSIGN(NewBlob blob, new_blob(call, ContentType::kOfBlob));
  if (parse_blob_type(call.headers().get("x-ms-blob-type")) != BlobType::kBlock) {
    note_ignored_headers(call, {"x-ms-blob-type"});
  }
  const bool copies_headers =
      !ascii_iequals(call.headers().get("x-ms-copy-source-blob-properties"), "false");
  if (copies_headers) {
    object::Attributes attributes = source.info.attributes;
    attributes.user_metadata = std::move(blob.attributes.user_metadata);
    attributes.storage_class.clear();
    blob.attributes = std::move(attributes);
    CO_TRY(apply_content_headers(call.headers(), false, blob.attributes, blob.state));
  }
  CO_TRY(co_await inherit_as_blob(call, blob, source.info.size_bytes == 0));
  if (blob.state.md5 == "") blob.state.md5.reset();
  if (!source.tags.empty()) blob.extras.tags = source.tags;
  CO_TRY(
      apply_tier(call.headers().get("x-ms-access-tier"), call.now(), blob.attributes, blob.state));
  object::GetRequest get = source.read();
  CO_TRY_ASSIGN(const object::OpenObject open, co_await call.service.store.get(std::move(get)));
  CO_TRY_ASSIGN(ExpectedBody stated, expected_source(call.headers()));
  if (stated.md5.empty()) CO_TRY(expect_md5_of(blob, stated));
  TransferBody body(*open.body, std::move(stated));
  CO_TRY_ASSIGN(const object::ObjectInfo info, co_await store_bytes(call, blob, body, open.length));
  CO_TRY_ASSIGN(Response response, changed_response(201, info));
  body.add_headers(response.head.headers);
  co_return std::move(response);
}

}  // namespace strata::azure
