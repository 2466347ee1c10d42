// Index: which segments hold how much, and moving values out of files that are to go. garbage.h
// decides when.
#include <algorithm>
#include <map>

#include "objstore/drive/index_impl.h"
#include "objstore/drive/index_values.h"
#include "objstore/drive/rocksdb_env.h"

namespace strata::drive {

namespace {

// What one write moves: commits wait for it.
constexpr uint64_t kMovedAtOnceBytes = 512 * kKiB;

Error index_is_closing() {
  return Error(Code::kClosed, "the index is being closed");
}

}  // namespace

// Writes values anew, at the end of the newest segment.
class Index::Mover {
 public:
  Mover(std::shared_ptr<Impl> index, const AsWriter& as_writer)
      : index_(std::move(index)), as_writer_(as_writer) {}

  struct Moved {
    std::string key;
    std::string place;  // as it was read; empty: format 1 wrote it
    std::string value;
    bool cached = false;
  };
  Status add(Moved moved) {
    bytes_ += moved.value.size();
    waiting_.push_back(std::move(moved));
    return bytes_ < kMovedAtOnceBytes ? Status() : finish();
  }
  Status finish() {
    bytes_ = 0;
    if (index_->reclaim_ends) return index_is_closing();
    if (waiting_.empty()) return {};
    // It owns what it needs: it may still run when as_writer_ has given up.
    return as_writer_([index = index_, values = std::exchange(waiting_, {})]() -> Status {
      Index view(index);
      Batch batch = view.batch();
      for (const Moved& one : values) {
        TRY_ASSIGN(const bool there, is_still_there(index, one));
        if (there) batch.lend_value(one.key, as_bytes(one.value), {}, one.cached);
      }
      return index->reported(view.write(batch, true));
    });
  }

 private:
  // Not removed since it was read, nor replaced by a repair.
  static Result<bool> is_still_there(const std::shared_ptr<Impl>& index, const Moved& one) {
    const Use use(*index);
    TRY(use.status());
    const Table table = one.place.empty() ? Table::kData : Table::kPlaces;
    TRY_ASSIGN(const Found now, index->look_up(table, one.key, Tier::kDisk));
    return now.state == Found::State::kFound && (one.place.empty() || now.value == one.place);
  }

  const std::shared_ptr<Impl> index_;
  const AsWriter& as_writer_;
  std::vector<Moved> waiting_;
  uint64_t bytes_ = 0;
};

Result<std::vector<SegmentUsage>> Index::segments() const {
  const Use use(*impl_);
  TRY(use.status());
  // Before the walk begins: the places of all values in earlier segments are there by then.
  const SegmentPoint newest = impl_->writer->newest();
  TRY_ASSIGN(const std::vector<uint32_t> numbers, impl_->segments.numbers());
  std::map<uint32_t, SegmentUsage> found;
  for (const uint32_t number : numbers) {
    if (number >= newest.segment) break;
    TRY_ASSIGN(const io::FileInfo file, impl_->segments.files().info(impl_->segments.path(number)));
    found[number] = {.number = number, .bytes = file.size_bytes};
  }
  found[newest.segment] = {.number = newest.segment, .complete = false, .bytes = newest.offset};
  Cursor places = cursor(Table::kPlaces, Keep::kNoCache);
  for (places.seek(std::string_view("\0", 1)); places.valid(); places.next()) {
    if (impl_->reclaim_ends) return index_is_closing();
    TRY_ASSIGN(const Place place, decode_place(places.value()));
    const auto segment = found.find(place.at.segment);
    if (segment == found.end()) continue;
    SegmentUsage& usage = segment->second;
    if (usage.values++ == 0) usage.first_key = places.key();
    usage.last_key = places.key();
    usage.value_bytes += place.bytes;
  }
  TRY(places.status());
  std::vector<SegmentUsage> all;
  all.reserve(found.size());
  for (auto& [number, usage] : found) all.push_back(std::move(usage));
  return all;
}

// Values are copied unchecked: a bad one stays bad under its checksum, until it is repaired.
Status Index::move_values_of(const SegmentUsage& segment, const AsWriter& as_writer) {
  TRY_ASSIGN(const std::shared_ptr<io::File> file, impl_->segments.open(segment.number));
  MediumReader medium(impl_->segments);
  Mover mover(impl_, as_writer);
  Cursor places = cursor(Table::kPlaces, Keep::kNoCache, segment.last_key + '\0');
  for (places.seek(segment.first_key); places.valid(); places.next()) {
    TRY_ASSIGN(const Place place, decode_place(places.value()));
    if (place.at.segment != segment.number) continue;
    Mover::Moved moved{std::string(places.key()), std::string(places.value()),
                       std::string(place.bytes, '\0')};
    TRY_ASSIGN(const std::optional<size_t> cached,
               file->read_cached(place.at.offset, std::as_writable_bytes(std::span(moved.value))));
    moved.cached = cached == place.bytes;
    if (!moved.cached) {
      TRY_ASSIGN(const Bytes bytes, medium.read(place.at, place.bytes));
      moved.value = as_text(bytes);  // of a file that was cut short: what is left
    }
    TRY(mover.add(std::move(moved)));
  }
  TRY(places.status());
  return mover.finish();
}

Status Index::remove_segment(const SegmentUsage& segment, const AsWriter& as_writer) {
  CHECK(segment.complete, "no value is added to it");
  const Use use(*impl_);
  TRY(use.status());
  const auto is_replayed = [&]() -> Result<bool> {
    TRY_ASSIGN(const auto from, impl_->stored_replay_from(rocksdb::kPersistedTier));
    return !from || from->segment <= segment.number;
  };
  TRY_ASSIGN(bool replayed, is_replayed());
  if (replayed) {
    TRY(checkpoint());
    TRY_ASSIGN(replayed, is_replayed());
  }
  if (replayed) return Error(Code::kBusy, "the next segment has no record yet");
  if (segment.values > 0) TRY(move_values_of(segment, as_writer));
  // What removed its other values may not be flushed yet, and a power cut would bring them back.
  TRY(impl_->reported(impl_->writer->flush()));
  TRY(impl_->segments.remove(segment.number));
  if (impl_->reserve != nullptr) impl_->reserve->refill();
  return {};
}

Status Index::end_segment(const AsWriter& as_writer) {
  return as_writer([index = impl_]() -> Status {
    const Use use(*index);
    TRY(use.status());
    TRY(index->reported(index->writer->end_segment()));
    Batch::Impl nothing;
    return index->reported(index->write(nothing, true));
  });
}

Status Index::empty_value_file(const std::string& name, const AsWriter& as_writer) {
  const Use use(*impl_);
  TRY(use.status());
  const auto keys = keys_of_value_file(impl_->segments.files(), io::join_path(impl_->path, name));
  if (!keys.ok()) return keys.error().code == Code::kNotFound ? Status() : keys.error();
  Mover mover(impl_, as_writer);
  for (const Id128& key : *keys) {
    TRY_ASSIGN(Found found, impl_->look_up(Table::kData, key.key(), Tier::kDisk));
    if (found.state != Found::State::kFound) continue;
    TRY(mover.add({std::string(key.key()), {}, std::move(found.value)}));
  }
  TRY(mover.finish());
  return merge(Table::kData, keys->front().key(), keys->back().key());
}

}  // namespace strata::drive
