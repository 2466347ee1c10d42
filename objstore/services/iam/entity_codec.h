// Encodes IAM entities as JSON row values, which are readable when inspecting a drive.
//
// decode() returns kCorrupt for invalid input. A partly readable directory is never served, because
// a lost Deny would grant access.
#pragma once

#include <string>
#include <string_view>

#include "common/base/result.h"
#include "objstore/services/iam/entities.h"

namespace strata::iam {

[[nodiscard]] std::string encode(const Account& account);
[[nodiscard]] std::string encode(const User& user);
[[nodiscard]] std::string encode(const UserGroup& group);
[[nodiscard]] std::string encode(const Role& role);
[[nodiscard]] std::string encode(const ManagedPolicy& policy);
[[nodiscard]] std::string encode(const Session& session);

[[nodiscard]] Status decode(std::string_view text, Account& into);
[[nodiscard]] Status decode(std::string_view text, User& into);
[[nodiscard]] Status decode(std::string_view text, UserGroup& into);
[[nodiscard]] Status decode(std::string_view text, Role& into);
[[nodiscard]] Status decode(std::string_view text, ManagedPolicy& into);
[[nodiscard]] Status decode(std::string_view text, Session& into);

// A document whose text has been checked; kInvalidArgument/kMalformedPolicy otherwise.
[[nodiscard]] Result<Document> read_document(std::string_view text, access::PolicyKind kind);

}  // namespace strata::iam
