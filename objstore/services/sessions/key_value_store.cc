// Stores a time with each of the console's records, and removes the old ones.
#include "objstore/services/sessions/key_value_store.h"

#include <algorithm>

#include "objstore/object/records/record_io.h"
#include "objstore/store/row_records.h"

namespace strata::sessions {
namespace {

constexpr uint8_t kRecordFormat = 1;
// Limit per trim; the next one removes the rest.
constexpr size_t kTrimmedAtOnce = 32;

records::Value encode_record(Timestamp written, const records::Value& text) {
  if (!text) return std::nullopt;
  object::RecordWriter out;
  out.u8(kRecordFormat);
  out.signed_varint(written.count());
  out.text(*text);
  return std::move(out).take();
}

Result<std::optional<Record>> decode_record(const std::string& name, const records::Value& value) {
  constexpr std::string_view kWhat = "a record of the console";
  if (!value) return std::optional<Record>();
  object::RecordReader in(*value);
  TRY(object::read_record_version(in, kRecordFormat, kWhat));
  Record record{name, Timestamp(in.signed_varint()), {}};
  record.text = in.text(store::kRowValueBytesMax);
  if (!in.ok() || !in.at_end()) return object::record_corrupt(kWhat);
  return std::optional(std::move(record));
}

}  // namespace

KeyValueStore::KeyValueStore(const io::Clock& clock, store::Store* store)
    : clock_(clock),
      shared_(store != nullptr && store->coordinator() != nullptr),
      records_(shared_ ? store::make_row_records(*store,
                                                 {.key_prefix = "w", .placement = "strata:console"})
                       : records::make_memory_records()) {}

Timestamp KeyValueStore::now() const {
  if (shared_) return clock_.wall_now().time_since_epoch();
  return clock_.steady_now().time_since_epoch();
}

async::Task<Result<std::optional<Record>>> KeyValueStore::find(std::string name) {
  CO_TRY_ASSIGN(const records::Value value, co_await records_->get(name));
  co_return decode_record(name, value);
}

async::Task<Result<std::vector<Record>>> KeyValueStore::list(std::string prefix) {
  auto listing = records_->list(std::move(prefix), "", store::kScanRowsMax);
  CO_TRY_ASSIGN(std::vector<records::Record> listed, co_await std::move(listing));
  std::vector<Record> found;
  for (records::Record& one : listed) {
    CO_TRY_ASSIGN(std::optional<Record> record, decode_record(one.name, std::move(one.value)));
    if (record) found.push_back(std::move(*record));
  }
  co_return std::move(found);
}

async::Task<Status> KeyValueStore::swap(const Record& seen, const records::Value& text) {
  return records_->swap(seen.name, encode_record(seen.written, seen.text),
                        encode_record(now(), text));
}

async::Task<Status> KeyValueStore::update(const std::string& name, Edit edit) {
  auto change = [this, name, next = std::move(edit)](records::Value& value) -> Result<bool> {
    TRY_ASSIGN(const std::optional<Record> before, decode_record(name, value));
    value = encode_record(now(), next(before));
    return true;
  };
  return records_->update(name, std::move(change));
}

async::Task<Status> KeyValueStore::set(const std::string& name, const records::Value& text) {
  return update(name, [text](const std::optional<Record>&) { return text; });
}

async::Task<Status> KeyValueStore::trim(std::string prefix, Timestamp age, size_t count) {
  CO_TRY_ASSIGN(std::vector<Record> kept, co_await list(std::move(prefix)));
  std::ranges::sort(kept, std::greater(), &Record::written);
  for (size_t removed = 0; removed < kTrimmedAtOnce && !kept.empty(); ++removed) {
    if (kept.size() <= count && now() - kept.back().written <= age) break;
    // A record that was rewritten meanwhile is kept.
    const Status done = co_await remove(kept.back());
    if (!records::was_raced(done)) CO_TRY(done);
    kept.pop_back();
  }
  co_return Status();
}

}  // namespace strata::sessions
