// Parses, formats, completes and edits modes and access control lists.
#include "objstore/api/azure/call/posix_acl.h"

#include <algorithm>
#include <utility>

#include "common/base/codec/text.h"
#include "common/base/parse.h"
#include "common/base/strings.h"

namespace strata::azure {

namespace {

constexpr size_t kScopeEntriesMax = 32;
constexpr std::string_view kModeLetters = "rwxrwxrwx";
constexpr std::string_view kAclTags[] = {"user", "group", "mask", "other"};
constexpr AclScope kAclScopes[] = {AclScope::kAccess, AclScope::kDefault};

std::optional<unsigned> symbolic_mode(std::string_view text) {
  if (text.size() != kModeLetters.size()) return std::nullopt;
  const bool sticky = text.back() == 't' || text.back() == 'T';
  std::string letters(text);
  if (sticky) letters.back() = text.back() == 't' ? 'x' : '-';
  unsigned mode = 0;
  for (size_t i = 0; i < letters.size(); ++i) {
    if (letters[i] != '-' && letters[i] != kModeLetters[i]) return std::nullopt;
    mode = mode * 2 + (letters[i] == '-' ? 0 : 1);
  }
  return sticky ? mode | kStickyBit : mode;
}

bool is_acl_text(std::string_view text) {
  return text.size() <= kPathAclBytesMax && !has_control_character(text) && codec::is_utf8(text);
}

// Leaves the entry's rights.
std::optional<AclName> take_acl_name(std::string_view& entry) {
  const bool is_default = entry.starts_with("default:");
  if (is_default) take_until(entry, ':');
  const std::optional<AclTag> tag = enum_named<AclTag>(take_until(entry, ':'), kAclTags);
  if (!tag) return std::nullopt;
  return AclName{is_default ? AclScope::kDefault : AclScope::kAccess, *tag,
                 std::string(take_until(entry, ':'))};
}

// The entry that a mode shows in the three bits from `shift` on.
AclName entry_in_mode(const PosixAcl& acl, unsigned shift) {
  if (shift != 3) return {AclScope::kAccess, shift == 0 ? AclTag::kOther : AclTag::kUser};
  const bool masked = acl.contains({AclScope::kAccess, AclTag::kMask});
  return {AclScope::kAccess, masked ? AclTag::kMask : AclTag::kGroup};
}

void add_missing_mask(AclScope scope, PosixAcl& acl) {
  bool named = false;
  unsigned mask = 0;
  for (const auto& [name, rights] : entries_in(scope, acl)) {
    named = named || !name.id.empty();
    if (!name.id.empty() || name.tag == AclTag::kGroup) mask |= rights;
  }
  if (named) acl.try_emplace({scope, AclTag::kMask}, mask);
}

}  // namespace

std::optional<unsigned> parse_octal_mode(std::string_view text) {
  if (text.size() != 3 && text.size() != 4) return std::nullopt;
  unsigned mode = 0;
  for (const char c : text) {
    if (c < '0' || c > '7') return std::nullopt;
    mode = mode * 8 + static_cast<unsigned>(c - '0');
  }
  if (mode > (kStickyBit | 0777)) return std::nullopt;
  return mode;
}

std::optional<unsigned> parse_mode(std::string_view text) {
  if (const std::optional<unsigned> mode = parse_octal_mode(text)) return mode;
  if (text.ends_with('+')) text.remove_suffix(1);  // clients send back what they have read
  return symbolic_mode(text);
}

std::string mode_letters(unsigned mode) {
  std::string letters(kModeLetters);
  for (size_t i = 0; i < letters.size(); ++i) {
    if ((mode & (0400u >> i)) == 0) letters[i] = '-';
  }
  if ((mode & kStickyBit) != 0) letters.back() = letters.back() == 'x' ? 't' : 'T';
  return letters;
}

std::optional<unsigned> parse_rights(std::string_view text) {
  return symbolic_mode(std::string("------").append(ascii_lower(text)));
}

std::optional<PosixAcl> parse_posix_acl(std::string_view text) {
  if (!is_acl_text(text)) return std::nullopt;
  PosixAcl acl;
  while (!text.empty()) {
    std::string_view entry = trim(take_until(text, ','));
    const std::optional<AclName> name = take_acl_name(entry);
    const std::optional<unsigned> rights = parse_rights(entry);
    if (!name || !rights) return std::nullopt;
    acl[*name] = *rights;
  }
  return acl;
}

std::optional<PosixAcl> parse_removable_entries(std::string_view text) {
  if (!is_acl_text(text)) return std::nullopt;
  PosixAcl acl;
  while (!text.empty()) {
    std::string_view entry = trim(take_until(text, ','));
    const std::optional<AclName> name = take_acl_name(entry);
    if (!name || !entry.empty()) return std::nullopt;
    if (name->scope == AclScope::kAccess && name->tag != AclTag::kMask && name->id.empty()) {
      return std::nullopt;
    }
    acl[*name] = 0;
  }
  return acl;
}

std::string acl_text(const PosixAcl& acl) {
  std::string text;
  for (const auto& [name, rights] : acl) {
    if (!text.empty()) text += ',';
    if (name.scope == AclScope::kDefault) text += "default:";
    text.append(kAclTags[static_cast<size_t>(name.tag)]).append(":").append(name.id).append(":");
    text += mode_letters(rights & 7u).substr(6);
  }
  return text;
}

PosixAcl entries_in(AclScope scope, PosixAcl acl) {
  std::erase_if(acl, [scope](const auto& entry) { return entry.first.scope != scope; });
  return acl;
}

bool is_within_limits(const PosixAcl& acl) {
  return std::ranges::all_of(kAclScopes, [&acl](AclScope scope) {
    const PosixAcl part = entries_in(scope, acl);
    return part.size() <= kScopeEntriesMax && acl_text(part).size() < kPathAclBytesMax / 2;
  });
}

unsigned mode_with(const PosixAcl& acl, unsigned mode) {
  for (const unsigned shift : {6u, 3u, 0u}) {
    const auto entry = acl.find(entry_in_mode(acl, shift));
    if (entry == acl.end()) continue;
    mode = (mode & ~(7u << shift)) | (entry->second & 7u) << shift | (entry->second & kStickyBit);
  }
  return mode;
}

void put_mode(unsigned mode, PosixAcl& acl) {
  for (const unsigned shift : {6u, 3u, 0u}) acl[entry_in_mode(acl, shift)] = (mode >> shift) & 7u;
}

PosixAcl completed(PosixAcl acl, const PosixAcl& base) {
  const bool has_default = !entries_in(AclScope::kDefault, acl).empty();
  for (const AclTag tag : {AclTag::kUser, AclTag::kGroup, AclTag::kOther}) {
    const AclName name{AclScope::kAccess, tag};
    const unsigned rights = acl.try_emplace(name, base.at(name)).first->second;
    if (has_default) acl.try_emplace({AclScope::kDefault, tag}, rights);
  }
  for (const AclScope scope : kAclScopes) add_missing_mask(scope, acl);
  return acl;
}

PosixAcl edited(const PosixAcl& before, AclEdit edit, const PosixAcl& entries) {
  PosixAcl acl = edit == AclEdit::kSet ? PosixAcl() : before;
  for (const auto& [name, rights] : entries) {
    if (edit != AclEdit::kRemove) {
      acl[name] = rights;
    } else if (acl.erase(name) == 0) {
      continue;
    }
    const AclName mask{name.scope, AclTag::kMask};
    if (!entries.contains(mask)) acl.erase(mask);
  }
  return completed(std::move(acl), before);
}

}  // namespace strata::azure
