// Encrypts and decrypts the body rows of messages, each with a data key of its own.
//
// Thread rule: any loop. References and views outlive the task.
#pragma once

#include <string>
#include <string_view>

#include "objstore/object/encryption/vault.h"
#include "objstore/services/queues/message.h"

namespace strata::queues {

// The most that encryption adds to a row, if the choice has no key text and no context.
inline constexpr size_t kMessageSealBytesMax = 400;
// With kIo: the master key is missing, or the row is not authentic.
inline constexpr std::string_view kUndecryptable = "undecryptable_message";

// Fails as Vault::protect does.
[[nodiscard]] async::Task<Result<std::string>> seal_message(const encryption::Vault& vault,
                                                            const encryption::Choice& key,
                                                            std::string_view queue_id,
                                                            const Message& message);
// Decodes a row, encrypted or not. vault: null if there are no keys.
[[nodiscard]] async::Task<Result<Message>> open_message(const encryption::Vault* vault,
                                                        std::string_view queue_id,
                                                        std::string_view row);
// The envelope in a row; empty if the row is in the clear.
[[nodiscard]] std::string_view envelope_of_message(std::string_view row);

}  // namespace strata::queues
