// Index: measures the live data in each segment, and empties the value files of format 1. garbage.h
// decides when.
#include <algorithm>
#include <map>

#include "objstore/store/local/drive/index_mover.h"
#include "objstore/store/local/drive/index_values.h"
#include "objstore/store/local/drive/rocksdb_env.h"

namespace strata::drive {

Result<std::vector<SegmentUsage>> Index::segments() const {
  const Use use(*impl_);
  TRY(use.status());
  // Read this before the scan, which then sees the locations of all values in earlier segments.
  const SegmentPoint newest = impl_->writer->newest();
  TRY_ASSIGN(const std::vector<uint32_t> numbers, impl_->segments.numbers());
  std::map<uint32_t, SegmentUsage> found;
  for (const uint32_t number : numbers) {
    if (number >= newest.segment) break;
    TRY_ASSIGN(const io::FileInfo file, impl_->segments.files().info(impl_->segments.path(number)));
    found[number] = {.number = number, .bytes = file.size_bytes};
  }
  found[newest.segment] = {.number = newest.segment, .complete = false, .bytes = newest.offset};
  Cursor locations = cursor(Table::kLocations, Keep::kNoCache);
  for (locations.seek(std::string_view("\0", 1)); locations.valid(); locations.next()) {
    if (impl_->reclaim_ends) return index_is_closing();
    TRY_ASSIGN(const ValueLocation location, decode_location(locations.value()));
    if (location.at.segment > newest.segment) continue;
    SegmentUsage& usage = found[location.at.segment];
    usage.number = location.at.segment;
    if (usage.values++ == 0) usage.first_key = locations.key();
    usage.last_key = locations.key();
    usage.value_bytes += location.bytes;
    const uint64_t end = uint64_t{location.at.offset} + location.bytes;
    if (usage.complete && end > usage.bytes) usage.lost_values = true;
  }
  TRY(locations.status());
  std::vector<SegmentUsage> all;
  all.reserve(found.size());
  for (auto& [number, usage] : found) all.push_back(std::move(usage));
  return all;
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
