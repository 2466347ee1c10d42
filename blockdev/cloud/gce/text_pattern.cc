#include "blockdev/cloud/gce/text_pattern.h"

#include <algorithm>
#include <string>

namespace strata::cloud {
namespace {

using ByteSet = TextPattern::ByteSet;
using Instruction = TextPattern::Instruction;
using Step = TextPattern::Step;
using Program = std::vector<Instruction>;

constexpr size_t kGroupsMax = 32;  // one in the other
constexpr size_t kPatternBytesMax = 1024;

Error bad_pattern(const char* why) {
  return Error(strata::Code::kInvalidArgument, std::string("The regular expression ") + why);
}

int32_t length_of_program(const Program& program) {
  return static_cast<int32_t>(program.size());
}

void append(Program& to, const Program& more) {
  to.insert(to.end(), more.begin(), more.end());
}

void add_range(ByteSet& set, unsigned char from, unsigned char to) {
  for (size_t c = from; c <= to; ++c) set.set(c);
}

// What "\d" and its like stand for; empty for others.
ByteSet named_set(char name) {
  ByteSet out;
  const auto lower = static_cast<char>(name | 0x20);
  if (lower == 'd') add_range(out, '0', '9');
  if (lower == 's') {
    for (const char c : std::string_view(" \t\n\r\f\v")) out.set(static_cast<unsigned char>(c));
  }
  if (lower == 'w') {
    add_range(out, '0', '9');
    add_range(out, 'a', 'z');
    add_range(out, 'A', 'Z');
    out.set('_');
  }
  return out.any() && name != lower ? ~out : out;
}

bool is_word(std::string_view text, size_t at) {
  static const ByteSet kWord = named_set('w');
  return at < text.size() && kWord[static_cast<unsigned char>(text[at])];
}

class PatternParser {
 public:
  explicit PatternParser(std::string_view text) : text_(text) {}

  Result<Program> all() {
    TRY_ASSIGN(Program out, either(0));
    if (!text_.empty()) return bad_pattern("has a parenthesis too many.");
    return out;
  }
  std::vector<ByteSet> take_sets() { return std::move(sets_); }

 private:
  char next() {
    const char c = text_.front();
    text_.remove_prefix(1);
    return c;
  }
  bool skip(char c) {
    if (!text_.starts_with(c)) return false;
    text_.remove_prefix(1);
    return true;
  }

  Result<Program> either(size_t depth) {
    if (depth > kGroupsMax) return bad_pattern("is nested too deeply.");
    TRY_ASSIGN(Program out, sequence(depth));
    while (skip('|')) {
      TRY_ASSIGN(const Program other, sequence(depth));
      Program both = {{Step::kEither, length_of_program(out) + 2, 0}};
      append(both, out);
      both.push_back({Step::kJump, length_of_program(other) + 1, 0});
      append(both, other);
      out = std::move(both);
      if (out.size() > TextPattern::kStepsMax) return bad_pattern("is too long.");
    }
    return out;
  }

  Result<Program> sequence(size_t depth) {
    Program out;
    while (!text_.empty() && text_.front() != '|' && text_.front() != ')') {
      TRY_ASSIGN(Program one, atom(depth));
      while (!text_.empty() && std::string_view("*+?").find(text_.front()) != std::string::npos) {
        one = repeated(one, next());
      }
      append(out, one);
      if (out.size() > TextPattern::kStepsMax) return bad_pattern("is too long.");
    }
    return out;
  }

  static Program repeated(const Program& one, char how) {
    const int32_t length = length_of_program(one);
    Program out;
    if (how == '+') {
      out = one;
      // Once more, or on.
      out.push_back({Step::kEither, 2, 0});
      out.push_back({Step::kJump, -length - 1, 0});
      return out;
    }
    out.push_back({Step::kEither, length + (how == '*' ? 2 : 1), 0});
    append(out, one);
    if (how == '*') out.push_back({Step::kJump, -length - 1, 0});
    return out;
  }

  Result<Program> atom(size_t depth) {
    const char c = next();
    switch (c) {
      case '(': {
        if (skip('?') && !skip(':')) return bad_pattern("has a group that is not served.");
        TRY_ASSIGN(Program inside, either(depth + 1));
        if (!skip(')')) return bad_pattern("lacks a parenthesis.");
        return inside;
      }
      case '[':
        return bytes_in_brackets();
      case '.':
        return one_of(~ByteSet());
      case '^':
        return Program{{Step::kBegin, 0, 0}};
      case '$':
        return Program{{Step::kEnd, 0, 0}};
      case '\\':
        return escaped();
      case '*':
      case '+':
      case '?':
      case '{':
        return bad_pattern("repeats nothing, or counts, which is not served.");
      default:
        return one_of(ByteSet().set(static_cast<unsigned char>(c)));
    }
  }

