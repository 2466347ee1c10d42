// The in-memory and row-backed implementations of KeyValueStore.
#include "objstore/services/sessions/key_value_store.h"

#include <algorithm>
#include <functional>
#include <map>

#include "common/base/mutex.h"
#include "objstore/object/records/record_io.h"

namespace strata::sessions {
namespace {

constexpr char kRecordRowKind = 'w';
constexpr const char* kRecordPlacement = "strata:console";
constexpr uint8_t kRecordFormat = 1;
// Limit per trim; the next one removes the rest.
constexpr size_t kTrimmedAtOnce = 32;

class MemoryKeyValueStore final : public KeyValueStore {
 public:
  explicit MemoryKeyValueStore(const io::Clock& clock) : clock_(clock) {}

  [[nodiscard]] bool is_shared() const noexcept override { return false; }
  [[nodiscard]] Timestamp now() const override { return clock_.steady_now().time_since_epoch(); }

  async::Task<Result<std::optional<Record>>> find(std::string name) override {
    const MutexLock lock(mutex_);
    const auto found = records_.find(name);
    co_return found == records_.end() ? std::optional<Record>() : std::optional(found->second);
  }

  async::Task<Result<std::vector<Record>>> list(std::string prefix) override {
    std::vector<Record> found;
    const MutexLock lock(mutex_);
    for (auto at = records_.lower_bound(prefix); at != records_.end(); ++at) {
      if (!at->first.starts_with(prefix) || found.size() == store::kScanRowsMax) break;
      found.push_back(at->second);
    }
    co_return std::move(found);
  }

  async::Task<Result<bool>> swap(std::string name, std::optional<Record> seen,
                                 std::optional<std::string> text) override {
    const MutexLock lock(mutex_);
    const auto found = records_.find(name);
    const bool is_there = found != records_.end();
    if (is_there != seen.has_value()) co_return false;
    if (is_there && found->second.version != seen->version) co_return false;
    if (text) {
      records_[name] = Record{name, now(), std::move(*text), store::Sequence(++last_version_)};
    } else {
      records_.erase(name);
    }
    co_return true;
  }

 private:
  const io::Clock& clock_;
  Mutex mutex_;
  std::map<std::string, Record> records_ GUARDED_BY(mutex_);
  uint64_t last_version_ GUARDED_BY(mutex_) = 0;
};

std::string encode_record_value(Timestamp written, std::string_view text) {
  object::RecordWriter out;
  out.u8(kRecordFormat);
  out.signed_varint(written.count());
  out.text(text);
  return std::move(out).take();
}

Result<Record> record_in(const store::Row& row) {
  constexpr std::string_view kWhat = "a record of the console";
  object::RecordReader in(row.value);
  TRY(object::read_record_version(in, kRecordFormat, kWhat));
  Record record;
  record.name = row.key.substr(1);
  record.written = Timestamp(in.signed_varint());
  record.text = in.text(store::kRowValueBytesMax);
  record.version = row.sequence;
  if (!in.ok() || !in.at_end()) return object::record_corrupt(kWhat);
  return record;
}

class SharedKeyValueStore final : public KeyValueStore {
 public:
  SharedKeyValueStore(store::Store& store, const io::Clock& clock) : store_(store), clock_(clock) {}

  [[nodiscard]] bool is_shared() const noexcept override { return true; }
  [[nodiscard]] Timestamp now() const override { return clock_.wall_now().time_since_epoch(); }

  async::Task<Result<std::optional<Record>>> find(std::string name) override {
    std::string placement = kRecordPlacement;
    std::string key = kRecordRowKind + name;
    CO_TRY_ASSIGN(const auto row, co_await store_.get(std::move(placement), std::move(key)));
    if (!row) co_return std::optional<Record>();
    CO_TRY_ASSIGN(Record record, record_in(*row));
    co_return std::optional(std::move(record));
  }

  async::Task<Result<std::vector<Record>>> list(std::string prefix) override {
    const std::string head = kRecordRowKind + prefix;
    store::ScanRequest scan{head, head + '\xff', store::kScanRowsMax, kRecordPlacement};
    CO_TRY_ASSIGN(const std::vector<store::Row> rows, co_await store_.scan(std::move(scan)));
    std::vector<Record> found;
    for (const store::Row& row : rows) {
      CO_TRY_ASSIGN(Record record, record_in(row));
      found.push_back(std::move(record));
    }
    co_return std::move(found);
  }

  async::Task<Result<bool>> swap(std::string name, std::optional<Record> seen,
                                 std::optional<std::string> text) override {
    const std::string key = kRecordRowKind + name;
    store::Mutation mutation;
    mutation.placement = kRecordPlacement;
    std::optional<store::Row> row;
    if (seen) row = store::Row{key, encode_record_value(seen->written, seen->text), seen->version};
    mutation.seen.push_back({key, std::move(row)});
    if (text) {
      mutation.puts.push_back({key, encode_record_value(now(), *text)});
    } else {
      mutation.deletes.push_back(key);
    }
    const Result<store::Sequence> done = co_await store_.commit(std::move(mutation));
    if (done.ok() || done.error().reason == store::kReasonRaced) co_return done.ok();
    co_return done.error();
  }

 private:
  store::Store& store_;
  const io::Clock& clock_;
};

}  // namespace

async::Task<Status> KeyValueStore::set(std::string name, std::optional<std::string> text) {
  for (int attempt = 0; attempt < kSwapsMax; ++attempt) {
    CO_TRY_ASSIGN(std::optional<Record> seen, co_await find(name));
    if (!seen && !text) co_return Status();
    CO_TRY_ASSIGN(const bool done, co_await swap(name, std::move(seen), text));
    if (done) co_return Status();
  }
  co_return too_many_swaps();
}

async::Task<Status> KeyValueStore::trim(std::string prefix, Timestamp age, size_t count) {
  CO_TRY_ASSIGN(std::vector<Record> records, co_await list(std::move(prefix)));
  std::ranges::sort(records, std::greater(), &Record::written);
  const std::optional<std::string> nothing;
  for (size_t removed = 0; removed < kTrimmedAtOnce && !records.empty(); ++removed) {
    const std::optional<Record> oldest = records.back();
    if (records.size() <= count && now() - oldest->written <= age) break;
    // A record that was rewritten meanwhile is kept.
    CO_TRY(co_await swap(oldest->name, oldest, nothing));
    records.pop_back();
  }
  co_return Status();
}

std::unique_ptr<KeyValueStore> make_memory_key_value_store(const io::Clock& clock) {
  return std::make_unique<MemoryKeyValueStore>(clock);
}

std::unique_ptr<KeyValueStore> make_key_value_store(store::Store& store, const io::Clock& clock) {
  if (store.coordinator() == nullptr) return make_memory_key_value_store(clock);
  return std::make_unique<SharedKeyValueStore>(store, clock);
}

Error too_many_swaps() {
  return {Code::kBusy, "other requests keep changing the same record of the console; try again"};
}

}  // namespace strata::sessions
