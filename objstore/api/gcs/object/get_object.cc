// storage.objects.get: an object's metadata or its data.
#include <memory>
#include <utility>

#include "common/base/codec/encoded_word.h"
#include "common/base/codec/http_date.h"
#include "common/base/parse.h"
#include "common/gateway/ignored.h"
#include "common/net/http/syntax.h"
#include "objstore/api/gcs/call/customer_key.h"
#include "objstore/api/gcs/call/gunzip_body.h"
#include "objstore/api/gcs/call/lazy_crc32c.h"
#include "objstore/api/gcs/call/object_response.h"
#include "objstore/api/gcs/call/operations.h"
#include "objstore/api/gcs/call/permission.h"
#include "objstore/api/gcs/call/preconditions.h"
#include "objstore/api/gcs/call/storage_class.h"
#include "objstore/api/gcs/object/named_version.h"
#include "objstore/api/gcs/request/errors.h"
#include "objstore/api/shared/ranges.h"
#include "objstore/object/ranges.h"

namespace strata::gcs {

namespace {

void add_if_any(http::Headers& headers, const char* name, std::string value) {
  if (!value.empty()) headers.add(name, std::move(value));
}

std::string hashes_of(const object::ObjectInfo& info) {
  const std::string crc32c = crc32c_of(info);
  const std::string md5 = md5_of(info);
  std::string out;
  if (!crc32c.empty()) out = "crc32c=" + crc32c;
  if (!md5.empty()) out += (out.empty() ? "md5=" : ",md5=") + md5;
  return out;
}

class DecompressedBody final : public async::ByteSource {
 public:
  explicit DecompressedBody(std::unique_ptr<async::ByteSource> packed)
      : packed_(std::move(packed)), text_(*packed_) {}
  [[nodiscard]] async::Task<Result<Bytes>> next() override { return text_.next(); }

