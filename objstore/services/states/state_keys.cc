// Finds the master keys that a state's rows need, and puts the state's keys into the key file.
#include "objstore/services/states/state_keys.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "objstore/object/encryption/envelope.h"
#include "objstore/object/records/record_format.h"
#include "objstore/services/queues/message_cipher.h"
#include "objstore/services/queues/rows.h"

namespace strata::states {
namespace {

using KeyGenerations = std::set<std::pair<std::string, std::string>>;

KeyGenerations generations_of(const std::vector<encryption::MasterKey>& keys) {
  KeyGenerations generations;
  for (const encryption::MasterKey& key : keys) generations.emplace(key.name, key.generation);
  return generations;
}

// Empty if the row has none.
Result<std::string> envelope_in(const SavedRow& row) {
  if (row.key.starts_with(queues::rows_of_kind(queues::RowKind::kBody))) {
    return std::string(queues::envelope_of_message(row.value));
  }
  const std::optional<object::rows::RowName> name = object::rows::parse(row.key);
  if (name && name->holds_object()) {
    TRY_ASSIGN(const auto record, object::decode_object(row.value, object::ObjectDepth::kSummary));
    return record.extras.encryption;
  }
  if (name && name->kind == object::rows::RowName::Kind::kUpload) {
    TRY_ASSIGN(const auto upload, object::decode_upload(row.value));
    return upload.extras.encryption;
  }
  return std::string();
}

}  // namespace

Result<std::vector<encryption::MasterKey>> StateKeys::after_restore(
    const Manifest& manifest) const {
  if (file_.empty()) return encryption::parse_keys(ring_.text());
  std::vector<encryption::MasterKey> keys;
  for (const std::string_view name : {encryption::kS3KeyName, encryption::kDefaultKmsKeyName}) {
    if (auto first = ring_.oldest(name); first.ok()) keys.push_back(std::move(*first));
  }
  if (manifest.keys.empty()) return keys;
  KeyGenerations known = generations_of(keys);
  TRY_ASSIGN(const auto saved, encryption::parse_keys(manifest.keys));
  for (const encryption::MasterKey& key : saved) {
    if (known.emplace(key.name, key.generation).second) keys.push_back(key);
  }
  if (keys.size() > encryption::kKeysMax) {
    return Error(Code::kTooLarge, "the key file cannot hold all master keys of the state");
  }
  return keys;
}

Status StateKeys::check(const Manifest& manifest) {
  TRY(ring_.reload());
  TRY_ASSIGN(const auto keys, after_restore(manifest));
  const KeyGenerations known = generations_of(keys);
  for (const SavedRow& row : manifest.rows) {
    TRY_ASSIGN(const std::string encoded, envelope_in(row));
    if (encoded.empty()) continue;
    const Result<encryption::Envelope> envelope = encryption::decode_envelope(encoded);
    if (!envelope.ok()) return damaged_state(envelope.error().message);
    if (envelope->key_name.empty() || known.contains({envelope->key_name, envelope->generation})) {
      continue;
    }
    return Error(Code::kConflict,
                 fmt::format("the state needs the master key '{}' of the server that saved it: {}",
                             envelope->key_name,
                             manifest.keys.empty() ? "start with the same --kms-key-file"
                                                   : "start without --kms-key-file"));
  }
  return {};
}

Status StateKeys::restore(const Manifest& manifest) {
  if (file_.empty()) return {};
  TRY_ASSIGN(const auto keys, after_restore(manifest));
  const std::string text = encryption::render_keys(keys);
  if (text == ring_.text()) return {};
  // A reload only adds keys to the ring.
  TRY(ring_.remove_later_keys());
  encryption::KeyFile file(files_, file_);
  (void)file.read();  // a write requires it, and reports the same errors
  TRY(file.write(as_bytes(text)));
  return ring_.reload();
}

}  // namespace strata::states
