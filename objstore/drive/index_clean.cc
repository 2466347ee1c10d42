// Index: which segments hold how much, and emptying files that are to go. garbage.h decides when.
#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "common/codec/text.h"
#include "objstore/drive/index_mover.h"
#include "objstore/drive/index_values.h"
#include "objstore/drive/rocksdb_env.h"

namespace strata::drive {

namespace {

Error index_is_closing() {
  return Error(Code::kClosed, "the index is being closed");
}

Error has_bad_value(const std::string& file, std::string_view key, const Error& error) {
  return Error(Code::kCorrupt, fmt::format("{} stays, because the blob {} in it is bad: {}", file,
                                           codec::to_hex(key), error.message));
}

}  // namespace

// Moves the live values out of a complete segment, and proves that none is left.
//
// The first source is the walk over all places by which the segment was chosen. The second is the
// segment's own records, with a look-up for each value; or, if they are damaged, a look-up for each
// blob that the drive owns.
class Index::Evacuation {
 public:
  Evacuation(const Index& index, const SegmentUsage& segment, const AsWriter& as_writer,
             const ValueCheck& check)
      : index_(index),
        impl_(*index.impl_),
        segment_(segment),
        check_(check),
        medium_(impl_.segments),
        mover_(index.impl_, as_writer) {}

  Status run() {
    std::vector<Live> live;
    TRY_ASSIGN(const bool whole, live_by_records(live));
    if (!whole) {
      TRY_ASSIGN(live, live_by_walk());
    }
    if (live.size() > segment_.values) return sources_disagree();
    Status moved = move(live);
    if (mover_.has_unproven_copy()) impl_.kept_segments.insert(segment_.number);
    TRY(moved);
    // As many as the first walk saw, or the others have been removed since.
    if (whole && live.size() == segment_.values) return {};
    TRY_ASSIGN(live, whole ? live_by_walk() : live_by_owners());
    return live.empty() ? Status() : sources_disagree();
  }

 private:
  struct Live {
    std::string key;
    Place place;
  };

  [[nodiscard]] std::string path() const { return impl_.segments.path(segment_.number); }
  [[nodiscard]] Error sources_disagree() const {
    return Error(Code::kCorrupt, kReasonIndexDamaged,
                 path() + " stays, because a walk and look-ups disagree on what is live in it");
  }

  // Adds the value if its place is in this segment.
  Status add_if_here(std::string_view key, std::string_view stored, std::vector<Live>& live) const {
    if (impl_.reclaim_ends) return index_is_closing();
    TRY_ASSIGN(const Place place, decode_place(stored));
    if (place.at.segment == segment_.number) live.push_back({std::string(key), place});
    return {};
  }
  Status look_up(std::string_view key, std::vector<Live>& live) const {
    TRY_ASSIGN(const Found found, impl_.look_up(Table::kPlaces, key, Tier::kDisk));
    return found.state == Found::State::kFound ? add_if_here(key, found.value, live) : Status();
  }

  // False: the segment's records cannot all be read.
  Result<bool> live_by_records(std::vector<Live>& live) const {
    Status looked_up;
    const auto each = [&](std::string_view operations, SegmentPoint values) {
      while (const std::optional<Operation> one = take_operation(operations)) {
        if (one->kind != Operation::Kind::kValue) continue;
        const size_t before = live.size();
        looked_up = look_up(one->key, live);
        if (!looked_up.ok()) break;
        // A later record of the segment may have the key again.
        if (live.size() > before && live.back().place != Place{values, one->value_bytes}) {
          live.pop_back();
        }
        values.offset += one->value_bytes;
      }
      return looked_up;
    };
    const Result<bool> whole = walk_segment(impl_.segments, segment_.number, each);
    TRY(looked_up);
    if (!whole.ok() && whole.error().code == Code::kBusy) return whole.error();
    return whole.ok() && *whole;
  }

  [[nodiscard]] Result<std::vector<Live>> live_by_walk() const {
    std::vector<Live> live;
    if (segment_.values == 0) return live;
    Cursor places = index_.cursor(Table::kPlaces, Keep::kNoCache, segment_.last_key + '\0');
    for (places.seek(segment_.first_key); places.valid(); places.next()) {
      TRY(add_if_here(places.key(), places.value(), live));
    }
    TRY(places.status());
    return live;
  }

  [[nodiscard]] Result<std::vector<Live>> live_by_owners() const {
    std::vector<Live> live;
    Cursor blobs = index_.cursor(Table::kBlobs, Keep::kNoCache);
    for (blobs.seek(""); blobs.valid(); blobs.next()) TRY(look_up(blobs.key(), live));
    TRY(blobs.status());
    return live;
  }

  // A bad value keeps no other from being moved.
  Status move(const std::vector<Live>& live) {
    Status all_good;
    for (const Live& one : live) {
      Mover::Moved moved{.key = one.key, .place = one.place, .value = {}};
      Status read = read_cached(one, moved.value);
      moved.cached = read.ok();
      if (!read.ok()) read = read_medium(one, moved.value);
      if (!read.ok()) read = read_medium(one, moved.value);
      if (read.ok()) TRY(mover_.add(std::move(moved)));
      if (!read.ok() && read.error().code == Code::kBusy) return read;
      if (!read.ok()) all_good = has_bad_value(path(), one.key, read.error());
    }
    TRY(mover_.finish());
    return all_good;
  }

