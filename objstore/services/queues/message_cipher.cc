// The encrypted form of a body row: docs/internals/queue-format.md has the grammar.
#include "objstore/services/queues/message_cipher.h"

#include <span>

#include "common/base/crypto/aes_gcm.h"
#include "common/base/field_reader.h"

namespace strata::queues {
namespace {

constexpr char kSealedMark = 'E';  // a row in the clear begins with '{'
// Authenticated in place of a bucket's name. No bucket has it.
constexpr std::string_view kSealedFor = "strata:queue";

Error undecryptable(const std::string& why) {
  return {Code::kIo, kUndecryptable, "a message cannot be decrypted: " + why};
}

}  // namespace

async::Task<Result<std::string>> seal_message(const encryption::Vault& vault,
                                              const encryption::Choice& key,
                                              std::string_view queue_id, const Message& message) {
  CO_TRY_ASSIGN(const auto protection, co_await vault.protect(key, kSealedFor, queue_id));
  const std::string plain = encode(message);
  std::string row(1, kSealedMark);
  row.append(sortable(protection.envelope.size())).append(protection.envelope);
  const size_t start = row.size();
  row.resize(start + plain.size() + crypto::kTagBytes);
  // The data key is used once, so a fixed nonce is safe.
  crypto::AesGcm cipher(protection.data_key);
  cipher.seal({}, {}, as_bytes(plain), std::as_writable_bytes(std::span(row)).subspan(start));
  co_return std::move(row);
}

async::Task<Result<Message>> open_message(const encryption::Vault* vault, std::string_view queue_id,
                                          std::string_view row) {
  if (!row.starts_with(kSealedMark)) co_return decode_message(row);
  if (vault == nullptr) co_return undecryptable("there are no master keys");
  FieldReader in(row.substr(1));
  const std::string_view envelope = in.bytes(in.big<uint64_t>());
  const std::string_view sealed = in.rest();
  if (!in.ok() || sealed.size() < crypto::kTagBytes) co_return undecryptable("it is cut off");
  const encryption::Vault& keys = *vault;
  const auto unlocked =
      co_await keys.unlock(envelope, encryption::kNoCustomerKey, kSealedFor, queue_id);
  if (!unlocked.ok()) co_return undecryptable(unlocked.error().message);
  const std::optional<crypto::Secret>& key = *unlocked;
  if (!key) co_return undecryptable("it has no data key");
  std::string plain(sealed.size() - crypto::kTagBytes, '\0');
  crypto::AesGcm cipher(*key);
  if (!cipher.open({}, {}, as_bytes(sealed), std::as_writable_bytes(std::span(plain)))) {
    co_return undecryptable("it is damaged");
  }
  co_return decode_message(plain);
}

std::string_view envelope_of_message(std::string_view row) {
  if (!row.starts_with(kSealedMark)) return {};
  FieldReader in(row.substr(1));
  return in.bytes(in.big<uint64_t>());
}

}  // namespace strata::queues
