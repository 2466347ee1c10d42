// `mc --zip`: lists and reads the files inside a stored zip archive.
#include <algorithm>

#include "common/base/codec/http_date.h"
#include "common/base/codec/media_type.h"
#include "common/gateway/ignored.h"
#include "common/net/http/server.h"
#include "common/runtime/async/take_memory.h"
#include "objstore/api/s3/call/encryption_headers.h"
#include "objstore/api/s3/call/permission.h"
#include "objstore/api/s3/call/request_headers.h"
#include "objstore/api/s3/call/versions.h"
#include "objstore/api/s3/minio/extensions.h"
#include "objstore/api/s3/minio/zip_content.h"
#include "objstore/api/s3/request/errors.h"
#include "objstore/api/s3/request/limits.h"
#include "objstore/api/s3/request/listing_parameters.h"

namespace strata::s3 {
namespace {

// All reads are of the version that open() found. The call outlives this.
class StoredZip {
 public:
  // name: the archive's key, a slash, and anything.
  StoredZip(const Call& call, std::string_view name) : call_(call) {
    get_.bucket = call.request.bucket();
    get_.key = name.substr(0, name.find(kInsideZip) + kInsideZip.size() - 1);
  }

  async::Task<Status> open(object::Conditions conditions) {
    CO_TRY_ASSIGN(get_.version_id, version_parameter(call_.request.query()));
    CO_TRY_ASSIGN(get_.customer_key, customer_key(call_.request.headers(), KeyOf::kRead));
    const api::Requester requester = requester_of(call_);
    const api::AccessQuery reading{call_.rules, "s3:GetObject", get_.key, get_.version_id};
    CO_TRY(co_await api::require(requester, reading));
    get_.conditions = std::move(conditions);
    CO_TRY_ASSIGN(object::OpenObject found, co_await call_.service.store.head(get_));
    info_ = std::move(found.info);
    get_.conditions.if_match = quoted_etag(info_.etag);
    const uint64_t tail_bytes = std::min(info_.size_bytes, kZipTailBytes);
    const ZipExtent end{info_.size_bytes - tail_bytes, tail_bytes};
    CO_TRY_ASSIGN(const std::string tail, co_await read(end));
    CO_TRY_ASSIGN(const ZipExtent where, find_zip_directory(tail));
    // The parsed entries take about as much again, and so does sorting them.
    CO_TRY_ASSIGN(memory_, co_await async::take_memory(call_.service.memory, 3 * where.length));
    CO_TRY_ASSIGN(directory_, co_await read(where));
    CO_TRY_ASSIGN(files_, read_zip_directory(directory_));
    co_return Status();
  }

  async::Task<Result<std::unique_ptr<async::ByteSource>>> content_of(ZipFile file) {
    const ZipExtent front{file.header_offset, kZipLocalHeaderBytes};
    CO_TRY_ASSIGN(const std::string header, co_await read(front));
    CO_TRY_ASSIGN(const ZipExtent where, find_zip_content(file, header));
    CO_TRY_ASSIGN(auto packed, co_await stream(where));
    co_return unzip(file, std::move(packed));
  }

  [[nodiscard]] const std::string& key() const { return get_.key; }
  [[nodiscard]] const object::ObjectInfo& info() const { return info_; }
  [[nodiscard]] const std::vector<ZipFile>& files() const { return files_; }

 private:
  async::Task<Result<std::unique_ptr<async::ByteSource>>> stream(ZipExtent extent) {
    if (extent.offset > info_.size_bytes || extent.length > info_.size_bytes - extent.offset) {
      co_return bad_zip();
    }
    if (extent.length == 0) {
      co_return std::unique_ptr<async::ByteSource>(std::make_unique<async::MemorySource>(Bytes()));
    }
    get_.range = object::ByteRange{extent.offset, extent.offset + extent.length - 1, {}};
    CO_TRY_ASSIGN(object::OpenObject found, co_await call_.service.store.get(get_));
    co_return std::move(found.body);
  }

  async::Task<Result<std::string>> read(ZipExtent extent) {
    CO_TRY_ASSIGN(const auto source, co_await stream(extent));
    Result<std::string> bytes = co_await http::read_all(*source, extent.length);
    co_return std::move(bytes);
  }

