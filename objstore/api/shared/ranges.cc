// Parses If-Range and builds Content-Range responses.
#include "objstore/api/shared/ranges.h"

#include <utility>

#include "common/base/codec/http_date.h"
#include "common/base/parse.h"
#include "objstore/object/conditions.h"
#include "objstore/object/ranges.h"

namespace strata::api {

void apply_range(const std::string* range, const http::Headers& headers, object::GetRequest& get) {
  if (range != nullptr) get.range = object::parse_range(*range);
  const std::string* const if_range = get.range ? headers.find("if-range") : nullptr;
  if (if_range == nullptr) return;
  // If-Range is a quoted ETag or a date. A weak ETag or any other value never matches.
  object::IfRange& condition = get.if_range.emplace();
  if (if_range->starts_with('"')) {
    condition.etag = *if_range;
  } else {
    condition.modified = codec::parse_http_date(*if_range);
  }
}

async::Task<void> translate_if_range(object::ObjectStore& store,
                                     std::string (*etag_of)(const object::ObjectInfo& info),
                                     object::GetRequest& get) {
  if (!get.if_range || !get.if_range->etag) co_return;
  object::VersionName name{get.bucket, get.key, get.version_id};
  const Result<object::ObjectInfo> info = co_await store.describe(std::move(name));
  std::optional<std::string>& etag = get.if_range->etag;
  const bool holds = info.ok() && object::etag_list_matches(*etag, etag_of(*info), false);
  etag = holds ? std::optional('"' + info->etag + '"') : std::nullopt;
}

gateway::Response ranged_response(object::OpenObject& open) {
  const uint64_t size = open.info.size_bytes;
  const bool partial = open.partial && size > 0;
  gateway::Response response = gateway::empty_response(partial ? 206 : 200);
  if (partial) {
    response.head.headers.add("content-range", "bytes " + std::to_string(open.first) + "-" +
                                                   std::to_string(open.first + open.length - 1) +
                                                   "/" + std::to_string(size));
  }
  response.length = open.length;
  response.stream = std::move(open.body);
  return response;
}

gateway::Response no_such_range(const object::ObjectInfo& info, Error error) {
  gateway::Response response;
  response.head.headers.add("content-range", "bytes */" + std::to_string(info.size_bytes));
  response.error = std::move(error);
  return response;
}

}  // namespace strata::api
