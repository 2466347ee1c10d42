// Parses If-Range and builds Content-Range responses.
#include "objstore/wire/ranges.h"

#include <utility>

#include "common/base/parse.h"
#include "common/codec/http_date.h"
#include "objstore/object/conditions.h"
#include "objstore/object/ranges.h"

namespace strata::wire {

void ask_for_range(const std::string* range, const http::Fields& fields, object::GetRequest& get) {
  if (range != nullptr) get.range = object::parse_range(*range);
  const std::string* const if_range = get.range ? fields.find("if-range") : nullptr;
  if (if_range == nullptr) return;
  // An entity tag in quotes, or a date. A weak tag, and what is neither, never matches.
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

front::Answer ranged_answer(object::OpenObject& open) {
  const uint64_t size = open.info.size_bytes;
  const bool partial = open.partial && size > 0;
  front::Answer answer = front::empty_answer(partial ? 206 : 200);
  if (partial) {
    answer.head.fields.add("content-range", "bytes " + std::to_string(open.first) + "-" +
                                                std::to_string(open.first + open.length - 1) + "/" +
                                                std::to_string(size));
  }
  answer.length = open.length;
  answer.stream = std::move(open.body);
  return answer;
}

front::Answer no_such_range(const object::ObjectInfo& info, Error error) {
  front::Answer answer;
  answer.head.fields.add("content-range", "bytes */" + std::to_string(info.size_bytes));
  answer.error = std::move(error);
  return answer;
}

}  // namespace strata::wire
