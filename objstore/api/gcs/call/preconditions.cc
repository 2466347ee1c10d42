// Builds the store's conditions from GCS parameters and headers.
#include "objstore/api/gcs/call/preconditions.h"

#include <algorithm>
#include <limits>
#include <utility>

#include "common/base/codec/http_date.h"
#include "common/base/codec/text.h"
#include "common/base/parse.h"
#include "common/gateway/parameters.h"
#include "objstore/api/gcs/request/errors.h"
#include "objstore/object/conditions.h"

namespace strata::gcs {

namespace {

struct NumberCondition {
  std::string_view parameter;  // after "if" or "ifSource"
  std::string_view field;      // after "x-goog-if-" or "x-goog-copy-source-if-"
  std::optional<uint64_t> object::Conditions::* member;
};
constexpr NumberCondition kNumberConditions[] = {
    {"GenerationMatch", "generation-match", &object::Conditions::if_generation},
    {"GenerationNotMatch", "generation-not-match", &object::Conditions::if_not_generation},
    {"MetagenerationMatch", "metageneration-match", &object::Conditions::if_metageneration},
    {"MetagenerationNotMatch", "metageneration-not-match",
     &object::Conditions::if_not_metageneration},
};

// What follows `head` in a name; empty if it begins otherwise.
std::string_view after_head(std::string_view name, std::string_view head) {
  return name.starts_with(head) ? name.substr(head.size()) : std::string_view();
}

Result<object::Conditions> number_conditions(const Call& call, std::string_view parameter_head,
                                             std::string_view header_prefix) {
  object::Conditions conditions;
  const auto read = [&](const auto& pairs, std::string_view head, auto name_in_row) -> Status {
    for (const auto& [name, value] : pairs) {
      const std::string_view rest = after_head(name, head);
      if (rest.empty()) continue;
      const auto* const row = std::ranges::find(kNumberConditions, rest, name_in_row);
      if (row == std::end(kNumberConditions)) continue;
      const std::optional<uint64_t> number = gateway::parse_long(trim(value));
      std::optional<uint64_t>& kept = conditions.*row->member;
      if (!number) return invalid("Invalid value for " + name + ": it is no number.");
      if (kept && kept != number) return invalid("The condition " + name + " has two values.");
      kept = number;
    }
    return {};
  };
  TRY(read(call.query.all(), parameter_head, &NumberCondition::parameter));
  TRY(read(call.head.headers.all(), header_prefix, &NumberCondition::field));
  return conditions;
}

// head: the header names' prefix before "if-".
Status add_http_conditions(const http::Headers& headers, std::string_view head,
                           object::Conditions& conditions) {
  constexpr size_t kTagsBytesMax = 4096;
  for (const auto& [name, value] : headers.all()) {
    const std::string_view rest = after_head(name, head);
    if (!rest.starts_with("if-")) continue;
    if (value.size() > kTagsBytesMax)
      return invalid("The entity tags of a condition are too long.");
    // Of a repeated header, policies judge the first.
    if (rest == "if-match" && !conditions.if_match) conditions.if_match = value;
    if (rest == "if-none-match" && !conditions.if_none_match) conditions.if_none_match = value;
    if (rest == "if-modified-since") conditions.if_modified_since = codec::parse_http_date(value);
    if (rest == "if-unmodified-since")
      conditions.if_unmodified_since = codec::parse_http_date(value);
  }
  return {};
}

}  // namespace

Result<object::Conditions> generation_conditions(const Call& call) {
  return number_conditions(call, "if", "x-goog-if-");
}

Status check_metageneration(const Call& call, uint64_t metageneration) {
  TRY_ASSIGN(const object::Conditions conditions, generation_conditions(call));
  if (conditions.if_metageneration.value_or(metageneration) != metageneration) {
    return Error(Code::kPreconditionFailed, "on the metageneration");
  }
  if (conditions.if_not_metageneration != metageneration) return {};
  return Error(call.operation.method == "GET" ? Code::kNotModified : Code::kPreconditionFailed,
               "on the metageneration");
}

Result<object::Conditions> read_conditions(const Call& call) {
  TRY_ASSIGN(object::Conditions conditions, generation_conditions(call));
  const http::Headers& headers = call.head.headers;
  if (call.operation.surface == Surface::kXml) {
    TRY(add_http_conditions(headers, "", conditions));
    return conditions;
  }
  if (headers.find("if-none-match") == nullptr) {
    conditions.if_modified_since = codec::parse_http_date(headers.get("if-modified-since"));
  }
  if (headers.find("if-match") == nullptr) {
    conditions.if_unmodified_since = codec::parse_http_date(headers.get("if-unmodified-since"));
  }
  return conditions;
}

Result<object::Conditions> source_conditions(const Call& call) {
  TRY_ASSIGN(object::Conditions conditions,
             number_conditions(call, "ifSource", "x-goog-copy-source-if-"));
  TRY(add_http_conditions(call.head.headers, "x-goog-copy-source-", conditions));
  return conditions;
}

Result<std::optional<uint64_t>> generation_of(const gateway::Parameters& query,
                                              std::string_view name) {
  TRY_ASSIGN(const std::optional<uint64_t> generation, query.number(name));
  if (generation && *generation == 0) return std::optional<uint64_t>();
  return generation;
}

bool names_generation(const gateway::Parameters& query) noexcept {
  const Result<std::optional<uint64_t>> generation = generation_of(query);
  return !generation.ok() || generation->has_value();
}

std::string etag_of(const object::ObjectInfo& info) {
  return codec::to_base64(std::to_string(info.generation) + "/" +
                          std::to_string(info.metageneration));
}

Status check_etags(const http::Headers& headers, const std::string& etag) {
  const std::string* const match = headers.find("if-match");
  const std::string* const none = headers.find("if-none-match");

  if (match != nullptr && !object::etag_list_matches(*match, etag, false)) {
    return Error(Code::kPreconditionFailed, "If-Match does not hold");
  }
  if (none != nullptr && object::etag_list_matches(*none, etag, true)) {
    return Error(Code::kNotModified, "If-None-Match");
  }
  return {};
}

Result<object::Conditions> write_conditions(const Call& call) {
  TRY_ASSIGN(object::Conditions conditions, generation_conditions(call));
  TRY(add_http_conditions(call.head.headers, "", conditions));
  // Without an object If-Match fails with 412; only S3 answers 404.
  if (conditions.if_match && !conditions.if_not_generation) conditions.if_not_generation = 0;
  if (call.operation.surface == Surface::kXml) return conditions;
  if (conditions.if_none_match.value_or("*") != "*") {
    return not_implemented("If-None-Match with an entity tag on a write");
  }
  if (conditions.if_match.value_or("*") == "*") return conditions;
  std::string tag = *std::exchange(conditions.if_match, std::nullopt);
  std::erase(tag, '"');
  const std::string numbers = codec::from_base64(tag).value_or("");
  const size_t slash = std::min(numbers.find('/'), numbers.size());
  // An entity tag that is malformed or contradicts a parameter matches no object.
  const auto demand = [](std::optional<uint64_t>& kept, const std::string& text) {
    const std::optional<uint64_t> number = gateway::parse_long(text);
    kept = number && kept.value_or(*number) == *number ? *number
                                                       : std::numeric_limits<uint64_t>::max();
  };
  demand(conditions.if_generation, numbers.substr(0, slash));
  demand(conditions.if_metageneration, numbers.substr(std::min(slash + 1, numbers.size())));
  return conditions;
}

}  // namespace strata::gcs
