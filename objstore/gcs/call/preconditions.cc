#include "objstore/gcs/call/preconditions.h"

#include <limits>

#include "common/base/parse.h"
#include "common/codec/text.h"
#include "common/front/parameters.h"
#include "objstore/gcs/request/errors.h"
#include "objstore/object/conditions.h"

namespace strata::gcs {

namespace {

struct NumberNames {
  std::string_view generation;
  std::string_view not_generation;
  std::string_view metageneration;
  std::string_view not_metageneration;
};
constexpr NumberNames kOfObject = {"ifGenerationMatch", "ifGenerationNotMatch",
                                   "ifMetagenerationMatch", "ifMetagenerationNotMatch"};
constexpr NumberNames kOfSource = {"ifSourceGenerationMatch", "ifSourceGenerationNotMatch",
                                   "ifSourceMetagenerationMatch", "ifSourceMetagenerationNotMatch"};

Result<std::optional<uint64_t>> number_field(const http::Fields& fields, std::string_view name) {
  const std::string* const value = fields.find(name);
  if (value == nullptr) return std::optional<uint64_t>();
  const std::optional<uint64_t> number = front::parse_long(trim(*value));
  if (!number) return invalid("The header " + std::string(name) + " is no number.");
  return number;
}

}  // namespace

Result<object::Conditions> conditions_of_query(const front::Parameters& query, bool source) {
  const NumberNames& names = source ? kOfSource : kOfObject;
  object::Conditions conditions;
  TRY_ASSIGN(conditions.if_generation, query.number(names.generation));
  TRY_ASSIGN(conditions.if_not_generation, query.number(names.not_generation));
  TRY_ASSIGN(conditions.if_metageneration, query.number(names.metageneration));
  TRY_ASSIGN(conditions.if_not_metageneration, query.number(names.not_metageneration));
  return conditions;
}

Result<object::Conditions> conditions_of_fields(const http::Fields& fields) {
  object::Conditions conditions;
  TRY_ASSIGN(conditions.if_generation, number_field(fields, "x-goog-if-generation-match"));
  TRY_ASSIGN(conditions.if_not_generation, number_field(fields, "x-goog-if-generation-not-match"));
  TRY_ASSIGN(conditions.if_metageneration, number_field(fields, "x-goog-if-metageneration-match"));
  TRY_ASSIGN(conditions.if_not_metageneration,
             number_field(fields, "x-goog-if-metageneration-not-match"));
  return conditions;
}

Result<std::optional<uint64_t>> generation_of(const front::Parameters& query,
                                              std::string_view name) {
  TRY_ASSIGN(const std::optional<uint64_t> generation, query.number(name));
  if (generation && *generation == 0) return std::optional<uint64_t>();
  return generation;
}

bool names_generation(const front::Parameters& query) noexcept {
  const Result<std::optional<uint64_t>> generation = generation_of(query);
  return !generation.ok() || generation->has_value();
}

std::string etag_of(const object::ObjectInfo& info) {
  return codec::to_base64(std::to_string(info.generation) + "/" +
                          std::to_string(info.metageneration));
}

Status check_etags(const http::Fields& fields, const object::ObjectInfo& info) {
  const std::string* const match = fields.find("if-match");
  const std::string* const none = fields.find("if-none-match");
  if (match == nullptr && none == nullptr) return {};
  const std::string etag = etag_of(info);
  if (match != nullptr && !object::etag_list_matches(*match, etag, false)) {
    return Error(Code::kPreconditionFailed, "If-Match does not hold");
  }
  if (none != nullptr && object::etag_list_matches(*none, etag, true)) {
    return Error(Code::kNotModified, "If-None-Match");
  }
  return {};
}

Status add_etag_conditions(const http::Fields& fields, object::Conditions& conditions) {
  const std::string* const none = fields.find("if-none-match");
  if (none != nullptr) {
    if (trim(*none) != "*") return not_implemented("If-None-Match with an entity tag on a write");
    conditions.if_none_match = "*";
  }
  const std::string* const match = fields.find("if-match");
  if (match == nullptr) return {};
  std::string_view tag = trim(*match);
  if (tag == "*") {
    conditions.if_match = "*";
    return {};
  }
  if (tag.size() >= 2 && tag.front() == '"' && tag.back() == '"') {
    tag = tag.substr(1, tag.size() - 2);
  }
  const std::string numbers = codec::from_base64(tag).value_or("");
  const size_t slash = numbers.find('/');
  // What was never a tag of an object matches none.
  constexpr uint64_t kNever = std::numeric_limits<uint64_t>::max();
  conditions.if_generation = kNever;
  if (slash == std::string::npos) return {};
  const std::string_view text = numbers;
  conditions.if_generation = front::parse_long(text.substr(0, slash)).value_or(kNever);
  conditions.if_metageneration = front::parse_long(text.substr(slash + 1)).value_or(kNever);
  return {};
}

}  // namespace strata::gcs
