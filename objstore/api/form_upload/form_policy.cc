// Parses a POST policy and evaluates its conditions.
#include "objstore/api/form_upload/form_policy.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/base/codec/http_date.h"
#include "common/base/codec/json_reader.h"
#include "common/base/codec/text.h"
#include "common/base/moto_mode.h"
#include "common/base/parse.h"
#include "common/base/strings.h"
#include "objstore/api/form_upload/reasons.h"

namespace strata::form_upload {

namespace {

using Json = nlohmann::json;

// Generous enough that a policy with too many conditions gets that specific error.
constexpr codec::JsonLimits kFormPolicyJson{
    .bytes_max = 64 * kKiB, .depth_max = kPolicyDepthMax, .values_max = 40 * kConditionsMax};

Error invalid(std::string_view why) {
  return {Code::kInvalidArgument, reason::kInvalidPolicy, "Invalid Policy: " + std::string(why)};
}

Error denied(std::string_view why) {
  return {Code::kPermissionDenied, reason::kDenied,
          "Invalid according to Policy: " + std::string(why)};
}

// A condition as S3 quotes it: always a list, with a space after each comma.
std::string condition_text(const Json& condition) {
  if (condition.is_object()) {
    return condition_text(Json::array({"eq", "$" + condition.begin().key(), condition.front()}));
  }
  std::string text;
  for (const Json& item : condition) {
    text += text.empty() ? "[" : ", ";
    text += item.dump(-1, ' ', false, Json::error_handler_t::replace);
  }
  return text + "]";
}

Error condition_failed(const std::string& text) {
  return denied("Policy Condition failed: " + text);
}

// Fields that no condition needs to mention.
bool is_exempt(std::string_view field) {
  constexpr std::string_view kExempt[] = {"policy",        "file",           "x-amz-signature",
                                          "signature",     "awsaccesskeyid", "x-goog-signature",
                                          "googleaccessid"};
  return is_one_of(field, kExempt) || field.starts_with("x-ignore-");
}

// S3 lets a policy escape a dollar sign, which is not valid JSON.
std::string without_dollar_escapes(std::string_view json) {
  std::string out;
  out.reserve(json.size());
  for (size_t i = 0; i < json.size(); ++i) {
    if (json[i] == '\\' && i + 1 < json.size()) {
      if (json[i + 1] != '$') out += json[i];
      out += json[++i];
      continue;
    }
    out += json[i];
  }
  return out;
}

std::optional<uint64_t> number_of(const Json& json) {
  if (json.is_number_unsigned()) return json.get<uint64_t>();
  if (json.is_string()) return parse_u64(json.get_ref<const std::string&>());
  return std::nullopt;
}

}  // namespace

class FormPolicyReader {
 public:
  static Status read(const Json& document, FormPolicy& policy) {
    const Json* expiration = find(document, "expiration");
    if (expiration == nullptr) return invalid("Policy missing expiration.");
    if (!expiration->is_string()) return invalid("Invalid 'expiration' value.");
    const auto expires = codec::parse_iso8601(expiration->get_ref<const std::string&>());
    if (!expires) {
      return invalid("Invalid 'expiration' value: '" + expiration->get<std::string>() + "'");
    }
    policy.expires_ = *expires;
    const Json* conditions = find(document, "conditions");
    if (conditions == nullptr) return invalid("Policy missing conditions.");
    if (!conditions->is_array()) return invalid("Invalid 'conditions' value: must be a List.");
    if (conditions->size() > kConditionsMax) return invalid("Too many conditions.");
    for (const Json& condition : *conditions) TRY(read_condition(condition, policy));
    return {};
  }

 private:
  using Match = FormPolicy::Match;

  static const Json* find(const Json& object, const char* name) {
    const auto found = object.find(name);
    return found == object.end() ? nullptr : &*found;
  }

