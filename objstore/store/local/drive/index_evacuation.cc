// Index: emptying a segment, and removing it. garbage.h decides when.
#include "objstore/store/local/drive/index_mover.h"

namespace strata::drive {

// Moves the live values out of a complete segment, and proves that none is left.
//
// The first source is the walk over all locations by which the segment was chosen. The second is
// the segment's own records, with a look-up for each value; or, if they are damaged, a look-up for
// each blob that the drive owns.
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
    TRY(renew_bad_copies());
    TRY(move(live));
    // Done if the records are intact and the count matches the first scan. Otherwise confirm that
    // no live value is left.
    if (whole && live.size() == segment_.values) return {};
    TRY_ASSIGN(live, whole ? live_by_walk() : live_by_owners());
    return live.empty() ? Status() : sources_disagree();
  }

 private:
  struct Live {
    std::string key;
    ValueLocation location;
  };
  struct Copied {
    Live original;
    Live copy;  // in another segment, where it is read now
  };

  [[nodiscard]] std::string path() const { return impl_.segments.path(segment_.number); }
  [[nodiscard]] Error sources_disagree() const {
    return Error(Code::kCorrupt, kReasonIndexDamaged,
                 path() + " stays, because a walk and look-ups disagree on what is live in it");
  }

  // Adds the value if its location is in this segment.
  Status add_if_here(std::string_view key, std::string_view stored, std::vector<Live>& live) const {
    if (impl_.reclaim_ends) return index_is_closing();
    TRY_ASSIGN(const ValueLocation location, decode_location(stored));
    if (location.at.segment == segment_.number) live.push_back({std::string(key), location});
    return {};
  }
  Status look_up(std::string_view key, std::vector<Live>& live) const {
    TRY_ASSIGN(const Found found, impl_.look_up(Table::kLocations, key, Tier::kDisk));
    return found.state == Found::State::kFound ? add_if_here(key, found.value, live) : Status();
  }

  // Looks up whether a value in one of the segment's records is live, or was copied elsewhere.
  Status find_location(const Live& one, std::vector<Live>& live) {
    if (impl_.reclaim_ends) return index_is_closing();
    TRY_ASSIGN(const Found found, impl_.look_up(Table::kLocations, one.key, Tier::kDisk));
    if (found.state != Found::State::kFound) return {};
    TRY_ASSIGN(const ValueLocation now, decode_location(found.value));
    if (now == one.location) live.push_back(one);
    if (now.at.segment != segment_.number && check_) copied_.push_back({one, {one.key, now}});
    return {};
  }

  // False: the segment's records cannot all be read.
  Result<bool> live_by_records(std::vector<Live>& live) {
    Status looked_up;
    const auto each = [&](std::string_view operations, SegmentPoint values) {
      while (const std::optional<Operation> one = take_operation(operations)) {
        if (one->kind != Operation::Kind::kValue) continue;
        looked_up = find_location({std::string(one->key), {values, one->value_bytes}}, live);
        if (!looked_up.ok()) break;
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
    Cursor locations = index_.cursor(Table::kLocations, Keep::kNoCache, segment_.last_key + '\0');
    for (locations.seek(segment_.first_key); locations.valid(); locations.next()) {
      TRY(add_if_here(locations.key(), locations.value(), live));
    }
    TRY(locations.status());
    return live;
  }

  [[nodiscard]] Result<std::vector<Live>> live_by_owners() const {
    std::vector<Live> live;
    Cursor blobs = index_.cursor(Table::kBlobs, Keep::kNoCache);
    for (blobs.seek(""); blobs.valid(); blobs.next()) TRY(look_up(blobs.key(), live));
    TRY(blobs.status());
    return live;
  }

  // An earlier attempt may have ended before it had read its copies back.
  Status renew_bad_copies() {
    for (const Copied& one : copied_) {
      Mover::Moved moved{.key = one.copy.key, .location = one.copy.location, .value = {}};
      Status read = read_medium(one.copy, moved.value);
      if (read.ok()) continue;
      if (read.error().code == Code::kBusy) return read;
      read = read_medium(one.original, moved.value);
      if (!read.ok()) return has_bad_value(path(), one.copy.key, read.error());
      TRY(mover_.add(std::move(moved)));
    }
    return {};
  }

  // A bad value does not stop the others from being moved.
  Status move(const std::vector<Live>& live) {
    Status all_good;
    for (const Live& one : live) {
      Mover::Moved moved{.key = one.key, .location = one.location, .value = {}};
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
    value.resize(one.location.bytes);
    TRY_ASSIGN(const std::optional<size_t> got,
               file->read_cached(one.location.at.offset, std::as_writable_bytes(std::span(value))));
    if (got != one.location.bytes) return Error(Code::kNotFound, "it is not in the page cache");
    return check_ ? check_(one.key, value) : Status();
  }

  Status read_medium(const Live& one, std::string& value) {
    TRY_ASSIGN(const Bytes bytes, medium_.read(one.location.at, one.location.bytes));
    value = as_text(bytes);
    Status good = check_ ? check_(one.key, value) : Status();
    if (value.size() < one.location.bytes)
      good = Error(Code::kCorrupt, "the segment ends too early");
    if (!good.ok()) medium_.forget();
    return good;
  }

  const Index& index_;
  const Impl& impl_;
  const SegmentUsage& segment_;
  const ValueCheck& check_;
  MediumReader medium_;
  Mover mover_;
  std::vector<Copied> copied_;
};

Status Index::remove_segment(const SegmentUsage& segment, const AsWriter& as_writer,
                             const ValueCheck& check) const {
  CHECK(segment.complete, "no value is added to it");
  const Use use(*impl_);
  TRY(use.status());
  const auto is_replayed = [&](rocksdb::ReadTier tier) -> Result<bool> {
    TRY_ASSIGN(const auto point, impl_->stored_point(tier));
    return !point || point->from.segment <= segment.number;
  };
  TRY_ASSIGN(bool replayed, is_replayed(rocksdb::kPersistedTier));
  if (replayed) {
    // Avoid the writer if possible: it may be waiting for the space that this call frees.
    TRY_ASSIGN(const bool needs_record, is_replayed(rocksdb::kReadAllTier));
    TRY(needs_record ? checkpoint(as_writer) : checkpoint());
    TRY_ASSIGN(replayed, is_replayed(rocksdb::kPersistedTier));
  }
  if (replayed) return Error(Code::kBusy, "a start would still replay the segment");
  TRY(Evacuation(*this, segment, as_writer, check).run());
  // The deletions of its dead values may be unflushed, and a power cut would resurrect them.
  TRY(impl_->reported(impl_->writer->flush()));
  TRY(impl_->segments.remove(segment.number));
  if (impl_->reserve != nullptr) impl_->reserve->refill();
  return {};
}

}  // namespace strata::drive
