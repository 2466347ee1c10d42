// Compares the parts of two runs' keys.
#include "common/gateway/fault_test/search/key_patterns.h"

#include "common/auth/access/pattern.h"
#include "common/base/strings.h"
#include "common/gateway/fault_test/key_shape.h"

namespace strata::fault_test {
namespace {

using SharedParts = std::set<std::string, std::less<>>;

// Sixteen random bytes have seven on average, and a time or a UUID has none.
constexpr size_t kBase64CaseChangesMin = 3;

SharedParts shared_parts(const Trace& first, const Trace& second, std::string TraceLine::* text) {
  std::set<std::string_view> of_first;
  for (const TraceLine& line : first.lines) {
    for (const std::string_view part : split(line.*text, '/')) of_first.insert(part);
  }
  SharedParts shared;
  for (const TraceLine& line : second.lines) {
    for (const std::string_view part : split(line.*text, '/')) {
      if (!part.empty() && of_first.contains(part)) shared.emplace(part);
    }
  }
  return shared;
}

struct VaryingMiddle {
  std::string_view text;
  std::string glob;  // the key's shape, with one * for the text
};

// What lies between the shared parts at both ends of the key.
VaryingMiddle varying_middle(std::string_view key, const SharedParts& shared) {
  const std::vector<std::string_view> parts = split(key, '/');
  size_t begin = 0;
  for (auto at = parts.begin(); at != parts.end() && shared.contains(*at); ++at) {
    begin += at->size() + 1;
  }
  if (begin >= key.size()) return {};
  size_t end = key.size();
  for (auto at = parts.rbegin(); shared.contains(*at); ++at) end -= at->size() + 1;
  return {key.substr(begin, end - begin),
          key_shape(key.substr(0, begin)) + "*" + key_shape(key.substr(end))};
}

bool seems_base64(std::string_view text) {
  size_t case_changes = 0;
  for (size_t i = 1; i < text.size(); ++i) {
    const bool are_letters = is_letter(text[i - 1]) && is_letter(text[i]);
    if (are_letters && is_upper(text[i - 1]) != is_upper(text[i])) ++case_changes;
  }
  return case_changes >= kBase64CaseChangesMin &&
         text.find_first_of("+/=") != std::string_view::npos;
}

}  // namespace

KeyPatterns::KeyPatterns(const Trace& first, const Trace& second)
    : shape_parts_(shared_parts(first, second, &TraceLine::shape)),
      key_parts_(shared_parts(first, second, &TraceLine::resource)) {
  for (const Trace* const run : {&first, &second}) {
    for (const TraceLine& line : run->lines) {
      VaryingMiddle middle = varying_middle(line.resource, key_parts_);
      if (seems_base64(middle.text) && middle.glob.size() <= kShapeBytesMax) {
        base64_globs_.insert(std::move(middle.glob));
      }
    }
  }
}

std::string KeyPatterns::of(const TraceLine& line) const {
  std::string glob = varying_middle(line.resource, key_parts_).glob;
  // A shape may be cut short, or lack a key that came only in the body.
  if (base64_globs_.contains(glob) && access::glob_matches(glob, line.shape)) return glob;
  std::string pattern;
  for (const std::string_view part : split(line.shape, '/')) {
    pattern.append(part.empty() || shape_parts_.contains(part) ? part : "*").append("/");
  }
  pattern.pop_back();
  return pattern;
}

}  // namespace strata::fault_test
