// Parses IAM condition expressions and expands them into alternatives.
#include "objstore/api/gcs/bucket/iam_condition.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "common/base/codec/http_date.h"
#include "objstore/api/gcs/request/errors.h"

namespace strata::gcs {

namespace {

constexpr size_t kCasesMax = 32;
constexpr int kParenthesesMax = 8;

struct NameTest {
  enum class Kind { kEquals, kStarts, kEnds } kind = Kind::kEquals;
  std::string text{};

  [[nodiscard]] bool holds(std::string_view name) const {
    if (kind == Kind::kEquals) return name == text;
    return kind == Kind::kStarts ? name.starts_with(text) : name.ends_with(text);
  }
};

// Tests that all have to hold.
struct AllOf {
  codec::Time from = codec::Time::min();   // included
  codec::Time until = codec::Time::max();  // not included
  std::optional<NameTest> name{};
};
using AnyOf = std::vector<AllOf>;

Error unknown_expression() {
  return not_implemented(
      "A condition with more than request.time and one test of resource.name in each alternative");
}

class ConditionReader {
 public:
  explicit ConditionReader(std::string_view text) : left_(text) {}

  Result<AnyOf> whole() {
    TRY_ASSIGN(AnyOf cases, alternatives(0));
    skip_spaces();
    if (!left_.empty()) return unknown_expression();
    return cases;
  }

 private:
  void skip_spaces() {
    left_.remove_prefix(std::min(left_.find_first_not_of(" \t\r\n"), left_.size()));
  }

  bool take(std::string_view word) {
    skip_spaces();
    if (!left_.starts_with(word)) return false;
    left_.remove_prefix(word.size());
    return true;
  }

  Result<std::string> quoted() {
    const char quote = take("\"") ? '"' : take("'") ? '\'' : '\0';
    const size_t end = left_.find(quote);
    if (quote == '\0' || end == std::string_view::npos || left_.find('\\') < end) {
      return unknown_expression();
    }
    std::string text(left_.substr(0, end));
    left_.remove_prefix(end + 1);
    return text;
  }

  Result<std::string> argument() {
    if (!take("(")) return unknown_expression();
    TRY_ASSIGN(std::string text, quoted());
    if (!take(")")) return unknown_expression();
    return text;
  }

  Result<AnyOf> time_test() {
    const bool before = take("<");
    if (!before && !take(">")) return unknown_expression();
    const bool or_equal = take("=");
    if (!take("timestamp")) return unknown_expression();
    TRY_ASSIGN(const std::string text, argument());
    const std::optional<codec::Time> time = codec::parse_iso8601(text);
    if (!time) return invalid("The timestamp of a condition is no time in RFC 3339.");
    AllOf one;
    (before ? one.until : one.from) = *time + std::chrono::milliseconds(before == or_equal ? 1 : 0);
    return AnyOf{one};
  }

  Result<AnyOf> name_test() {
    NameTest test;
    if (take("==")) {
      TRY_ASSIGN(test.text, quoted());
    } else {
      test.kind = take(".startsWith") ? NameTest::Kind::kStarts : NameTest::Kind::kEnds;
      if (test.kind == NameTest::Kind::kEnds && !take(".endsWith")) return unknown_expression();
      TRY_ASSIGN(test.text, argument());
    }
    return AnyOf{AllOf{.name = std::move(test)}};
  }

  Result<AnyOf> single(int depth) {
    if (take("true")) return AnyOf(1);
    if (take("false")) return AnyOf();
    if (take("request.time")) return time_test();
    if (take("resource.name")) return name_test();
    if (depth == kParenthesesMax || !take("(")) return unknown_expression();
    TRY_ASSIGN(AnyOf inner, alternatives(depth + 1));
    if (!take(")")) return unknown_expression();
    return inner;
  }

  Result<AnyOf> together(int depth) {
    TRY_ASSIGN(AnyOf cases, single(depth));
    while (take("&&")) {
      TRY_ASSIGN(const AnyOf others, single(depth));
      if (cases.size() * others.size() > kCasesMax) return unknown_expression();
      AnyOf both;
      for (const AllOf& one : cases) {
        for (const AllOf& other : others) {
          if (one.name && other.name) return unknown_expression();
          both.push_back({std::max(one.from, other.from), std::min(one.until, other.until),
                          one.name ? one.name : other.name});
        }
      }
      cases = std::move(both);
    }
    return cases;
  }

  Result<AnyOf> alternatives(int depth) {
    AnyOf cases;
    do {
      TRY_ASSIGN(const AnyOf more, together(depth));
      cases.insert(cases.end(), more.begin(), more.end());
      if (cases.size() > kCasesMax) return unknown_expression();
    } while (take("||"));
    return cases;
  }

  std::string_view left_;
};

// Escapes the three characters that are special in a policy's resource.
std::string literal_in_policy(std::string_view text) {
  std::string out;
  for (const char c : text) {
    out += c == '*' || c == '?' || c == '$' ? std::string("${") + c + "}" : std::string(1, c);
  }
  return out;
}

std::vector<std::string> resources_of(const std::optional<NameTest>& test,
                                      const std::string& bucket) {
  const std::string arn = "arn:aws:s3:::" + bucket;
  if (!test) return {arn, arn + "/*"};
  const std::string name = "projects/_/buckets/" + bucket;
  const std::string head = name + "/objects/";
  std::vector<std::string> resources;
  if (test->holds(name)) resources.push_back(arn);
  if (test->kind == NameTest::Kind::kEnds) {
    resources.push_back(arn + "/*" + literal_in_policy(test->text));
    // The suffix may extend into the resource name before the object's name, as "/objects/a" does.
    for (size_t at = 1; at < test->text.size(); ++at) {
      if (!head.ends_with(std::string_view(test->text).substr(0, at))) continue;
      resources.push_back(arn + "/" + literal_in_policy(test->text.substr(at)));
    }
  } else if (test->text.starts_with(head)) {
    resources.push_back(arn + "/" + literal_in_policy(test->text.substr(head.size())) +
                        (test->kind == NameTest::Kind::kStarts ? "*" : ""));
  } else if (test->kind == NameTest::Kind::kStarts && head.starts_with(test->text)) {
    resources.push_back(arn + "/*");
  }
  return resources;
}

}  // namespace

Result<std::vector<ConditionCase>> cases_of_condition(std::string_view expression,
                                                      const std::string& bucket) {
  TRY_ASSIGN(const AnyOf alternatives, ConditionReader(expression).whole());
  std::vector<ConditionCase> cases;
  for (const AllOf& tests : alternatives) {
    ConditionCase one{resources_of(tests.name, bucket), Json()};
    if (tests.from != codec::Time::min()) {
      one.condition["DateGreaterThanEquals"]["aws:CurrentTime"] = codec::format_iso8601(tests.from);
    }
    if (tests.until != codec::Time::max()) {
      one.condition["DateLessThan"]["aws:CurrentTime"] = codec::format_iso8601(tests.until);
    }
    if (!one.resources.empty()) cases.push_back(std::move(one));
  }
  return cases;
}

}  // namespace strata::gcs