  Status read_cached(const Live& one, std::string& value) const {
    TRY_ASSIGN(const std::shared_ptr<io::File> file, impl_.segments.open(segment_.number));
    value.resize(one.place.bytes);
    TRY_ASSIGN(const std::optional<size_t> got,
               file->read_cached(one.place.at.offset, std::as_writable_bytes(std::span(value))));
    if (got != one.place.bytes) return Error(Code::kNotFound, "it is not in the page cache");
    return check_ ? check_(one.key, value) : Status();
  }

  Status read_medium(const Live& one, std::string& value) {
    TRY_ASSIGN(const Bytes bytes, medium_.read(one.place.at, one.place.bytes));
    value = as_text(bytes);
    Status good = check_ ? check_(one.key, value) : Status();
    if (value.size() < one.place.bytes) good = Error(Code::kCorrupt, "the segment ends too early");
    if (!good.ok()) medium_.forget();
    return good;
  }

  const Index& index_;
  Impl& impl_;
  const SegmentUsage& segment_;
  const ValueCheck& check_;
  MediumReader medium_;
  Mover mover_;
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
    if (place.at.segment > newest.segment) continue;
    SegmentUsage& usage = found[place.at.segment];
    usage.number = place.at.segment;
    if (usage.values++ == 0) usage.first_key = places.key();
    usage.last_key = places.key();
    usage.value_bytes += place.bytes;
    const uint64_t end = uint64_t{place.at.offset} + place.bytes;
    if (usage.complete && end > usage.bytes) usage.lost_values = true;
  }
  TRY(places.status());
  std::vector<SegmentUsage> all;
  all.reserve(found.size());
  for (auto& [number, usage] : found) all.push_back(std::move(usage));
  return all;
}

Status Index::remove_segment(const SegmentUsage& segment, const AsWriter& as_writer,
                             const ValueCheck& check) const {
  CHECK(segment.complete, "no value is added to it");
  const Use use(*impl_);
  TRY(use.status());
  if (impl_->kept_segments.contains(segment.number)) {
    return Error(Code::kIo, impl_->segments.path(segment.number) +
                                " stays, because a copy of one of its values reads back wrong");
  }
  const auto is_replayed = [&](rocksdb::ReadTier tier) -> Result<bool> {
    TRY_ASSIGN(const auto point, impl_->stored_point(tier));
    return !point || point->from.segment <= segment.number;
  };
  TRY_ASSIGN(bool replayed, is_replayed(rocksdb::kPersistedTier));
  if (replayed) {
    // Without the writer where that is enough: it may be waiting for the room that this makes.
    TRY_ASSIGN(const bool needs_record, is_replayed(rocksdb::kReadAllTier));
    TRY(needs_record ? checkpoint(as_writer) : checkpoint());
    TRY_ASSIGN(replayed, is_replayed(rocksdb::kPersistedTier));
  }
  if (replayed) return Error(Code::kBusy, "a start would still replay the segment");
  TRY(Evacuation(*this, segment, as_writer, check).run());
  // What removed its other values may not be flushed yet, and a power cut would bring them back.
  TRY(impl_->reported(impl_->writer->flush()));
  TRY(impl_->segments.remove(segment.number));
  if (impl_->reserve != nullptr) impl_->reserve->refill();
  return {};
}

Status Index::end_segment(const AsWriter& as_writer) const {
  return as_writer([index = impl_]() -> Status {
    const Use use(*index);
    TRY(use.status());
    TRY(index->reported(index->writer->end_segment()));
    Batch::Impl nothing;
    return index->reported(index->write(nothing, true));
  });
}

// RocksDB removes the file, when by its own count no value in it is live.
Status Index::empty_value_file(const std::string& name, const AsWriter& as_writer,
                               const ValueCheck& check) const {
  const Use use(*impl_);
  TRY(use.status());
  const std::string path = io::join_path(impl_->path, name);
  const auto keys = keys_of_value_file(impl_->segments.files(), path);
  if (!keys.ok()) return keys.error().code == Code::kNotFound ? Status() : keys.error();
  Mover mover(impl_, as_writer);
  Status all_good;
  for (const Id128& key : *keys) {
    TRY_ASSIGN(Found found, impl_->look_up(Table::kData, key.key(), Tier::kDisk));
    if (found.state != Found::State::kFound) continue;
    const Status good = check ? check(key.key(), found.value) : Status();
    if (good.ok()) TRY(mover.add({std::string(key.key()), {}, std::move(found.value)}));
    if (!good.ok()) all_good = has_bad_value(path, key.key(), good.error());
  }
  TRY(mover.finish());
  TRY(merge(Table::kData, keys->front().key(), keys->back().key()));
  return all_good;
}

}  // namespace strata::drive