 private:
  std::unique_ptr<async::ByteSource> packed_;
  GunzipBody text_;
};

// Whether the object is stored as gzip and the client does not accept gzip. An object with
// Cache-Control: no-transform is always served as stored. Source: Cloud Storage, "Transcoding of
// gzip-compressed files".
bool must_decompress(const http::Headers& request, const object::ObjectInfo& info) {
  if (!ascii_iequals(info.attributes.content_encoding, "gzip") || info.size_bytes == 0) {
    return false;
  }
  if (ascii_lower(info.attributes.cache_control).find("no-transform") != std::string::npos) {
    return false;
  }
  return ascii_lower(request.get("accept-encoding")).find("gzip") == std::string::npos;
}

// Opens the object. If it must be decompressed the range is ignored, because the stored bytes have
// different offsets. The call outlives the task.
async::Task<Result<object::OpenObject>> open_object(const Call& call, object::GetRequest get) {
  object::ObjectStore& store = call.service.store;
  if (call.head.method == "HEAD") co_return co_await store.head(std::move(get));
  object::GetRequest whole = get;
  whole.range.reset();
  Result<object::OpenObject> open = co_await store.get(std::move(get));
  if (open.ok() && open->partial && must_decompress(call.head.headers, open->info)) {
    open = co_await store.get(std::move(whole));
  }
  co_return std::move(open);
}

Response decompressed_response(object::OpenObject open, bool xml) {
  Response response = empty_response(200);
  object::ObjectInfo reported = open.info;
  reported.attributes.content_encoding.clear();
  (xml ? add_xml_headers : add_media_headers)(reported, response.head.headers);
  if (!xml) response.head.headers.add("etag", etag_of(reported));
  response.head.headers.set("x-goog-stored-content-encoding", "gzip");
  response.head.headers.set("accept-ranges", "none");
  response.head.headers.add("warning", "214 UploadServer gunzipped");
  if (open.body) {
    response.stream = std::make_unique<DecompressedBody>(std::move(open.body));
  } else {
    response.length = 0;
  }
  return response;
}

// Opens the object with its CRC32C. Clients do not verify ranges, so a range of a large object does
// not wait for the CRC32C to be computed.
async::Task<Result<object::OpenObject>> open_with_crc32c(const Call& call,
                                                         const object::GetRequest& get) {
  constexpr uint64_t kReadForPartBytes = 16 * kMiB;
  constexpr int kAttempts = 3;  // the object may be replaced while it is read
  for (int attempt = 1;; ++attempt) {
    Result<object::OpenObject> open = co_await open_object(call, get);
    if (!open.ok() || lookup_crc32c(call, open->info)) co_return std::move(open);
    if (open->partial && open->info.size_bytes > kReadForPartBytes) co_return std::move(open);
    const bool known = co_await ensure_crc32c(call, open->info, get.customer_key);
    if (known || attempt == kAttempts) co_return std::move(open);
  }
}

}  // namespace

void add_media_headers(const object::ObjectInfo& info, http::Headers& headers) {
  const object::Attributes& attributes = info.attributes;
  headers.add("content-type", attributes.content_type.empty() ? "application/octet-stream"
                                                              : attributes.content_type);
  add_if_any(headers, "content-encoding", attributes.content_encoding);
  add_if_any(headers, "content-language", attributes.content_language);
  add_if_any(headers, "content-disposition", attributes.content_disposition);
  add_if_any(headers, "cache-control", attributes.cache_control);
  headers.add("last-modified", codec::format_http_date(info.modified));
  headers.add("accept-ranges", "bytes");
  add_if_any(headers, "x-goog-hash", hashes_of(info));
  headers.add("x-goog-generation", std::to_string(info.generation));
  headers.add("x-goog-metageneration", std::to_string(info.metageneration));
  headers.add("x-goog-storage-class", std::string(google_class(attributes.storage_class)));
  headers.add("x-goog-stored-content-encoding",
              attributes.content_encoding.empty() ? "identity" : attributes.content_encoding);
  headers.add("x-goog-stored-content-length", std::to_string(info.size_bytes));
  const std::optional<std::string> key_hash = encryption::customer_hash_of(info.extras.encryption);
  if (!info.extras.encryption.empty()) {
    add_if_any(headers, "x-goog-encryption-kms-key-name", kms_key_in(info.extras));
  }
  if (!key_hash) return;
  headers.add("x-goog-encryption-algorithm", "AES256");
  add_if_any(headers, "x-goog-encryption-key-sha256", *key_hash);
}

void add_xml_headers(const object::ObjectInfo& info, http::Headers& headers) {
  add_media_headers(info, headers);
  headers.add("etag", "\"" + info.etag + "\"");
  for (const auto& [name, value] : info.attributes.user_metadata) {
    if (!http::syntax::is_token(name)) continue;
    // Rust's object_store fails the whole download if a value is not ASCII.
    headers.add(std::string(kMetaPrefix) + name, codec::to_header_text(value));
  }
}

async::Task<Result<object::ObjectInfo>> find_object(const Call& call, const std::string& key,
                                                    std::optional<uint64_t> generation) {
  Result<object::ObjectInfo> found = Error(Code::kInternal, "not looked for");
  if (generation) {
    found = co_await call.service.store.find_generation(call.bucket_name, key, *generation);
  } else {
    object::VersionName name{call.bucket_name, key, {}};
    found = co_await call.service.store.describe(std::move(name));
    if (found.ok() && found->delete_marker) {
      found = Error(Code::kNotFound, object::reason::kDeleted, "the object is deleted");
    }
  }
  if (!found.ok()) co_return missing_error(call, key, std::move(found).error());
  co_return std::move(found);
}

async::Task<Result<object::ObjectInfo>> named_object(const Call& call) {
  CO_TRY_ASSIGN(const std::optional<uint64_t> generation, generation_of(call.query));
  co_return co_await find_object(call, call.object_name, generation);
}

ResponseTask get_object(const Call& call) {
  CO_TRY_ASSIGN(const object::Conditions conditions, read_conditions(call));
  CO_TRY_ASSIGN(const bool soft_deleted, call.query.flag("softDeleted"));
  const auto find = soft_deleted ? soft_deleted_object : named_object;
  CO_TRY_ASSIGN(object::ObjectInfo info, co_await find(call));
  CO_TRY(object::check_read_conditions(conditions, {info.etag, info.modified, info.size_bytes,
                                                    info.generation, info.metageneration}));
  CO_TRY(check_etags(call.head.headers, etag_of(info)));
  co_return co_await found_object_response(call, std::move(info));
}

ResponseTask download_object(const Call& call) {
  const http::Headers& headers = call.head.headers;
  const bool xml = call.operation.surface == Surface::kXml;
  object::GetRequest get;
  get.bucket = call.bucket_name;
  get.key = call.object_name;
  CO_TRY_ASSIGN(get.conditions, read_conditions(call));
  CO_TRY_ASSIGN(get.customer_key, customer_key(headers));
  CO_TRY_ASSIGN(const std::optional<uint64_t> generation, generation_of(call.query));
  if (generation) {
    CO_TRY_ASSIGN(const object::ObjectInfo info, co_await named_object(call));
    get.version_id = info.version_id;
  }
  if (ascii_iequals(call.query.get("softDeleted"), "true")) {
    gateway::note_ignored(call.summary, gateway::ParameterLocation::kQuery, "softDeleted");
  }
  api::apply_range(headers.find("range"), headers, get);
  // The JSON API's ETags are unquoted, and clients send them back that way.
  if (!xml && get.if_range && !get.if_range->etag && !get.if_range->modified) {
    get.if_range->etag = std::string(headers.get("if-range"));
  }
  if (!xml && get.if_range) co_await api::translate_if_range(call.service.store, etag_of, get);
  Result<object::OpenObject> open = co_await open_with_crc32c(call, get);
  if (!open.ok() && open.error().reason == object::reason::kInvalidRange) {
    CO_TRY_ASSIGN(const object::ObjectInfo info, co_await named_object(call));
    co_return api::no_such_range(info, std::move(open).error());
  }
  if (!open.ok()) co_return missing_error(call, call.object_name, std::move(open).error());
  const object::ObjectInfo& info = open->info;
  // A "null" version may have been overwritten since the lookup.
  if (generation && info.generation != *generation) {
    co_return Error(Code::kNotFound, object::reason::kNoSuchKey, "No such object");
  }
  const std::string etag = xml ? std::string() : etag_of(info);
  if (!xml) CO_TRY(check_etags(headers, etag));
  if (must_decompress(headers, info)) co_return decompressed_response(std::move(*open), xml);
  Response response = api::ranged_response(*open);
  response.head.headers.reserve(20);
  (xml ? add_xml_headers : add_media_headers)(info, response.head.headers);
  if (!xml) response.head.headers.add("etag", etag);
  co_return std::move(response);
}

}  // namespace strata::gcs
