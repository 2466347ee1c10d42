// Cursor: ordered iteration over a table of the index.
#include <rocksdb/perf_context.h>
#include <rocksdb/perf_level.h>

#include "objstore/store/local/drive/index_impl.h"
#include "objstore/store/local/drive/rocksdb_env.h"
#include "objstore/store/local/drive/rocksdb_iterator.h"

namespace strata::drive {

namespace {

// Adds up the deleted keys that RocksDB skips on this thread during this object's lifetime.
class DeletedCount {
 public:
  explicit DeletedCount(uint64_t& total) : total_(total), before_(now()) {
    rocksdb::SetPerfLevel(rocksdb::PerfLevel::kEnableCount);
  }
  ~DeletedCount() { total_ += now() - before_; }
  DeletedCount(const DeletedCount&) = delete;
  DeletedCount& operator=(const DeletedCount&) = delete;

 private:
  static uint64_t now() {
    // Cached, because get_perf_context() is too slow to call at every cursor step.
    thread_local const rocksdb::PerfContext& context = *rocksdb::get_perf_context();
    return context.internal_delete_skipped_count;
  }
  uint64_t& total_;
  const uint64_t before_;
};

}  // namespace

struct Cursor::Impl {
  explicit Impl(std::shared_ptr<Index::Impl> index) : owner(std::move(index)), use(*owner) {}

  // Points `current` at the lower key.
  void choose() {
    current = records.get();
    if (hides_empty_key && records->Valid() && records->key().empty()) records->Next();
    if (!locations) return;
    if (locations->Valid() && locations->key().empty())
      locations->Next();  // the point to replay from
    if (!records->status().ok()) return;
    if (!locations->status().ok() || !records->Valid() ||
        (locations->Valid() && locations->key().compare(records->key()) <= 0)) {
      current = locations.get();
    }
  }

  [[nodiscard]] bool valid() const {
    // The overlay of RocksDB before 8.8 does not keep to the iterators' bound.
    return current != nullptr && current->Valid() && !ended_early &&
           (end.empty() || current->key().compare(end_at) < 0);
  }

  // At the end of a full scan, a fresh seek must find nothing after the last key.
  void prove_end() {
    if (!is_full_walk) return;
    if (valid()) {
      rest_from.assign(current->key().ToStringView()).push_back('\0');
      return;
    }
    if (!current->status().ok()) return;
    records->Seek(rest_from);
    if (locations) locations->Seek(rest_from);
    choose();
    ended_early = valid();
  }

  Result<std::string_view> value_at_location() {
    if (!medium) return looked_up();
    TRY_ASSIGN(const ValueLocation location, decode_location(locations->value().ToStringView()));
    const auto bytes = medium->read(location.at, location.bytes);
    if (!bytes.ok() && bytes.error().code != Code::kNotFound) return bytes.error();
    if (bytes.ok() && bytes->size() == location.bytes) return as_text(*bytes);
    return looked_up();  // finds a value that has moved since, or reports the error
  }
  Result<std::string_view> looked_up() {
    TRY_ASSIGN(Index::Found found, owner->get_value(locations->key().ToStringView(), Tier::kDisk));
    if (found.state != Index::Found::State::kFound) {
      return Error(Code::kNotFound, "the small blob has been removed");
    }
    value = std::move(found.value);
    return std::string_view(value);
  }

  std::shared_ptr<Index::Impl> owner;
  Index::Use use;
  std::string end;        // or empty
  rocksdb::Slice end_at;  // the iterators' pointer to it
  uint64_t deleted_passed = 0;
  bool hides_empty_key = false;  // the point to replay from
  bool is_full_walk = false;
  std::string rest_from;  // of a full walk: the lowest key that it has not passed
  bool ended_early = false;
  std::unique_ptr<rocksdb::Iterator> records;  // null when the index has been closed
  rocksdb::Iterator* current = nullptr;
  // Of kData only.
  std::unique_ptr<rocksdb::Iterator> locations;
  std::optional<MediumReader> medium;
  std::string value;
};

Cursor::Cursor(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
Cursor::~Cursor() = default;
Cursor::Cursor(Cursor&&) noexcept = default;

void Cursor::seek(std::string_view from) {
  if (!impl_->records) return;
  const DeletedCount count(impl_->deleted_passed);
  impl_->ended_early = false;
  if (impl_->is_full_walk) impl_->rest_from = std::string(from);
  impl_->records->Seek(from);
  if (impl_->locations) impl_->locations->Seek(from);
  impl_->choose();
  impl_->prove_end();
}

void Cursor::seek_last() {
  CHECK(!impl_->locations, "kData is walked from the front");
  if (!impl_->records) return;
  impl_->records->SeekToLast();
  impl_->choose();
}

void Cursor::next() {
  const DeletedCount count(impl_->deleted_passed);
  // A value that was moved while the cursor was made is in both.
  rocksdb::Iterator& records = *impl_->records;
  if (impl_->current != &records && records.Valid() && records.key() == impl_->current->key()) {
    records.Next();
  }
  impl_->current->Next();
  impl_->choose();
  impl_->prove_end();
}

uint64_t Cursor::deleted_passed() const noexcept {
  return impl_->deleted_passed;
}

bool Cursor::valid() const {
  return impl_->valid();
}

std::string_view Cursor::key() const {
  return impl_->current->key().ToStringView();
}

Result<std::string_view> Cursor::read_value() const {
  if (impl_->current == impl_->locations.get()) return impl_->value_at_location();
  return impl_->current->value().ToStringView();
}

std::string_view Cursor::value() const {
  if (!impl_->locations) return impl_->current->value().ToStringView();
  const Result<std::string_view> value = read_value();
  return value.ok() ? *value : std::string_view();
}

Status Cursor::status() const {
  TRY(impl_->use.status());
  if (impl_->ended_early) {
    return Error(Code::kCorrupt, kReasonIndexDamaged,
                 "reading the index: a walk ended in front of keys that a search finds");
  }
  const rocksdb::Status status = impl_->current->status();
  if (status.ok()) return {};
  return to_error(status, "reading the index");
}

std::unique_ptr<rocksdb::Iterator> Index::Impl::iterator(
    Table which, const rocksdb::ReadOptions& options) const {
  rocksdb::ColumnFamilyHandle* const family = table(which);
  if (family == nullptr) return std::unique_ptr<rocksdb::Iterator>(rocksdb::NewEmptyIterator());
  auto made = new_iterator(*database, *family, options, has_range_removals(which));
  if (overlay) made.reset(overlay->NewIteratorWithBase(family, made.release()));
  return made;
}

Cursor Index::cursor(Table table, Keep keep, std::string_view end) const {
  rocksdb::ReadOptions options;
  options.fill_cache = keep == Keep::kCache;
  auto impl = std::make_unique<Cursor::Impl>(impl_);
  if (!impl->use.status().ok()) return Cursor(std::move(impl));
  if (!end.empty()) {
    impl->end = end;
    impl->end_at = impl->end;
    options.iterate_upper_bound = &impl->end_at;
  }
  impl->hides_empty_key = table == Table::kMeta;
  impl->is_full_walk = keep == Keep::kNoCache;
  // In this order, because values move from the first to the second.
  impl->records = impl_->iterator(table, options);
  if (table == Table::kData) {
    impl->locations = impl_->iterator(Table::kLocations, options);
    if (keep == Keep::kNoCache) impl->medium.emplace(impl_->segments);
  }
  impl->current = impl->records.get();
  return Cursor(std::move(impl));
}

}  // namespace strata::drive
