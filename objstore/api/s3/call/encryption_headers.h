// Request and response headers for server-side encryption.
//
// Source: Amazon S3 user guide, "Protecting data with server-side encryption".
#pragma once

#include <optional>
#include <string_view>

#include "common/base/result.h"
#include "common/net/http/message.h"
#include "objstore/api/s3/call/operations.h"
#include "objstore/object/encryption/vault.h"
#include "objstore/object/records/types.h"

namespace strata::s3 {

// The encryption for a new object: from the headers, else the bucket's default; nullopt for none.
[[nodiscard]] Result<std::optional<encryption::Choice>> write_encryption(const Call& call);

// Selects which SSE-C key to parse: the object's or the copy source's.
// kRead is kObject in a read, where a key of the wrong length counts as a wrong key.
enum class KeyOf { kObject, kRead, kCopySource };
[[nodiscard]] Result<std::optional<encryption::CustomerKey>> customer_key(
    const http::Headers& headers, KeyOf which = KeyOf::kObject);

// For a write: AccessDenied if it has an SSE-C key for the new data, and the bucket blocks those.
[[nodiscard]] Status check_not_blocked(const Call& call);

// For an operation that needs no SSE-C key: one that is sent must be the upload's. Another is
// refused with strict checks, and otherwise reported as ignored.
[[nodiscard]] Status check_key_of_upload(const Call& call, const object::UploadInfo& upload);

// Clients repeat an upload's method, KMS key and context in its later calls, but only its start can
// set them. note_other_encryption() reports those that differ from the upload's.
[[nodiscard]] bool is_repeated_encryption(std::string_view header) noexcept;
void note_other_encryption(const Call& call, const object::UploadInfo& upload);

// InvalidArgument if a read carries encryption headers that are valid only on writes.
[[nodiscard]] Status check_read_encryption(const http::Headers& headers);

// Adds the object's encryption headers. `written`: this is the response to a write, which echoes
// the encryption context.
void add_encryption_headers(http::Headers& headers, const object::Extras& extras, bool written);

// Whether the request carries a customer's key.
[[nodiscard]] bool carries_customer_key(const http::Headers& headers) noexcept;

}  // namespace strata::s3
