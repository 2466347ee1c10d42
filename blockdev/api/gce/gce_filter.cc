// Parser and evaluator of Compute Engine's filter expressions.
#include "blockdev/api/gce/gce_filter.h"

#include <re2/re2.h>

#include <algorithm>
#include <memory>
#include <nlohmann/json.hpp>
#include <vector>

#include "blockdev/api/gce/gce_errors.h"
#include "common/base/codec/http_date.h"
#include "common/base/codec/json.h"
#include "common/base/parse.h"
#include "common/base/strings.h"

namespace strata::cloud {
namespace {

using nlohmann::json;
using FilterTest = std::function<bool(const json& resource)>;

struct Term {
  std::string field;     // "labels.team"
  std::string_view how;  // "=", "!=", ">", ">=", "<", "<=", ":", "eq", "ne"
  std::string value;
  std::shared_ptr<const RE2> pattern = {};  // of eq and ne
};

constexpr size_t kFilterBytesMax = 4096;
constexpr size_t kFilterDepthMax = 16;
constexpr size_t kFilterTermsMax = 100;
constexpr int64_t kPatternMemoryMax = 65536;
constexpr std::string_view kComparisons[] = {"!=", ">=", "<=", "=", ">", "<", ":"};

Error bad_filter(std::string_view text) {
  return gce_invalid("filter", text, "Invalid list filter expression.");
}

// Patterns are untrusted: limit their memory, and keep them out of the log.
RE2::Options pattern_options() {
  RE2::Options options;
  options.set_max_mem(kPatternMemoryMax);
  options.set_log_errors(false);
  options.set_never_capture(true);
  options.set_dot_nl(true);
  return options;
}

// Compares numbers and times by their values, and everything else as text.
int compare_values(const std::string& a, const std::string& b) {
  const auto first = parse_u64(a);
  const auto second = parse_u64(b);
  if (first && second) return *first < *second ? -1 : static_cast<int>(*first > *second);
  const auto time = codec::parse_iso8601(a);
  const auto other = codec::parse_iso8601(b);
  if (time && other) return *time < *other ? -1 : static_cast<int>(*time > *other);
  return a.compare(b);
}

// anywhere: without a wildcard, `wanted` may be any part of the value.
bool fits_wildcards(std::string_view value, std::string_view wanted, bool anywhere) {
  const bool any_front = wanted.starts_with('*');
  if (any_front) wanted.remove_prefix(1);
  const bool any_back = wanted.ends_with('*');
  if (any_back) wanted.remove_suffix(1);
  if (any_front != any_back) return any_front ? value.ends_with(wanted) : value.starts_with(wanted);
  return any_front || anywhere ? value.find(wanted) != std::string_view::npos : value == wanted;
}

// For "ne" and "!=": whether the value is the one that they exclude.
bool value_fits(const Term& term, const std::string& value) {
  if (term.pattern) return RE2::FullMatch(value, *term.pattern);
  if (term.how == ":") return fits_wildcards(value, term.value, true);
  const int order = compare_values(value, term.value);
  if (term.how == ">") return order > 0;
  if (term.how == ">=") return order >= 0;
  if (term.how == "<") return order < 0;
  if (term.how == "<=") return order <= 0;
  return order == 0 || fits_wildcards(value, term.value, false);
}

// Whether a value at `field`, such as "labels.team", fits. A list stands for each of its items.
bool field_fits(const Term& term, const json& at, std::string_view field) {
  if (at.is_array()) {
    return std::any_of(at.begin(), at.end(),
                       [&](const json& item) { return field_fits(term, item, field); });
  }
  if (field.empty()) {
    return value_fits(term, at.is_string() ? at.get<std::string>() : codec::dump_json(at));
  }
  // Keys of labels have no dots.
  const auto found = at.find(std::string(take_until(field, '.')));
  return found != at.end() && field_fits(term, *found, field);
}

bool term_holds(const Term& term, const json& resource) {
  return field_fits(term, resource, term.field) != (term.how == "ne" || term.how == "!=");
}

class FilterParser {
 public:
  explicit FilterParser(std::string_view text) : whole_(text), text_(text) {}

  Result<FilterTest> all() {
    TRY_ASSIGN(FilterTest test, all_of(0));
    skip_space();
    if (!text_.empty()) return bad_filter(whole_);
    return test;
  }

 private:
  void skip_space() {
    while (!text_.empty() && (text_.front() == ' ' || text_.front() == '\t')) {
      text_.remove_prefix(1);
    }
  }
  // Consumes `word` if it comes next as a whole word.
  bool skip_word(std::string_view word) {
    skip_space();
    if (!text_.starts_with(word)) return false;
    const std::string_view rest = text_.substr(word.size());
    if (!rest.empty() && rest.front() != ' ' && rest.front() != '(') return false;
    text_ = rest;
    return true;
  }

