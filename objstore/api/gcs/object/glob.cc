// Compiles a glob to an RE2 expression.
#include "objstore/api/gcs/object/glob.h"

#include <re2/re2.h>

#include <string>

#include "objstore/api/gcs/request/errors.h"

namespace strata::gcs {

namespace {

constexpr size_t kGlobBytesMax = 256;

std::string literal_of(char c) {
  return RE2::QuoteMeta(std::string(1, c));
}

// set: what stands between the brackets.
std::string class_of(std::string_view set) {
  const bool inverted = set.starts_with('!') || set.starts_with('^');
  if (inverted) set.remove_prefix(1);
  std::string out = inverted ? "[^/" : "[";
  for (size_t i = 0; i < set.size(); ++i) {
    out += set[i] == '-' && i > 0 && i + 1 < set.size() ? "-" : literal_of(set[i]);
  }
  return out + "]";
}

// An unclosed bracket or brace is a literal.
std::string expression_of(std::string_view pattern) {
  std::string out;
  size_t braces = 0;
  for (size_t i = 0; i < pattern.size(); ++i) {
    const std::string_view rest = pattern.substr(i);
    const char c = rest.front();
    if (c == '\\' && rest.size() > 1) {
      out += literal_of(pattern[++i]);
    } else if (rest.starts_with("**/") && (i == 0 || pattern[i - 1] == '/')) {
      out += "(?:.*/)?";
      i += 2;
    } else if (rest.starts_with("**")) {
      out += ".*";
      ++i;
    } else if (c == '*' || c == '?') {
      out += c == '*' ? "[^/]*" : "[^/]";
    } else if (c == '[' && rest.find(']', 2) != std::string_view::npos) {
      const size_t end = rest.find(']', 2);
      out += class_of(rest.substr(1, end - 1));
      i += end;
    } else if (c == '{' && rest.find('}') != std::string_view::npos) {
      out += "(?:";
      ++braces;
    } else if (braces > 0 && (c == ',' || c == '}')) {
      out += c == ',' ? '|' : ')';
      if (c == '}') --braces;
    } else {
      out += literal_of(c);
    }
  }
  return out;
}

}  // namespace

Result<Glob> Glob::parse(std::string_view pattern) {
  Glob glob;
  if (pattern.empty()) return glob;
  if (pattern.size() > kGlobBytesMax)
    return invalid("Invalid value for matchGlob: it is too long.");
  RE2::Options options;
  options.set_dot_nl(true);
  options.set_log_errors(false);
  options.set_max_mem(kMemoryBytesMax);
  glob.expression_ = std::make_shared<const RE2>(expression_of(pattern), options);
  if (!glob.expression_->ok()) return invalid("Invalid value for matchGlob: it is malformed.");
  return glob;
}

bool Glob::matches(std::string_view name) const {
  // Not every build of RE2 takes a std::string_view.
  return !expression_ || RE2::FullMatch({name.data(), name.size()}, *expression_);
}

}  // namespace strata::gcs
