// Stores the master keys in a row or file, and broadcasts key changes to peers.
#include "objstore/object/store_keys.h"

#include "common/base/crypto/secret.h"
#include "common/base/log.h"
#include "objstore/object/object_store.h"
#include "objstore/store/row_records.h"

namespace strata::object {
namespace {

constexpr std::string_view kKeysTopic = "keys";
constexpr const char* kKeysRow = "k";

class KeysInRow final : public encryption::KeyStorage {
 public:
  KeysInRow(store::Store& store, async::LoopThreads& loops)
      : rows_(store::make_row_records(store, {.key_prefix = "", .placement = "strata:keys"})),
        loops_(loops) {}
  [[nodiscard]] Result<ByteVector> read() override {
    TRY_ASSIGN(before_, loops_.run(rows_->get(kKeysRow)));
    if (!before_) return Error(Code::kNotFound, "there are no keys yet");
    const Bytes text = as_bytes(*before_);
    return ByteVector(text.begin(), text.end());
  }
  [[nodiscard]] Status write(Bytes text) override {
    Status done = loops_.run(rows_->swap(kKeysRow, before_, to_string(text)));
    if (!records::was_raced(done)) return done;
    return Error(Code::kConflict, "another server has written the keys");
  }
  [[nodiscard]] std::string name() const override { return "the keys in the store"; }

 private:
  const std::unique_ptr<records::RecordStore> rows_;
  async::LoopThreads& loops_;
  records::Value before_;
};

// Tells the other servers, if there are any, of each write, so that they stop encrypting with an
// older generation.
class AnnouncedKeys final : public encryption::KeyStorage {
 public:
  AnnouncedKeys(std::unique_ptr<KeyStorage> storage, store::Coordinator& others,
                async::LoopThreads& loops, const std::atomic<bool>& refuses)
      : storage_(std::move(storage)), others_(others), loops_(loops), refuses_(refuses) {}
  [[nodiscard]] Result<ByteVector> read() override { return storage_->read(); }
  [[nodiscard]] Status write(Bytes text) override {
    if (refuses_) {
      return Error(Code::kBusy, "the data is being moved to another place: try again there");
    }
    TRY(storage_->write(text));
    return loops_.run(others_.call(std::string(kKeysTopic), std::string()));
  }
  [[nodiscard]] std::string name() const override { return storage_->name(); }

 private:
  const std::unique_ptr<KeyStorage> storage_;
  store::Coordinator& others_;
  async::LoopThreads& loops_;
  const std::atomic<bool>& refuses_;
};

async::Task<void> on_keys_changed(encryption::KeyRing& ring) {
  ring.mark_stale();
  co_return;
}

}  // namespace

Result<std::unique_ptr<StoreKeys>> StoreKeys::open(store::Store& store,
                                                   std::unique_ptr<encryption::KeyStorage> file,
                                                   async::LoopThreads& loops,
                                                   const io::Clock& clock, RandomSource& random) {
  std::unique_ptr<encryption::KeyStorage> storage = std::move(file);
  if (!storage) storage = std::make_unique<KeysInRow>(store, loops);
  store::Coordinator& others = store.peers();
  std::unique_ptr<StoreKeys> keys(new StoreKeys(store, loops));
  storage =
      std::make_unique<AnnouncedKeys>(std::move(storage), others, loops, keys->refuses_changes_);
  TRY_ASSIGN(keys->ring_, encryption::KeyRing::load(std::move(storage), clock, random));
  others.subscribe(std::string(kKeysTopic),
                   [&ring = *keys->ring_](const std::string&) { return on_keys_changed(ring); });
  return keys;
}

StoreKeys::~StoreKeys() {
  store_.peers().subscribe(std::string(kKeysTopic), nullptr);
}

Status StoreKeys::copy_to(encryption::KeyStorage& storage) {
  TRY(ring_->reload());
  // KeyStorage requires a read before each write.
  Result<ByteVector> before = storage.read();
  if (before.ok()) crypto::wipe(*before);
  if (!before.ok() && before.error().code != Code::kNotFound) return before.error();
  std::string text = ring_->text();
  Status written = storage.write(as_bytes(text));
  crypto::wipe(std::as_writable_bytes(std::span(text)));
  return written;
}

Status StoreKeys::copy_to(store::Store& store) {
  KeysInRow storage(store, loops_);
  return copy_to(storage);
}

Status StoreKeys::copy_to(io::FileSystem& files, const std::string& path) {
  encryption::KeyFile storage(files, path);
  return copy_to(storage);
}

Status StoreKeys::make_first_keys(ObjectStore& objects) {
  const Result<std::optional<std::string>> record =
      loops_.run(objects.metadata_record(kHasKeysRecord));
  const bool first = record.ok() && !*record;
  // Reload after reading the record: a server that starts concurrently writes the keys first.
  TRY(ring_->reload());
  if (const Status there = ring_->check_not_lost(); !there.ok() && !first) {
    log::error("keys.missing", {{"error", there.error().message}});
    return {};
  }
  TRY(ring_->make_default_keys());
  if (!first) return {};
  // A full disk does not stop the start: the next one tries again.
  const Status recorded =
      loops_.run(objects.replace_metadata_record(kHasKeysRecord, std::nullopt, "yes"));
  if (!recorded.ok() && recorded.error().reason != store::kReasonRaced) {
    log::warning("keys.not_noted", {{"error", recorded.error().to_string()}});
  }
  return {};
}

}  // namespace strata::object