  Result<FilterTest> any_of(size_t depth) {
    std::vector<FilterTest> parts;
    do {
      TRY_ASSIGN(parts.emplace_back(), one(depth));
    } while (skip_word("OR"));
    return FilterTest([tests = std::move(parts)](const json& resource) {
      return std::ranges::any_of(tests, [&](const FilterTest& test) { return test(resource); });
    });
  }

  // Terms joined by AND, which may be left out.
  Result<FilterTest> all_of(size_t depth) {
    std::vector<FilterTest> parts;
    do {
      (void)skip_word("AND");
      TRY_ASSIGN(parts.emplace_back(), any_of(depth));
      skip_space();
    } while (!text_.empty() && text_.front() != ')');
    return FilterTest([tests = std::move(parts)](const json& resource) {
      return std::ranges::all_of(tests, [&](const FilterTest& test) { return test(resource); });
    });
  }

  Result<FilterTest> one(size_t depth) {
    if (depth > kFilterDepthMax || terms_ >= kFilterTermsMax) return bad_filter(whole_);
    skip_space();
    const bool minus = text_.starts_with('-');
    if (minus) text_.remove_prefix(1);
    if (minus || skip_word("NOT")) {
      TRY_ASSIGN(FilterTest part, one(depth + 1));
      return FilterTest(std::not_fn(std::move(part)));
    }
    if (!text_.starts_with('(')) return comparison();
    text_.remove_prefix(1);
    TRY_ASSIGN(FilterTest inside, all_of(depth + 1));
    skip_space();
    if (!text_.starts_with(')')) return bad_filter(whole_);
    text_.remove_prefix(1);
    return inside;
  }

  Result<FilterTest> comparison() {
    const size_t end = std::min(text_.find_first_of(" =!<>:()\""), text_.size());
    Term term{.field = std::string(text_.substr(0, end)), .how = {}, .value = {}};
    text_.remove_prefix(end);
    skip_space();
    if (skip_word("eq")) {
      term.how = "eq";
    } else if (skip_word("ne")) {
      term.how = "ne";
    } else {
      const auto* const how = std::ranges::find_if(
          kComparisons, [this](std::string_view one) { return text_.starts_with(one); });
      if (how == std::end(kComparisons)) return bad_filter(whole_);
      term.how = *how;
      text_.remove_prefix(how->size());
    }
    const bool by_pattern = term.how == "eq" || term.how == "ne";
    TRY_ASSIGN(term.value, value(by_pattern));
    if (term.field.empty()) return bad_filter(whole_);
    if (by_pattern) {
      term.pattern = std::make_shared<const RE2>(term.value, pattern_options());
      if (!term.pattern->ok()) {
        return gce_invalid("filter", whole_,
                           term.pattern->error_code() == RE2::ErrorPatternTooLarge
                               ? "The regular expression is too long."
                               : "The regular expression is not valid.");
      }
    }
    ++terms_;
    return FilterTest(std::bind_front(term_holds, std::move(term)));
  }

  // In a pattern a backslash is kept, unless it escapes a quotation mark.
  Result<std::string> value(bool of_pattern) {
    skip_space();
    if (!text_.starts_with('"') && !text_.starts_with('\'')) {
      const size_t end = std::min(text_.find_first_of(" )"), text_.size());
      std::string out(text_.substr(0, end));
      text_.remove_prefix(end);
      if (out.empty()) return bad_filter(whole_);
      return out;
    }
    const char quote = text_.front();
    std::string out;
    for (size_t i = 1; i < text_.size(); ++i) {
      if (text_[i] == quote) {
        text_.remove_prefix(i + 1);
        return out;
      }
      if (text_[i] == '\\' && i + 1 < text_.size()) {
        ++i;
        if (of_pattern && text_[i] != quote) out += '\\';
      }
      out += text_[i];
    }
    return bad_filter(whole_);
  }

  std::string_view whole_;
  std::string_view text_;
  size_t terms_ = 0;
};

}  // namespace

Result<GceFilter> GceFilter::parse(std::string_view text) {
  GceFilter out;
  if (text.find_first_not_of(' ') == std::string_view::npos) return out;
  if (text.size() > kFilterBytesMax) return bad_filter(text);
  TRY_ASSIGN(out.test_, FilterParser(text).all());
  return out;
}

}  // namespace strata::cloud
