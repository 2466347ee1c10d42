#include "objstore/azure/call/source.h"

#include <utility>

#include "common/base/parse.h"
#include "objstore/azure/call/blob_fields.h"
#include "objstore/azure/call/conditions.h"
#include "objstore/azure/call/permission.h"
#include "objstore/azure/request/errors.h"
#include "objstore/object/ranges.h"

namespace strata::azure {

namespace {

constexpr OperationInfo kReadSource = {.name = "Get Blob",
                                       .level = Level::kBlob,
                                       .method = "GET",
                                       .action = "s3:GetObject",
                                       .letters = "r",
                                       .trait = Trait::kOfVersion};
constexpr size_t kUrlBytesMax = 2048;

struct SourceUrl {
  std::string host;
  http::RequestHead head;  // as if the source itself were asked for
  Target target;
  front::Parameters query;
};

std::string_view port_of(std::string_view host) {
  const size_t colon = host.rfind(':');
  return colon == std::string_view::npos ? std::string_view() : host.substr(colon + 1);
}

// The same server may be called by several names.
bool is_this_server(std::string_view host, std::string_view own) {
  if (ascii_iequals(host, own)) return true;
  const auto is_local = [](std::string_view name) {
    name = name.substr(0, name.rfind(':'));
    return name == "localhost" || name.starts_with("127.") || name == "[::1]" ||
           name.ends_with(".localhost");
  };
  return port_of(host) == port_of(own) && is_local(host) && is_local(own);
}

Result<SourceUrl> parse_source(const Call& call) {
  const std::string_view url = call.fields().get("x-ms-copy-source");
  if (url.empty()) return missing_header("x-ms-copy-source");
  if (url.size() > kUrlBytesMax) return refuse(code::kInvalidSourceUrl);
  const size_t scheme = url.find("://");
  if (scheme == std::string_view::npos) return refuse(code::kInvalidSourceUrl);
  const std::string_view rest = url.substr(scheme + 3);
  const size_t slash = rest.find('/');
  if (slash == std::string_view::npos) return refuse(code::kInvalidSourceUrl);
  SourceUrl source;
  source.host = rest.substr(0, slash);
  if (!is_this_server(source.host, call.fields().get("host"))) {
    return refuse(code::kCannotVerifySource,
                  "This server copies only from itself, and the source is on " + source.host + ".");
  }
  source.head.method = "GET";
  source.head.target = rest.substr(slash);
  const size_t question = source.head.target.find('?');
  source.head.path = source.head.target.substr(0, question);
  if (question != std::string::npos) source.head.query = source.head.target.substr(question + 1);
  source.head.fields.add("host", source.host);
  source.head.secure = call.head.secure;
  TRY_ASSIGN(source.target, parse_target(source.host, source.head.path));
  TRY_ASSIGN(source.query, front::Parameters::parse(source.head.query));
  if (source.target.container.empty()) return refuse(code::kInvalidSourceUrl);
  if (source.target.blob.empty()) {
    source.target.blob = std::exchange(source.target.container, std::string(kRootContainer));
  }
  return source;
}

// A signature in the URL counts; without one the caller itself, if it signed with the key of the
// same account.
Result<Identity> reader_of(const Call& call, const SourceUrl& source) {
  if (has_grant(source.query)) {
    return call.service.authenticator.identify(source.head, call.peer, source.target, source.query);
  }
  Identity reader;
  reader.caller = access::Caller::anonymous();
  if (!call.identity.grant && source.target.account == call.target.account) {
    reader.caller = call.identity.caller;
  }
  return reader;
}

// Where the copy may not read, the source cannot be verified: Azure says so with the status of the
// read.
Error as_source_error(Error error) {
  if (error.code == Code::kNotModified || error.reason == code::kConditionNotMet) {
    return refuse(code::kSourceConditionNotMet);
  }
  if (error.code == Code::kNotFound) {
    return refuse(code::kCannotVerifySource, "The specified blob does not exist.");
  }
  return error;
}

async::Task<Result<Source>> open_source(const Call& call, const SourceUrl& url) {
  CO_TRY_ASSIGN(const Identity reader, reader_of(call, url));
  CO_TRY_ASSIGN(const FoundContainer found,
                co_await find_container(call.service, url.target.container));
  const Call read{call.service, kReadSource, url.head,   call.peer,   url.target,   url.query,
                  reader,       call.body,   found.info, found.rules, call.settings};
  CO_TRY(co_await admit(read));
  CO_TRY_ASSIGN(object::VersionName name, named_version(read));
  Source source;
  source.bucket = name.bucket;
  source.url = "http" + std::string(call.head.secure ? "s" : "") + "://" + url.host + url.head.path;
  CO_TRY_ASSIGN(source.info, co_await call.service.store.describe(std::move(name)));
  if (source.info.delete_marker) co_return refuse(code::kBlobNotFound);
  CO_TRY_ASSIGN(source.state, state_of(source.info));
  CO_TRY_ASSIGN(const BlobConditions conditions, parse_conditions(call.fields(), "x-ms-source-"));
  CO_TRY(check_read(conditions, source.info, source.state, call.now()));
  co_return std::move(source);
}

// "x-ms-source-range"; absent: all.
Result<std::optional<object::ByteRange>> source_range(const http::Fields& fields) {
  const std::string* const field = fields.find("x-ms-source-range");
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
  // The bytes are those of the version that was found, whatever happens to the name.
  get.conditions.if_generation = info.generation;
  get.conditions.if_metageneration = info.metageneration;
  get.range = range;
  return get;
}

async::Task<Result<Source>> find_source(const Call& call) {
  CO_TRY_ASSIGN(const SourceUrl url, parse_source(call));
  Result<Source> source = co_await open_source(call, url);
  if (!source.ok()) co_return as_source_error(std::move(source).error());
  co_return std::move(source);
}

async::Task<Result<SourceBytes>> open_source(const Call& call) {
  CO_TRY_ASSIGN(const Source source, co_await find_source(call));
  CO_TRY_ASSIGN(const std::optional<object::ByteRange> range, source_range(call.fields()));
  SourceBytes bytes;
  CO_TRY_ASSIGN(bytes.stated, stated_source(call.fields()));
  object::GetRequest get = source.read(range);
  CO_TRY_ASSIGN(bytes.open, co_await call.service.store.get(std::move(get)));
  bytes.stated.bytes = bytes.open.length;
  co_return std::move(bytes);
}

}  // namespace strata::azure