  const Call& call_;
  object::GetRequest get_;
  object::ObjectInfo info_;
  MemoryLease memory_;
  std::string directory_;
  std::vector<ZipFile> files_;
};

// Writes one page's entries, and where the next begins.
Status write_zip_page(codec::XmlWriter& xml, const StoredZip& zip, const Query& query) {
  TRY_ASSIGN(const NameEncoding encode, NameEncoding::parse(query));
  TRY_ASSIGN(const uint64_t keys_max,
             number_parameter(query, "max-keys", kListPageMax, kListPageMax));
  const std::string_view prefix = query.get("prefix");
  const std::string_view delimiter = query.get("delimiter");
  std::string last;
  if (query.has("continuation-token")) {
    TRY_ASSIGN(last, decode_token(query.get("continuation-token")));
  }
  xml.element("Prefix", encode(prefix)).element("MaxKeys", keys_max);
  if (!delimiter.empty()) xml.element("Delimiter", encode(delimiter));
  if (encode.is_url()) xml.element("EncodingType", "url");
  uint64_t count = 0;
  bool truncated = false;
  for (const ZipFile& file : zip.files()) {
    std::string name = zip.key() + '/' + std::string(file.name);
    if (!name.starts_with(prefix) || name <= query.get("start-after")) continue;
    if (!object::check_key(name).ok()) continue;  // no request could name it
    const size_t folder =
        delimiter.empty() ? std::string::npos : name.find(delimiter, prefix.size());
    if (folder != std::string::npos) name.resize(folder + delimiter.size());
    if (name <= last) continue;
    if (count == keys_max) {
      truncated = count != 0;
      break;
    }
    if (folder != std::string::npos) {
      xml.open("CommonPrefixes").element("Prefix", encode(name)).close();
    } else {
      xml.open("Contents").element("Key", encode(name));
      xml.element("LastModified", listed_time(zip.info().modified));
      xml.element("Size", file.size_bytes).element("StorageClass", "STANDARD").close();
    }
    last = std::move(name);
    ++count;
  }
  xml.element("KeyCount", count).element("IsTruncated", truncated);
  if (truncated) xml.element("NextContinuationToken", encode_token(last));
  return {};
}

}  // namespace

ResponseTask list_in_zip(const Call& call) {
  StoredZip zip(call, call.request.query().get("prefix"));
  object::Conditions none;
  const Status opened = co_await zip.open(std::move(none));
  if (!opened.ok() && opened.error().code != Code::kNotFound) co_return opened.error();
  codec::XmlWriter xml = s3_document("ListBucketResult");
  xml.element("Name", call.request.bucket());
  CO_TRY(write_zip_page(xml, zip, call.request.query()));
  co_return xml_response(200, xml.finish());
}

ResponseTask read_in_zip(const Call& call) {
  const VerifiedRequest& request = call.request;
  if (request.headers().find("range") != nullptr || request.query().has("partNumber")) {
    co_return not_implemented("Range or partNumber with x-minio-extract");
  }
  for (const auto& parameter : request.query().all()) {
    if (!parameter.first.starts_with("response-")) continue;
    gateway::note_ignored(call.summary, gateway::ParameterLocation::kQuery, parameter.first);
  }
  CO_TRY_ASSIGN(object::Conditions conditions, read_conditions(request.headers()));
  StoredZip zip(call, request.key());
  CO_TRY(co_await zip.open(std::move(conditions)));
  const std::string_view name = std::string_view(request.key()).substr(zip.key().size() + 1);
  const auto file = std::ranges::find(zip.files(), name, &ZipFile::name);
  if (file == zip.files().end()) {
    co_return Error(Code::kNotFound, object::reason::kNoSuchKey,
                    "The specified key does not exist.");
  }
  if (file->method == ZipMethod::kOther) {
    co_return not_implemented("x-minio-extract of a file that is neither stored nor deflated");
  }
  if (file->size_bytes > object::kObjectBytesMax) co_return bad_zip();
  Response response = empty_response(200);
  response.head.headers.add("last-modified", codec::format_http_date(zip.info().modified));
  response.head.headers.add("content-type", std::string(codec::media_type_of(name)));
  response.length = file->size_bytes;
  if (call.operation.method == "GET") {
    CO_TRY_ASSIGN(response.stream, co_await zip.content_of(*file));
  }
  co_return std::move(response);
}

}  // namespace strata::s3
