// Index: the write path, which appends a batch to a segment and applies it to RocksDB.
#include <utility>

#include "objstore/store/local/drive/index_impl.h"
#include "objstore/store/local/drive/rocksdb_env.h"

namespace strata::drive {

namespace {

// The memory of a batch that is written again and again is kept up to this size.
constexpr size_t kBatchBytesKept = kMiB;

uint8_t number_of(Table table) {
  return static_cast<uint8_t>(table);
}

rocksdb::WriteOptions without_log(bool may_block) {
  rocksdb::WriteOptions options;
  options.disableWAL = true;
  options.no_slowdown = !may_block;
  return options;
}

// A WriteBatch refuses a write only when it outgrows 4 GiB or a limit that is not set here.
void must_fit(const rocksdb::Status& added) {
  CHECK(added.ok(), "a batch stays within its bounds");
}

Error unknown_operation(SegmentPoint near) {
  return Error(Code::kCorrupt, kReasonIndexDamaged,
               "the segment " + segment_name(near.segment) + " has an unknown operation");
}

}  // namespace

Batch::Batch() : impl_(std::make_unique<Impl>()) {}
Batch::~Batch() = default;
Batch::Batch(Batch&&) noexcept = default;
Batch& Batch::operator=(Batch&&) noexcept = default;

void Batch::put(Table table, std::string_view key, std::string_view first,
                std::string_view second) {
  if (table == Table::kData) {
    lend_value(key, as_bytes(impl_->copies.emplace_back(first).append(second)), {}, false);
    return;
  }
  append_operation(
      impl_->operations,
      {.kind = Operation::Kind::kPut, .table = number_of(table), .key = key, .value = first},
      second);
}

void Batch::lend_value(std::string_view key, Bytes first, Bytes second, bool prefetch) {
  const uint64_t bytes = first.size() + second.size();
  CHECK(!key.empty() && bytes <= kValueBytesMax, "a value has a key, and is small");
  append_operation(impl_->operations, {.kind = Operation::Kind::kValue,
                                       .table = number_of(Table::kData),
                                       .key = key,
                                       .value_bytes = static_cast<uint32_t>(bytes)});
  impl_->values.insert(impl_->values.end(), {as_text(first), as_text(second)});
  impl_->value_bytes += bytes;
  impl_->prefetch = impl_->prefetch || prefetch;
}

void Batch::remove(Table table, std::string_view key) {
  append_operation(impl_->operations,
                   {.kind = Operation::Kind::kRemove, .table = number_of(table), .key = key});
}

void Batch::remove_range(Table table, std::string_view from, std::string_view to) {
  CHECK(has_range_removals(table), "walks over other tables do not see them");
  append_operation(
      impl_->operations,
      {.kind = Operation::Kind::kRemoveRange, .table = number_of(table), .key = from, .value = to});
}

void Batch::clear() {
  impl_->operations.clear();
  if (impl_->operations.capacity() > kBatchBytesKept) impl_->operations.shrink_to_fit();
  impl_->values.clear();
  impl_->copies.clear();
  impl_->value_bytes = 0;
  impl_->prefetch = false;
  impl_->appended_at.reset();
}

size_t Batch::bytes() const {
  return impl_->operations.size() + impl_->value_bytes;
}

bool Batch::empty() const {
  return impl_->operations.empty();
}

Batch Index::batch() const {
  return {};
}

Result<SegmentPoint> Index::Impl::translate(std::string_view operations, SegmentPoint values,
                                            rocksdb::WriteBatchBase& into) {
  touched.clear();
  while (!operations.empty()) {
    const std::optional<Operation> one = take_operation(operations);
    if (!one || one->table >= kTables) return unknown_operation(values);
    const auto which = static_cast<Table>(one->table);
    if (which == Table::kData) {
      if (one->key.empty()) continue;  // that is where the point to replay from is kept
      touched.push_back({Table::kLocations, one->key});
      if (one->kind == Operation::Kind::kValue) {
        const EncodedLocation location = encode_location({.at = values, .bytes = one->value_bytes});
        must_fit(into.Put(table(Table::kLocations), one->key, as_text(Bytes(location))));
        touched.back().location = location;
        values.offset += one->value_bytes;
        ++counted.values_put;
      } else {
        must_fit(into.Delete(table(Table::kLocations), one->key));
        ++counted.values_removed;
      }
      if (may_be_old(one->key)) must_fit(into.Delete(table(which), one->key));
    } else if (one->kind == Operation::Kind::kPut) {
      must_fit(into.Put(table(which), one->key, one->value));
      if (which == Table::kRows) touched.push_back({which, one->key, one->value});
    } else if (one->kind == Operation::Kind::kRemove) {
      must_fit(into.Delete(table(which), one->key));
      if (which == Table::kRows) touched.push_back({which, one->key});
    } else if (!overlay) {
      must_fit(into.DeleteRange(table(which), one->key, one->value));
    } else {  // an overlay knows no ranges
      std::vector<std::string> keys;
      const auto walk = iterator(which, rocksdb::ReadOptions());
      for (walk->Seek(one->key); walk->Valid() && walk->key().compare(one->value) < 0;
           walk->Next()) {
        keys.push_back(walk->key().ToString());
      }
      if (!walk->status().ok()) return to_error(walk->status(), "reading the index");
      for (const std::string& key : keys) must_fit(into.Delete(table(which), key));
    }
  }
  values.offset = static_cast<uint32_t>(round_up(uint64_t{values.offset}, kRecordAlignment));
  return values;
}

rocksdb::Status Index::Impl::write_tables(const ReplayPoint& point, bool may_block) {
  must_fit(writes.Put(table(Table::kMeta), "", as_text(Bytes(encode_replay_point(point)))));
  if (point.from.segment != replay_from.segment) {
    const EncodedLocation older = encode_location({.at = point.from});
    must_fit(writes.Put(table(Table::kLocations), "", as_text(Bytes(older))));
  }
  rocksdb::Status written = database->Write(without_log(may_block), &writes);
  if (written.ok()) replay_from = point.from;
  return written;
}

// Of all families by name: RocksDB then picks those with changes while no write is in flight.
rocksdb::Status Index::Impl::flush_tables(bool wait) const {
  rocksdb::FlushOptions flush;
  flush.allow_write_stall = true;
  flush.wait = wait;
  return database->Flush(flush, std::vector(tables.begin(), tables.end()));
}

// Until this has returned, readers may get what was there before: the write has not ended.
void Index::Impl::update_cache(bool keep) {
  if (keep) has_cached = true;
  if (!has_cached) return;
  for (const Touched& one : touched) {
    std::optional<std::string_view> value = one.row;
    if (one.location) value = as_text(Bytes(*one.location));
    records->changed(cache_key(one.table, one.key), keep ? value : std::nullopt);
  }
}

Status Index::Impl::append(Batch::Impl& batch) {
  if (batch.appended_at) return {};
  TRY_ASSIGN(batch.appended_at, writer->append({batch.operations, batch.values, batch.prefetch}));
  return {};
}

Result<bool> Index::Impl::apply(Batch::Impl& batch, bool may_block) {
  disable_perf_counters();
  SegmentPoint values = *batch.appended_at;
  values.offset += static_cast<uint32_t>(kRecordHeaderBytes + batch.operations.size());
  writes.Clear();
  TRY_ASSIGN(const SegmentPoint end, translate(batch.operations, values, writes));
  const uint32_t written_records = writes.Count();
  const bool next_segment = batch.appended_at->offset == 0;
  // A partial flush covers the families changed before it was requested, which may be right now. So
  // the replay point stays before this record, and does not advance during such a flush.
  SegmentPoint from = written_records == 0 ? end : *batch.appended_at;
  if (merges.flush_may_be_partial) from = replay_from;
  const rocksdb::Status written = write_tables({.from = from, .through = end}, may_block);
  if (!may_block && written.IsIncomplete()) return false;
  if (!written.ok()) return to_error(written, "writing the index");
  update_cache(batch.prefetch);
  batch.appended_at.reset();
  counted.records += written_records;
  counted.overhead_bytes += record_bytes(batch.operations.size(), 0);
  if (next_segment || writes.HasDelete()) ++counted.removals;
  if (writes.Data().capacity() > kBatchBytesKept) writes = rocksdb::WriteBatch();
  if (may_block && end.segment - checkpointed >= kSegmentsPerCheckpoint) {
    checkpointed = end.segment;
    flush_tables(false).PermitUncheckedError();  // the next write meets a failure
  }
  return true;
}

Status Index::Impl::write(Batch::Impl& batch, bool synced) {
  Status written = append(batch);
  if (written.ok()) written = writer->write_out(synced);
  if (!written.ok()) return written.error().with_context("writing the index");
  TRY(apply(batch, true));
  return {};
}

Status Index::write(Batch& batch, bool synced) {
  const Use use(*impl_);
  TRY(use.status());
  return impl_->write(*batch.impl_, synced);
}

bool Index::can_stage(size_t bytes) const {
  return impl_->writer->takes_at_once(record_bytes(bytes, 0));
}

std::optional<Index::Staged> Index::stage(Batch& batch) {
  if (!can_stage(batch.bytes()) || !impl_->append(*batch.impl_).ok()) return std::nullopt;
  const SegmentWriter::Blocks blocks = impl_->writer->unwritten();
  return Staged{.file = blocks.file, .offset = blocks.offset, .bytes = blocks.bytes};
}

Result<bool> Index::staged_was_written(Batch& batch, const Status& outcome) {
  const Use use(*impl_);
  TRY(use.status());
  const Result<bool> durable = impl_->writer->wrote(outcome);
  if (!durable.ok()) return durable.error().with_context("writing the index");
  return *durable ? impl_->apply(*batch.impl_, false) : false;
}

void Index::release_writer() {
  impl_->writer->release();
}

void Index::take_writer() {
  impl_->writer->take();
}

bool Index::is_writer() const noexcept {
  return impl_->writer && impl_->writer->is_held_here();
}

Status Index::update_head() const {
  const Use use(*impl_);
  TRY(use.status());
  return impl_->head.update({.flushed = impl_->writer->flushed()});
}

// Writes an empty record, which attests that all earlier records were flushed.
void Index::seal() {
  Batch nothing = batch();
  if (!impl_->writer->flush().ok() || !write(nothing, true).ok()) return;
  uint64_t in_memory = 0;
  impl_->database->GetAggregatedIntProperty(rocksdb::DB::Properties::kCurSizeAllMemTables,
                                            &in_memory);
  const Result<bool> fits = impl_->has_space_for_tables(in_memory);
  const SegmentPoint end = impl_->writer->flushed();
  const bool closed =
      fits.ok() && *fits && impl_->replay_from == end && impl_->flush_tables(true).ok();
  (void)impl_->head.update({.flushed = end, .closed = closed});
}

}  // namespace strata::drive
