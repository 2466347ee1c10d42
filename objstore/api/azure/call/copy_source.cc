// Parses a copy source URL, authorizes the read and opens the blob.
#include "objstore/api/azure/call/copy_source.h"

#include <utility>

#include "common/base/parse.h"
#include "common/net/http/site.h"
#include "objstore/api/azure/call/blob_headers.h"
#include "objstore/api/azure/call/blob_name.h"
#include "objstore/api/azure/call/conditions.h"
#include "objstore/api/azure/call/customer_key.h"
#include "objstore/api/azure/call/ignored.h"
#include "objstore/api/azure/call/permission.h"
#include "objstore/api/azure/call/versions.h"
#include "objstore/api/azure/request/errors.h"
#include "objstore/object/encryption/vault.h"
#include "objstore/object/ranges.h"

namespace strata::azure {

namespace {

// clang-format off
constexpr OperationInfo kReadSource = {{"Get Blob", gateway::presets::kReadsObject, "s3:GetObject"},
    Level::kBlob, "GET", "", "", "x-ms-copy-source", nullptr, "r", Trait::kOfVersion};
// clang-format on
constexpr size_t kUrlBytesMax = 2048;

struct SourceUrl {
  std::string plain;  // the URL with only its snapshot or version parameter
  Target target;
  gateway::Parameters query;
};

// Without "ACCOUNT.blob." in front.
std::string_view server_of(std::string_view host) {
  const std::string_view rest = host.substr(std::min(host.find('.'), host.size()));
  const bool of_account = rest.starts_with(".blob.") || rest.starts_with(".dfs.");
  return of_account ? rest.substr(rest.find('.', 1) + 1) : host;
}

// The same server may be called by several names.
bool is_this_server(std::string_view host, const http::RequestHead& head) {
  const std::string_view own = head.headers.get("host");
  if (ascii_iequals(host, own)) return true;
  for (const auto names : {http::HostNames::kServer, http::HostNames::kResource}) {
    if (head.public_url.empty()) break;
    const std::string address = http::address_of_request(head, names);
    const std::string_view named = std::string_view(address).substr(address.find("://") + 3);
    if (ascii_iequals(server_of(host), server_of(named))) return true;
  }
  const auto is_local = [](std::string_view name) {
    return name == "localhost" || name.starts_with("127.") || name == "[::1]" ||
           name.ends_with(".localhost");
  };
  const std::string_view name = http::without_port(host);
  const std::string_view own_name = http::without_port(own);
  return host.substr(name.size()) == own.substr(own_name.size()) && is_local(name) &&
         is_local(own_name);
}

std::string without_signature(std::string_view url) {
  std::string plain(url.substr(0, url.find('?')));
  char separator = '?';
  for (url.remove_prefix(plain.size()); !url.empty();) {
    const std::string_view pair = url.substr(1, url.find('&', 1) - 1);
    url.remove_prefix(pair.size() + 1);
    const std::string name = ascii_lower(pair.substr(0, pair.find('=')));
    if (name != "snapshot" && name != "versionid") continue;
    plain.append(1, std::exchange(separator, '&')).append(pair);
  }
  return plain;
}

Result<SourceUrl> parse_source(const Call& call, std::string_view header = "x-ms-copy-source") {
  const std::string_view url = call.headers().get(header);
  if (url.empty()) return missing_header(header);
  const size_t scheme = url.find("://");
  if (url.size() > kUrlBytesMax || scheme == std::string_view::npos) {
    return bad_header(header);
  }
  const std::string_view rest = url.substr(scheme + 3);
  const size_t slash = rest.find('/');
  if (slash == std::string_view::npos) return bad_header(header);
  const std::string host(rest.substr(0, slash));
  if (!is_this_server(host, call.head)) {
    return refuse(code::kCannotVerifySource,
                  "This server copies only from itself, and the source is on " + host + ".");
  }
  http::RequestHead asked;
  asked.set_target(rest.substr(slash));
  SourceUrl source;
  source.plain = without_signature(url);
  TRY_ASSIGN(source.target, call.service.authenticator.locate(host, asked.path));
  TRY_ASSIGN(source.query, parse_query(asked.query));
  if (source.target.container.empty()) return bad_header(header);
  if (source.target.blob.empty()) {
    source.target.blob = std::exchange(source.target.container, std::string(kRootContainer));
  }
  return source;
}

// The identity that reads the source: the SAS in its URL, else the token that came for it, else the
// caller if it used no SAS and the account is the same, else anonymous.
Result<Identity> reader_of(const Call& call, const SourceUrl& source) {
  if (has_sas(source.query)) {
    return call.service.authenticator.identify_url(call.head, source.target, source.query);
  }
  constexpr std::string_view kTokenHeader = "x-ms-copy-source-authorization";
  const std::string_view token = call.headers().get(kTokenHeader);
  if (ascii_iequals(token.substr(0, 7), "bearer ") && call.service.authenticator.checks_tokens()) {
    http::RequestHead with_token = call.head;
    with_token.headers.set("authorization", std::string(token));
    return call.service.authenticator.identify(with_token, source.target, source.query);
  }
  note_ignored_headers(call, {kTokenHeader});
  Identity reader;
  if (!call.identity.sas && source.target.account == call.target.account) {
    reader.caller = call.identity.caller;
  }
  return reader;
}

// Azure reports an unreadable source as CannotVerifyCopySource, with the failed read's status.
Error as_source_error(Error error) {
  if (error.code == Code::kNotModified || error.reason == code::kConditionNotMet) {
    return refuse(code::kSourceConditionNotMet);
  }
  if (error.code == Code::kNotFound) {
    return refuse(code::kCannotVerifySource, "The specified blob does not exist.");
  }
  if (error.code == Code::kPermissionDenied || error.code == Code::kUnauthenticated ||
      error.reason == code::kBlobArchived) {
    error.message = to_api_error(error).message;
    error.reason = code::kCannotVerifySource;
  }
  return error;
}

// x-ms-copy-source-tag-option: whether the copy gets the source's tags.
Result<bool> copies_tags(const http::Headers& headers) {
  const std::string_view option = headers.get("x-ms-copy-source-tag-option");
  if (option.empty() || ascii_iequals(option, "replace")) return false;
  if (!ascii_iequals(option, "copy")) return bad_header("x-ms-copy-source-tag-option");
  if (headers.get("x-ms-tags").empty()) return true;
  return refuse("BothUserTagsAndSourceTagsCopyPresentException");
}

async::Task<Result<Source>> open_source(const Call& call, const SourceUrl& url, bool with_tags) {
  CO_TRY_ASSIGN(const Identity reader, reader_of(call, url));
  CO_TRY_ASSIGN(const api::Bucket found,
                co_await call.service.find_bucket(bucket_of_container(url.target.container)));
  Call read{call.service, kReadSource, call.head,  url.target,  url.query,
            reader,       call.body,   found.info, found.rules, found.settings()};
  CO_TRY(authorize_sas(read));
  CO_TRY_ASSIGN(const std::string key, co_await key_of_name(read, reader, url.target.blob));
  CO_TRY_ASSIGN(read.version, co_await find_queried_version(read, key));
  CO_TRY_ASSIGN(object::VersionName name, named_version(read));
  name.key = key;
  CO_TRY(co_await require(read, "s3:GetObject", name));
  if (!call.headers().get("x-ms-source-if-tags").empty()) {
    CO_TRY(co_await require(read, "s3:GetObjectTagging", name));
  }
  Source source;
  source.bucket = name.bucket;
  source.url = url.plain;
  Result<object::ObjectInfo> info = co_await call.service.store.describe(name);
  if (!info.ok()) co_return hide_missing(read, std::move(info).error());
  source.info = std::move(*info);
  if (source.info.delete_marker) co_return refuse(code::kBlobNotFound);
  // As on Azure, only the operations "From URL" take the source's key.
  if (call.operation.name.ends_with("From URL")) {
    CO_TRY_ASSIGN(source.key, source_key_of(call));
  }
  if (!source.key && encryption::customer_hash_of(source.info.extras.encryption)) {
    co_return Error(Code::kInvalidArgument, encryption::kKeyNeededReason, "of a copy's source");
  }
  CO_TRY_ASSIGN(source.state, state_of(source.info));
  CO_TRY_ASSIGN(const BlobConditions conditions, parse_conditions(call.headers(), "x-ms-source-"));
  CO_TRY(check_read(conditions, source.info, source.state, call.now()));
  if (with_tags && !source.info.extras.tags.empty()) {
    CO_TRY(co_await require(read, "s3:GetObjectTagging", name));
    source.tags = source.info.extras.tags;
  }
  co_return std::move(source);
}

// "x-ms-source-range"; absent: all.
Result<std::optional<object::ByteRange>> source_range(const http::Headers& headers) {
  const std::string* const field = headers.find("x-ms-source-range");
  if (field == nullptr) return std::optional<object::ByteRange>();
  const std::optional<object::ByteRange> range = object::parse_range(*field);
  if (!range) return bad_header("x-ms-source-range");
  return range;
}

}  // namespace

object::GetRequest Source::read(std::optional<object::ByteRange> range) const {
  object::GetRequest get;
  get.bucket = bucket;
  get.key = info.key;
  get.version_id = info.version_id;
  // Never read data of another version, even if the blob is overwritten meanwhile.
  get.conditions.if_generation = info.generation;
  get.conditions.if_metageneration = info.metageneration;
  get.range = range;
  get.customer_key = key;
  return get;
}

std::string name_of_source(const Call& call) {
  const Result<SourceUrl> url = parse_source(call);
  return url.ok()
             ? bucket_of_container(url->target.container) + "/" + with_slashes(url->target.blob)
             : "";
}

async::Task<Result<Source>> find_source(const Call& call, Archived archived) {
  if (call.head.content_length.value_or(0) != 0) co_return bad_header("content-length");
  CO_TRY_ASSIGN(const bool with_tags, copies_tags(call.headers()));
  CO_TRY_ASSIGN(const SourceUrl url, parse_source(call));
  Result<Source> source = co_await open_source(call, url, with_tags);
  if (!source.ok()) co_return as_source_error(std::move(source).error());
  if (archived == Archived::kRefused && source->state.tier == "Archive") {
    co_return as_source_error(refuse(code::kBlobArchived));
  }
  const object::VersionName copy = call.current();
  // Policies have seen only name_of_source(), which is another key in this case.
  if (has_backslash(source->info.key)) {
    api::ConditionValues stated;
    stated.values.set("x-amz-copy-source", source->bucket + "/" + source->info.key);
    CO_TRY(co_await require(call, "s3:PutObject", copy, &stated));
  }
  if (!source->tags.empty()) {
    api::ConditionValues stated;
    stated.tags = source->tags;
    CO_TRY(co_await require(call, "s3:PutObjectTagging", copy, &stated));
  }
  co_return std::move(source);
}

async::Task<Result<SourceBytes>> open_source(const Call& call) {
  CO_TRY_ASSIGN(const Source source, co_await find_source(call));
  CO_TRY_ASSIGN(const std::optional<object::ByteRange> range, source_range(call.headers()));
  SourceBytes bytes;
  CO_TRY_ASSIGN(bytes.stated, expected_source(call.headers()));
  object::GetRequest get = source.read(range);
  CO_TRY_ASSIGN(bytes.open, co_await call.service.store.get(std::move(get)));
  bytes.stated.bytes = bytes.open.length;
  co_return std::move(bytes);
}

Result<std::optional<std::string>> previous_snapshot(const Call& call) {
  if (const std::string* const time = call.query.find("prevsnapshot")) {
    std::optional<std::string> id = snapshot_of_time(*time);
    if (!id) return bad_parameter("prevsnapshot");
    return id;
  }
  constexpr std::string_view kUrlHeader = "x-ms-previous-snapshot-url";
  if (call.headers().get(kUrlHeader).empty()) return std::optional<std::string>();
  const Result<SourceUrl> url = parse_source(call, kUrlHeader);
  if (!url.ok() || url->target.container != call.target.container ||
      with_slashes(url->target.blob) != with_slashes(call.target.blob)) {
    return not_supported("Another blob in x-ms-previous-snapshot-url");
  }
  std::optional<std::string> id = snapshot_of_time(url->query.get("snapshot"));
  if (!id) return bad_header(kUrlHeader);
  return id;
}

}  // namespace strata::azure
