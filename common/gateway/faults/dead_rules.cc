// Compares a rule's patterns and effect with the shapes of its operations and with valid names.
#include "common/gateway/faults/dead_rules.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "common/auth/access/pattern.h"
#include "common/base/escape.h"
#include "common/base/parse.h"
#include "common/base/strings.h"

namespace strata::faults {
namespace {

// Whether the pattern fails on a request that has no such value.
bool needs_value(std::string_view pattern) {
  return pattern.find_first_not_of('*') != std::string_view::npos;
}

// What the rule needs and the operation lacks; empty if nothing.
std::string_view lacking_in(const FaultRule& rule, const gateway::ListedOperation& one) {
  const gateway::OperationShape& has = one.shape;
  // Google's XML API takes AWS's signatures.
  const bool has_region = one.api->is_aws || one.api == &gateway::kGcsApi;
  const bool of_objects = one.api->has_buckets && !one.row->name.starts_with("storage.buckets.");
  const bool has_key = of_objects && (has.key || rule.effect == Effect::kPartial);
  if (needs_value(rule.region) && !has_region) return "region";
  const bool takes_anonymous =
      rule.caller == "nobody" || access::glob_matches(rule.caller, "anonymous");
  if (one.api == &gateway::kWebsiteApi && !rule.caller.empty() && !takes_anonymous) return "caller";
  const bool names_nothing =
      is_one_of(one.api, std::array{&gateway::kIamApi, &gateway::kStsApi, &gateway::kEc2Api});
  if (needs_value(rule.bucket) && (!has.bucket || names_nothing)) return "bucket";
  if (needs_value(rule.key) && !has_key) return "key";
  if (rule.effect == Effect::kCut || rule.effect == Effect::kCorrupt) {
    if (!one.served) return "successful response, as they are not served";
    return has.response_body ? "" : "response body; 'reset' with 'bytes' breaks an upload";
  }
  if (!rule.bytes || has.request_body) return {};
  if (rule.effect == Effect::kStall) return has.response_body ? "" : "body";
  return "request body; 'cut' breaks a download";
}

// Whether the rule can hit queues, topics or disks, whose names may be short or have capitals.
bool selects_more_than_buckets(const FaultRule& rule, const gateway::OperationList& operations) {
  return std::ranges::any_of(operations, [&](const gateway::ListedOperation& one) {
    return !one.api->has_buckets && rule_selects(rule, one) && lacking_in(rule, one).empty();
  });
}

Status check_patterns(const FaultRule& rule, const gateway::OperationList& operations) {
  const bool plain = is_alphanumeric_or(rule.bucket, "*?._-");
  if (!plain || !selects_more_than_buckets(rule, operations)) {
    TRY(check_bucket_pattern(ascii_lower(rule.bucket)));  // as bucket_matches() reads it
  }
  TRY(check_key_pattern(rule.key));
  const std::string_view region = rule.region;
  if (!is_alphanumeric_or(region, "*?._-")) {
    return bad_setting("'region' is one name or pattern, as in us-east-1 or eu-*");
  }
  const size_t size = region.size();
  if (std::ranges::count(region, '-') == 2 && is_letter(region.back()) &&
      is_digit(region[size - 2]) && region[size - 3] == '-') {
    return bad_setting(fmt::format("{} is a zone; requests are signed for its region, {}", region,
                                   region.substr(0, size - 1)));
  }
  if (rule.caller == "anonymous" && needs_value(region)) {
    return bad_setting("an anonymous request has no signature, and so no region");
  }
  return {};
}

Status check_shapes(const FaultRule& rule, const gateway::OperationList& operations) {
  // "PutObject" also selects Google's "PUT Object", but is judged as the operation that it spells.
  const auto is_spelled = [&rule](const gateway::ListedOperation& one) {
    return ascii_iequals(one.row->name, rule.operation) && rule_selects(rule, one);
  };
  const bool any_spelled = std::ranges::any_of(operations, is_spelled);
  std::set<std::string_view> all_lacking;
  for (const gateway::ListedOperation& one : operations) {
    if (any_spelled ? !is_spelled(one) : !rule_selects(rule, one)) continue;
    const std::string_view lacking = lacking_in(rule, one);
    if (lacking.empty()) return {};
    all_lacking.insert(lacking);
  }
  if (all_lacking.empty()) return {};  // a rule about events
  return bad_setting(fmt::format("its operations have no {}", fmt::join(all_lacking, " or no ")));
}

}  // namespace

Status check_bucket_pattern(std::string_view pattern) {
  // A name that matches, if any does.
  std::string name;
  for (const char c : pattern) name.append(c == '*' ? 3 : 1, c == '*' || c == '?' ? 'a' : c);
  const auto wrong = [pattern](std::string_view why) {
    return bad_setting(fmt::format("no bucket is named like '{}': {}", escape_text(pattern), why));
  };
  if (name.empty()) return {};
  if (name.find_first_of("/:") != std::string::npos) {
    return wrong("give the name alone, without a scheme, a slash or a key");
  }
  if (name.starts_with('$')) return wrong("$web is azure-web here, and $root is azure-root");
  if (!is_alphanumeric_or(name, "._-")) {
    return wrong("give one name of letters, digits and ._-, with * and ? as wildcards");
  }
  if (name.size() < 3 || std::ranges::any_of(name, is_upper)) {
    return wrong("a name has 3 or more characters and no capitals");
  }
  if (!is_alphanumeric(name.front()) || !is_alphanumeric(name.back()) ||
      name.find("..") != std::string::npos) {
    return wrong("a name begins and ends with a letter or digit, and has no two dots in a row");
  }
  return {};
}

Status check_key_pattern(std::string_view pattern) {
  const std::string_view scheme = pattern.substr(0, pattern.find("://"));
  const bool is_url = scheme.size() < pattern.size() && has_word("s3 s3a gs gcs az azure", scheme);
  if (!is_url && !pattern.starts_with("arn:aws:s3:::")) return {};
  return bad_setting(fmt::format(
      "'{}' is not a key: write what follows the bucket's name and its slash. For keys that do "
      "begin so, write ? for the first character",
      escape_text(pattern)));
}

Status check_can_fire(const FaultRule& rule, const gateway::OperationList& operations) {
  Status can = check_shapes(rule, operations);
  if (can.ok()) can = check_patterns(rule, operations);
  if (can.ok() && rule.odds.per_million == 0) {
    can = bad_setting("its probability is 0; the least is 0.000001");
  }
  return can.ok() ? can : can.error().with_context("the rule could never fire");
}

}  // namespace strata::faults
