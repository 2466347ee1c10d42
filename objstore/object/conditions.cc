// Parses entity tag lists and checks ETag, date and generation preconditions.
#include "objstore/object/conditions.h"

#include <fmt/format.h>

#include "common/base/error_values.h"
#include "common/base/parse.h"
#include "objstore/object/records/error_variants.h"

namespace strata::object {
namespace {

using Seconds = std::chrono::sys_seconds;

Seconds in_seconds(WallTime time) {
  return std::chrono::floor<std::chrono::seconds>(time);
}

Error failed(std::string_view condition) {
  return Error(Code::kPreconditionFailed,
               fmt::format("the condition {} does not hold for the current version", condition));
}

Error not_modified(std::string_view condition) {
  return Error(Code::kNotModified, fmt::format("nothing newer by {}", condition));
}

Error header_failed(std::string_view header) {
  return failed(header).with(error_value::kCondition, header);
}

Error not_modified_by_header(std::string_view header) {
  return not_modified(header).with(error_value::kCondition, header);
}

struct EntityTag {
  std::string_view value;
  bool weak = false;
};

// Takes one tag off the front of the list; nullopt at its end.
std::optional<EntityTag> next_tag(std::string_view& list) noexcept {
  while (!list.empty() && (list.front() == ',' || list.front() == ' ' || list.front() == '\t')) {
    list.remove_prefix(1);
  }
  if (list.empty()) return std::nullopt;
  EntityTag tag;
  if (list.starts_with("W/\"")) {
    tag.weak = true;
    list.remove_prefix(2);
  }
  const bool quoted = list.front() == '"';
  const size_t quote = quoted ? std::min(list.find('"', 1), list.size()) : 0;
  const size_t end = std::min(list.find(',', quote), list.size());
  tag.value = trim(list.substr(0, end));
  // A tag with trailing text keeps its quotes, and so matches nothing.
  if (quoted && tag.value.size() <= quote + 1) tag.value = list.substr(1, quote - 1);
  list.remove_prefix(std::min(end + 1, list.size()));
  return tag;
}

// Both numbers are 0 for a missing object.
Status check_generations(const Conditions& conditions, const Validators& current, bool read) {
  if (conditions.if_generation && *conditions.if_generation != current.generation) {
    return failed("on the generation");
  }
  if (conditions.if_metageneration && *conditions.if_metageneration != current.metageneration) {
    return failed("on the metageneration");
  }
  const bool same = conditions.if_not_generation == current.generation ||
                    conditions.if_not_metageneration == current.metageneration;
  if (!same) return {};
  if (read) return not_modified("its generation");
  return failed("on the generation");
}

}  // namespace

bool etag_list_matches(std::string_view list, std::string_view etag, bool weak_counts) noexcept {
  if (trim(list) == "*") return true;
  while (const std::optional<EntityTag> tag = next_tag(list)) {
    if (tag->value == etag && (weak_counts || !tag->weak)) return true;
  }
  return false;
}

Status check_read_conditions(const Conditions& conditions, const Validators& current) {
  TRY(check_generations(conditions, current, true));
  if (conditions.if_match) {
    if (!etag_list_matches(*conditions.if_match, current.etag, false)) {
      return header_failed("If-Match");
    }
  } else if (conditions.if_unmodified_since) {
    if (in_seconds(current.modified) > in_seconds(*conditions.if_unmodified_since)) {
      return header_failed("If-Unmodified-Since");
    }
  }
  if (conditions.if_none_match) {
    if (etag_list_matches(*conditions.if_none_match, current.etag, true)) {
      return not_modified_by_header("If-None-Match");
    }
  } else if (conditions.if_modified_since) {
    if (in_seconds(current.modified) <= in_seconds(*conditions.if_modified_since)) {
      return not_modified_by_header("If-Modified-Since");
    }
  }
  return {};
}

Error as_source_error(Error error) {
  if (error.reason == reason::kInGlacier || error.reason == reason::kInDeepArchive) {
    error.message = "Operation is not valid for the source object's storage class";
  }
  if (error.code != Code::kNotModified && error.code != Code::kPreconditionFailed) return error;
  error.code = Code::kPreconditionFailed;
  return error.with_context("a condition on the source does not hold")
      .with(error_value::kVariant, variant::kSourceCondition);
}

bool if_range_holds(const IfRange& condition, const Validators& current) noexcept {
  if (condition.etag) return etag_list_matches(*condition.etag, current.etag, false);
  return condition.modified && in_seconds(*condition.modified) == in_seconds(current.modified);
}

Status check_write_conditions(const Conditions& conditions,
                              const std::optional<Validators>& current) {
  TRY(check_generations(conditions, current.value_or(Validators{}), false));
  if (conditions.if_match) {
    // As in S3, a missing object is "not found", not a failed precondition.
    if (!current) {
      return Error(Code::kNotFound, reason::kNoSuchKey, "there is no object for If-Match to match");
    }
    if (!etag_list_matches(*conditions.if_match, current->etag, false)) {
      return header_failed("If-Match");
    }
  } else if (conditions.if_unmodified_since && current) {
    if (in_seconds(current->modified) > in_seconds(*conditions.if_unmodified_since)) {
      return header_failed("If-Unmodified-Since");
    }
  }
  if (conditions.if_none_match && current &&
      etag_list_matches(*conditions.if_none_match, current->etag, true)) {
    return header_failed("If-None-Match");
  }
  if (conditions.if_match_modified && current &&
      in_seconds(current->modified) != in_seconds(*conditions.if_match_modified)) {
    return header_failed("x-amz-if-match-last-modified-time");
  }
  if (conditions.if_match_size_bytes && current &&
      current->size_bytes != *conditions.if_match_size_bytes) {
    return header_failed("x-amz-if-match-size");
  }
  return {};
}

}  // namespace strata::object
