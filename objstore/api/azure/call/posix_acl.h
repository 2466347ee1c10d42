// POSIX modes and access control lists, in the text of the Data Lake API's headers.
//
// Pure functions, safe from any thread.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/bytes.h"

namespace strata::azure {

inline constexpr unsigned kStickyBit = 01000;
inline constexpr size_t kPathAclBytesMax = 4 * kKiB;  // Azure's 64 entries, with object ids

// "0750" or "750".
[[nodiscard]] std::optional<unsigned> parse_octal_mode(std::string_view text);
// The same, or "rwxr-x---". The sticky bit is a last 't', or 'T' without the right to execute.
[[nodiscard]] std::optional<unsigned> parse_mode(std::string_view text);
[[nodiscard]] std::string mode_letters(unsigned mode);
// "r-x" is 5.
[[nodiscard]] std::optional<unsigned> parse_rights(std::string_view text);

// A directory's default entries are what new paths in it inherit.
enum class AclScope : uint8_t { kAccess, kDefault };
enum class AclTag : uint8_t { kUser, kGroup, kMask, kOther };

struct AclName {
  AclScope scope = AclScope::kAccess;
  AclTag tag = AclTag::kUser;
  std::string id{};  // empty: the owning user or group
  friend auto operator<=>(const AclName&, const AclName&) = default;
};
// The rights of each entry, in the order in which Azure reports them.
using PosixAcl = std::map<AclName, unsigned>;

// A list of "[default:]TAG:[ID]:rwx". Of repeated entries the last counts.
[[nodiscard]] std::optional<PosixAcl> parse_posix_acl(std::string_view text);
// A list of "[default:]TAG[:ID]", without the three entries that every path needs.
[[nodiscard]] std::optional<PosixAcl> parse_removable_entries(std::string_view text);
[[nodiscard]] std::string acl_text(const PosixAcl& acl);

[[nodiscard]] PosixAcl entries_in(AclScope scope, PosixAcl acl);
// Whether each scope has at most 32 entries and half of kPathAclBytesMax.
[[nodiscard]] bool is_within_limits(const PosixAcl& acl);

// `mode`, overruled by the entries that a mode shows. A mask takes the group's place.
[[nodiscard]] unsigned mode_with(const PosixAcl& acl, unsigned mode);
// The reverse: sets those entries, as chmod does.
void put_mode(unsigned mode, PosixAcl& acl);

// Adds the missing entries: the owner's, group's and others' from `base`, which must have them;
// the same in a default ACL, from the access ACL; and beside named entries, a mask that hides
// nothing.
[[nodiscard]] PosixAcl completed(PosixAcl acl, const PosixAcl& base);

enum class AclEdit : uint8_t { kSet, kModify, kRemove };
// Edits a complete ACL. As with setfacl, a scope that changes gets a new mask unless one is given.
[[nodiscard]] PosixAcl edited(const PosixAcl& before, AclEdit edit, const PosixAcl& entries);

}  // namespace strata::azure
