// Loads, creates and rotates master keys; also implements KeyFile.
#include "objstore/object/encryption/key_ring.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <thread>

#include "common/base/codec/text.h"
#include "common/base/digest/checksum.h"
#include "common/base/log.h"
#include "common/base/user_input.h"

namespace strata::encryption {
namespace {

constexpr size_t kGenerationRawBytes = 8;
// Retries after a conflict with another process that changes the keys.
constexpr int kAttemptsMax = 1000;
constexpr std::chrono::milliseconds kConflictPause{5};

Error no_such_key(std::string_view name) {
  return Error(Code::kNotFound, kNoSuchKeyReason,
               fmt::format("the key file has no key '{}'", name));
}

// A missing or inaccessible folder is a server error; clients must not see it as "not found".
Error storage_error(Error error, std::string_view context) {
  if (error.code == Code::kNotFound || error.code == Code::kPermissionDenied)
    error.code = Code::kIo;
  return error.with_context(context);
}

}  // namespace

Result<ByteVector> KeyFile::read() {
  Result<ByteVector> text = io::read_file(files_, path_, kKeyFileBytesMax);
  seen_ = text.ok() ? digest::sha256(*text) : std::string();
  if (!text.ok()) return text;
  // It may have been copied by hand. Its checksum tells whether it is whole.
  std::string decoded = decode_text_file(as_text(*text));
  const Bytes lines = as_bytes(trim_lines(decoded));
  ByteVector out(lines.size() + 1, std::byte{'\n'});
  std::ranges::copy(lines, out.begin());
  crypto::wipe(*text);
  crypto::wipe(std::as_writable_bytes(std::span(decoded)));
  return out;
}

Status KeyFile::write(Bytes text) {
  TRY_ASSIGN(const std::unique_ptr<io::FileLock> lock, files_.lock(path_ + ".lock"));
  const std::string expected = seen_;
  Result<ByteVector> now = read();
  if (!now.ok() && now.error().code != Code::kNotFound) return now.error();
  if (now.ok()) crypto::wipe(*now);
  if (seen_ != expected) return Error(Code::kConflict, "another server has written the keys");
  return io::write_file_atomic(files_, path_, text);
}

Result<std::unique_ptr<KeyRing>> KeyRing::open(io::FileSystem& files, std::string path,
                                               const io::Clock& clock, RandomSource& random) {
  TRY_ASSIGN(auto ring, load(std::make_unique<KeyFile>(files, std::move(path)), clock, random));
  TRY(ring->make_default_keys());
  return ring;
}

Result<std::unique_ptr<KeyRing>> KeyRing::load(std::unique_ptr<KeyStorage> storage,
                                               const io::Clock& clock, RandomSource& random) {
  auto ring = std::unique_ptr<KeyRing>(new KeyRing(std::move(storage), clock, random));
  TRY(ring->reload());
  return ring;
}

Status KeyRing::reload() {
  const MutexLock changing(changing_);
  return read();
}

Status KeyRing::read() {
  const uint64_t announced = changes_announced_;
  Result<ByteVector> text = storage_->read();
  if (!text.ok() && text.error().code != Code::kNotFound) {
    return storage_error(text.error(), "cannot read the key file");
  }
  Result<std::vector<MasterKey>> keys = std::vector<MasterKey>();
  if (text.ok()) {
    keys = parse_keys(as_text(*text));
    crypto::wipe(*text);
  }
  if (!keys.ok()) return keys.error().with_context(storage_name_);
  merge(std::move(*keys));
  changes_read_ = announced;
  return {};
}

void KeyRing::merge(std::vector<MasterKey> stored) {
  std::set<std::pair<std::string_view, std::string_view>> names;
  for (const MasterKey& key : stored) names.emplace(key.name, key.generation);
  const MutexLock lock(mutex_);
  std::erase_if(keys_,
                [&](const MasterKey& key) { return names.contains({key.name, key.generation}); });
  if (!keys_.empty()) {
    log::error(
        "keys.only_in_memory",
        {{"place", storage_name_},
         {"keys", keys_.size()},
         {"advice",
          "keys were removed from the key file; `strata key rotate sse-s3` writes them back"}});
  }
  keys_.insert(keys_.end(), stored.begin(), stored.end());
}

Status KeyRing::add_if_absent(std::string_view name) {
  if (has(name)) return {};
  Status made = add(name, true);
  // Another process may have made it at the same time.
  if (!made.ok() && made.error().code == Code::kAlreadyExists) return {};
  return made;
}

Status KeyRing::make_default_keys() {
  const MutexLock changing(changing_);
  TRY(add_if_absent(kS3KeyName));
  return add_if_absent(kDefaultKmsKeyName);
}

Status KeyRing::check_not_lost() const {
  const MutexLock lock(mutex_);
  if (!keys_.empty()) return {};
  return Error(
      Code::kIo, kNoSuchKeyReason,
      fmt::format(
          "the master keys are missing ({}): put the key file back, or name it with "
          "--kms-key-file. If it is lost for good, `strata key create sse-s3` begins a new one",
          storage_name_));
}

Result<MasterKey> KeyRing::key_to_wrap(std::string_view name, bool make) {
  const MutexLock changing(changing_);
  TRY(read());
  TRY(check_not_lost());
  if (make) {
    TRY(check_key_name(name));
    TRY(add_if_absent(name));
  }
  if (has(name)) return newest(name);
  return Error(Code::kInvalidArgument, kKeyNotFound, fmt::format("Key '{}' does not exist", name));
}

Result<MasterKey> KeyRing::key_to_open(std::string_view name, std::string_view generation) {
  if (Result<MasterKey> known = find(name, generation); known.ok()) return known;
  TRY(reload());
  if (Result<MasterKey> stored = find(name, generation); stored.ok()) return stored;
  return Error(Code::kIo, kNoSuchKeyReason,
               fmt::format("the key file has no key '{}' of the generation {}, with which it is "
                           "encrypted: put back the copy of the key file that has it",
                           name, generation));
}

Result<MasterKey> KeyRing::newest(std::string_view name) const {
  const MutexLock lock(mutex_);
  const auto at = std::find_if(keys_.rbegin(), keys_.rend(),
                               [name](const MasterKey& key) { return key.name == name; });
  if (at == keys_.rend()) return no_such_key(name);
  return *at;
}

Result<MasterKey> KeyRing::oldest(std::string_view name) const {
  const MutexLock lock(mutex_);
  const auto at = std::ranges::find(keys_, name, &MasterKey::name);
  if (at == keys_.end()) return no_such_key(name);
  return *at;
}

Result<MasterKey> KeyRing::find(std::string_view name, std::string_view generation) const {
  const MutexLock lock(mutex_);
  for (const MasterKey& key : keys_) {
    if (key.name == name && key.generation == generation) return key;
  }
  return no_such_key(name);
}

bool KeyRing::has(std::string_view name) const {
  return newest(name).ok();
}

Status KeyRing::create(std::string_view name) {
  TRY(check_key_name(name));
  {
    const MutexLock changing(changing_);
    TRY(add(name, true));
  }
  return make_default_keys();
}

Status KeyRing::rotate(std::string_view name) {
  const MutexLock changing(changing_);
  return add(name, false);
}

Status KeyRing::remove_later_keys() {
  const MutexLock changing(changing_);
  TRY(read());
  std::vector<MasterKey> kept;
  {
    const MutexLock lock(mutex_);
    for (const std::string_view name : {kS3KeyName, kDefaultKmsKeyName}) {
      const auto first = std::ranges::find(keys_, name, &MasterKey::name);
      if (first != keys_.end()) kept.push_back(*first);
    }
    if (kept.size() == keys_.size()) return {};
  }
  std::string text = render_keys(kept);
  const Status written = storage_->write(as_bytes(text));
  crypto::wipe(std::as_writable_bytes(std::span(text)));
  if (!written.ok()) return storage_error(written.error(), "cannot write the key file");
  const MutexLock lock(mutex_);
  keys_ = std::move(kept);
  return {};
}

Status KeyRing::add(std::string_view name, bool only_new) {
  for (int attempt = 0; attempt < kAttemptsMax; ++attempt) {
    Status added = try_add(name, only_new);
    if (added.ok() || added.error().code != Code::kConflict) return added;
    std::this_thread::sleep_for(kConflictPause);
  }
  return Error(Code::kBusy, "other servers keep changing the keys; try again");
}

Status KeyRing::try_add(std::string_view name, bool only_new) {
  TRY(read());
  std::vector<MasterKey> keys;
  {
    const MutexLock lock(mutex_);
    keys = keys_;
  }
  const bool there = has(name);
  if (there && only_new) {
    return Error(Code::kAlreadyExists, fmt::format("there is a key '{}' already", name));
  }
  if (!there && !only_new) return no_such_key(name);
  if (keys.size() >= kKeysMax) {
    return Error(Code::kTooLarge, fmt::format("the key file holds {} keys and no more", kKeysMax));
  }
  MasterKey key;
  key.name = name;
  key.generation = codec::to_hex(random_.bytes(kGenerationRawBytes));
  key.created = clock_.wall_now();
  random_.fill(key.secret.mutable_bytes());
  keys.push_back(std::move(key));
  std::string text = render_keys(keys);
  const Status written = storage_->write(as_bytes(text));
  crypto::wipe(std::as_writable_bytes(std::span(text)));
  if (!written.ok()) return storage_error(written.error(), "cannot write the key file");
  merge(std::move(keys));
  return {};
}

std::string KeyRing::text() const {
  const MutexLock lock(mutex_);
  return render_keys(keys_);
}

std::vector<KeyInfo> KeyRing::list() const {
  const MutexLock lock(mutex_);
  std::map<std::string, KeyInfo> by_name;
  for (const MasterKey& key : keys_) {
    KeyInfo& info = by_name[key.name];
    info = {key.name, key.generation, key.created, info.generations + 1};
  }
  std::vector<KeyInfo> all;
  all.reserve(by_name.size());
  for (auto& [name, info] : by_name) all.push_back(std::move(info));
  return all;
}

}  // namespace strata::encryption