  Result<Program> escaped() {
    if (text_.empty()) return bad_pattern("ends with a backslash.");
    const char c = next();
    if (c == 'b') return Program{{Step::kEdge, 0, 0}};
    if (c == 'B') return Program{{Step::kNoEdge, 0, 0}};
    return one_of(escaped_set(c));
  }

  static ByteSet escaped_set(char c) {
    const ByteSet named = named_set(c);
    return named.any() ? named : ByteSet().set(static_cast<unsigned char>(c));
  }

  Result<Program> bytes_in_brackets() {
    const bool others = skip('^');
    ByteSet set;
    for (bool first = true; first || !text_.starts_with(']'); first = false) {
      if (text_.size() < 2) return bad_pattern("lacks a bracket.");
      char from = next();
      if (from == '\\') {
        from = next();
        set |= escaped_set(from);
        continue;
      }
      char to = from;
      if (text_.size() > 2 && text_.front() == '-' && text_[1] != ']') {
        text_.remove_prefix(1);
        to = next();
      }
      add_range(set, static_cast<unsigned char>(from), static_cast<unsigned char>(to));
    }
    text_.remove_prefix(1);
    return one_of(others ? ~set : set);
  }

  Program one_of(const ByteSet& set) {
    sets_.push_back(set);
    return {{Step::kByte, 0, static_cast<uint32_t>(sets_.size() - 1)}};
  }

  std::string_view text_;
  std::vector<ByteSet> sets_;
};

// Which instructions can be next, each once.
class PatternStates {
 public:
  explicit PatternStates(const Program& program) : program_(&program), seen_(program.size() + 1) {}

  void clear() {
    at_.clear();
    std::fill(seen_.begin(), seen_.end(), false);
  }
  [[nodiscard]] bool ends() const { return seen_.back(); }
  [[nodiscard]] const std::vector<size_t>& at() const { return at_; }

  // Follows all that takes no byte.
  void add(size_t start, std::string_view text, size_t place) {
    open_.push_back(start);
    while (!open_.empty()) {
      const size_t now = open_.back();
      open_.pop_back();
      if (seen_[now]) continue;
      seen_[now] = true;
      if (now == program_->size()) continue;
      const Instruction& step = (*program_)[now];
      const auto target = static_cast<size_t>(static_cast<int64_t>(now) + step.to);
      const bool edge = is_word(text, place) != (place > 0 && is_word(text, place - 1));
      switch (step.step) {
        case Step::kByte:
          at_.push_back(now);
          break;
        case Step::kEither:
          open_.push_back(target);
          open_.push_back(now + 1);
          break;
        case Step::kJump:
          open_.push_back(target);
          break;
        case Step::kEdge:
        case Step::kNoEdge:
          if (edge == (step.step == Step::kEdge)) open_.push_back(now + 1);
          break;
        case Step::kBegin:
          if (place == 0) open_.push_back(now + 1);
          break;
        case Step::kEnd:
          if (place == text.size()) open_.push_back(now + 1);
          break;
      }
    }
  }

 private:
  const Program* program_;
  std::vector<bool> seen_;
  std::vector<size_t> at_;
  std::vector<size_t> open_;
};

}  // namespace

Result<TextPattern> TextPattern::parse(std::string_view text) {
  if (text.size() > kPatternBytesMax) return bad_pattern("is too long.");
  PatternParser parser(text);
  TextPattern out;
  TRY_ASSIGN(out.code_, parser.all());
  out.sets_ = parser.take_sets();
  return out;
}

bool TextPattern::matches(std::string_view text) const {
  PatternStates now(code_);
  PatternStates next(code_);
  now.add(0, text, 0);
  for (size_t place = 0; place < text.size(); ++place) {
    next.clear();
    for (const size_t at : now.at()) {
      const ByteSet& set = sets_[code_[at].set];
      if (set[static_cast<unsigned char>(text[place])]) next.add(at + 1, text, place + 1);
    }
    std::swap(now, next);
  }
  return now.ends();
}

}  // namespace strata::cloud
