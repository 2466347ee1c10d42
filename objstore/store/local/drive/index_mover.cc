// Rewrites values in batches for the segment cleaner, and verifies the new copies.
#include "objstore/store/local/drive/index_mover.h"

#include <fmt/format.h>

#include <utility>

#include "common/base/codec/text.h"
#include "objstore/store/local/drive/rocksdb_env.h"

namespace strata::drive {

namespace {
// Relocated values are written once this much has gathered. Commits wait for each such write.
constexpr uint64_t kMovedAtOnceBytes = 512 * kKiB;
// How often a value is written if its copies fail the read-back.
constexpr int kCopiesMax = 4;
}  // namespace

Error index_is_closing() {
  return Error(Code::kClosed, "the index is being closed");
}

Error has_bad_value(const std::string& file, std::string_view key, const Error& error) {
  return Error(Code::kCorrupt, fmt::format("{} stays, because the blob {} in it is bad: {}", file,
                                           codec::to_hex(key), error.message));
}

Status Index::Mover::add(Moved moved) {
  bytes_ += moved.value.size();
  waiting_.push_back(std::move(moved));
  return bytes_ < kMovedAtOnceBytes ? Status() : finish();
}

Status Index::Mover::finish() {
  bytes_ = 0;
  if (index_->reclaim_ends) return index_is_closing();
  // The writer's function owns what it needs: it may still run when as_writer_ has given up.
  const auto values = std::make_shared<Values>(std::exchange(waiting_, {}));
  for (int copies = 0; copies < kCopiesMax && !values->empty(); ++copies) {
    TRY(as_writer_([index = index_, values] { return write(*index, *values); }));
    MediumReader medium(index_->segments);
    std::erase_if(*values, [&](const Moved& one) {
      const ValueLocation location = one.location.value_or(ValueLocation());
      const Result<Bytes> copy =
          with_descriptor([&] { return medium.read(location.at, location.bytes); });
      return copy.ok() && as_text(*copy) == one.value;
    });
  }
  if (values->empty()) return {};
  return Error(Code::kIo, "a value that was moved within " + index_->path + " reads back wrong");
}

Status Index::Mover::write(Impl& index, Values& values) {
  const Use use(index);
  TRY(use.status());
  Values still_there;
  for (Moved& one : values) {
    TRY_ASSIGN(const bool there, is_still_there(index, one));
    if (there) still_there.push_back(std::move(one));
  }
  values = std::move(still_there);
  Batch batch;
  for (const Moved& one : values) batch.lend_value(one.key, as_bytes(one.value), {}, one.cached);
  TRY(index.reported(index.write(*batch.impl_, true)));
  CHECK(index.touched.size() == values.size(), "each value has got a place");
  for (size_t i = 0; i < values.size(); ++i) {
    const EncodedLocation location = index.touched[i].location.value_or(EncodedLocation());
    TRY_ASSIGN(values[i].location, decode_location(as_text(Bytes(location))));
  }
  return {};
}

Result<bool> Index::Mover::is_still_there(const Impl& index, const Moved& one) {
  const Table table = one.location ? Table::kLocations : Table::kData;
  TRY_ASSIGN(const Found now, index.look_up(table, one.key, Tier::kDisk));
  if (now.state != Found::State::kFound) return false;
  return !one.location || now.value == as_text(Bytes(encode_location(*one.location)));
}

}  // namespace strata::drive
