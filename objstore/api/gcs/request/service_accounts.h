// Service accounts whose signatures can be checked, because the server has their keys.
//
// Thread rule: immutable once made.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "common/base/crypto/rsa.h"
#include "common/base/result.h"
#include "common/runtime/io/file_system.h"

namespace strata::gcs {

// By address ("client_email").
using ServiceAccounts = std::map<std::string, crypto::RsaKey, std::less<>>;

// Adds the account of a key file as Google gives it out: JSON with client_email and private_key, or
// with public_key in place of that. kInvalidArgument for any other text.
[[nodiscard]] Status add_service_account(std::string_view key_file, ServiceAccounts& accounts);

// The accounts of all files *.json in a folder. kNotFound only if the folder is not there.
[[nodiscard]] Result<ServiceAccounts> read_service_accounts(io::FileSystem& files,
                                                            const std::string& folder);

}  // namespace strata::gcs