  static Status read_condition(const Json& json, FormPolicy& policy) {
    if (json.is_object()) {
      if (json.size() != 1) {
        return invalid(
            "Invalid Simple-Condition: Simple-Conditions must have exactly one property "
            "specified.");
      }
      const auto member = json.begin();
      if (!member->is_string()) {
        return invalid("Invalid Simple-Condition: value must be a string.");
      }
      return add(policy, Match::kEquals, member.key(), member->get<std::string>(), json);
    }
    if (!json.is_array() || json.empty() || !json[0].is_string()) {
      return invalid("Invalid Condition: must be a list or an object.");
    }
    const std::string kind = ascii_lower(json[0].get_ref<const std::string&>());
    if (json.size() != 3) return invalid("Invalid Condition: wrong number of arguments.");
    if (kind == "content-length-range") return read_range(json, policy);
    if (kind != "eq" && kind != "starts-with") {
      return invalid("Invalid Condition: unknown operation '" + kind + "'.");
    }
    if (!json[1].is_string() || !json[2].is_string()) {
      return invalid(
          "Invalid Condition: the second argument must be a field with '$' before it, "
          "the third a string.");
    }
    if (!json[1].get_ref<const std::string&>().starts_with('$')) {
      return condition_failed(condition_text(json));
    }
    return add(policy, kind == "eq" ? Match::kEquals : Match::kStartsWith,
               json[1].get_ref<const std::string&>().substr(1), json[2].get<std::string>(), json);
  }

  static Status add(FormPolicy& policy, Match match, std::string_view field, std::string value,
                    const Json& json) {
    if (field.empty()) return invalid("Invalid Condition: a field without a name.");
    policy.conditions_.push_back(
        {match, ascii_lower(field), std::move(value), condition_text(json)});
    return {};
  }

  static Status read_range(const Json& json, FormPolicy& policy) {
    const std::optional<uint64_t> least = number_of(json[1]);
    const std::optional<uint64_t> most = number_of(json[2]);
    if ((!least && json[1].is_string()) || (!most && json[2].is_string())) {
      return condition_failed(condition_text(json));
    }
    if (!least || !most || *least > *most) {
      return invalid("Invalid content-length-range: needs two numbers, the smaller first.");
    }
    // Several ranges must all hold.
    FormPolicy::SizeRange range{*least, *most};
    if (policy.range_) {
      range.bytes_min = std::max(range.bytes_min, policy.range_->bytes_min);
      range.bytes_max = std::min(range.bytes_max, policy.range_->bytes_max);
    }
    policy.range_ = range;
    return {};
  }
};

Result<FormPolicy> FormPolicy::parse(std::string_view base64) {
  std::string compact(base64);
  std::erase_if(compact, [](char c) { return c == '\r' || c == '\n' || c == ' ' || c == '\t'; });
  const std::optional<std::string> text = codec::from_base64(compact);
  if (!text || !codec::is_utf8(*text)) return invalid("Invalid Base64 or UTF-8.");
  const Json document = codec::json_or_null(without_dollar_escapes(*text), kFormPolicyJson);
  if (!document.is_object()) return invalid("Invalid JSON.");
  FormPolicy policy;
  TRY(FormPolicyReader::read(document, policy));
  return policy;
}

bool FormPolicy::holds(const Condition& condition, std::string_view value) {
  if (condition.match == Match::kEquals) return value == condition.value;
  // In a list of content types, every member must start with the prefix.
  if (condition.field != "content-type") return value.starts_with(condition.value);
  return std::ranges::all_of(split(value, ','), [&condition](std::string_view type) {
    return trim(type).starts_with(condition.value);
  });
}

bool FormPolicy::mentions(std::string_view field) const {
  return std::ranges::any_of(conditions_,
                             [field](const Condition& one) { return one.field == field; });
}

Status FormPolicy::check(const FormFields& fields, std::string_view bucket, std::string_view key,
                         io::WallTime now) const {
  if (now >= expires_) {
    TRY(moto_mode::waive(denied("Policy expired."), "an expired presigned form"));
  }
  for (const Condition& condition : conditions_) {
    std::string_view value = fields.get(condition.field);
    // Check the actual destination, not the form's own field.
    if (condition.field == "bucket") value = bucket;
    if (condition.field == "key") value = key;
    if (!holds(condition, value)) return condition_failed(condition.text);
  }
  if (!mentions("bucket")) return denied("Extra input fields: bucket");
  for (const auto& [name, value] : fields.all()) {
    if (!is_exempt(name) && !mentions(name)) return denied("Extra input fields: " + name);
  }
  return {};
}

}  // namespace strata::form_upload
