// Adds fields and damaged ranges to a Description, and escapes raw bytes for it.
#include "common/base/description.h"

#include <algorithm>

#include "common/base/escape.h"

namespace strata {
void Description::add(std::string_view name, std::string_view value) {
  fields.push_back({std::string(name), std::string(value), false});
}

void Description::add_number(std::string_view name, uint64_t value) {
  fields.push_back({std::string(name), std::to_string(value), true});
}

void Description::add_damage(uint64_t offset, uint64_t length, std::string_view text) {
  if (damage.size() == kDamageMax) {
    ++damage_not_listed;
    return;
  }
  damage.push_back({offset, length, std::string(text)});
}

void Description::append(const Description& other) {
  fields.insert(fields.end(), other.fields.begin(), other.fields.end());
  for (const Damage& one : other.damage) add_damage(one.offset, one.length, one.what);
  damage_not_listed += other.damage_not_listed;
}

const std::string* Description::find(std::string_view name) const noexcept {
  const auto found =
      std::find_if(fields.begin(), fields.end(), [&](const Field& f) { return f.name == name; });
  return found == fields.end() ? nullptr : &found->value;
}

std::string printable(std::string_view bytes) {
  std::string out;
  for (size_t at = bytes.find('\\'); at != std::string_view::npos; at = bytes.find('\\')) {
    out += escape_text(bytes.substr(0, at)) + "\\x5c";
    bytes.remove_prefix(at + 1);
  }
  return out + escape_text(bytes);
}

}  // namespace strata
