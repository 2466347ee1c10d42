// Maps a byte range to blob reads, holes and encrypted segments.
#include "objstore/object/body_stream.h"

#include <algorithm>
#include <array>

#include "common/base/check.h"
#include "objstore/object/encryption/segments.h"
#include "objstore/store/narrowing_pin.h"

namespace strata::object {

namespace {

class Zeroes final : public async::ByteSource {
 public:
  explicit Zeroes(uint64_t bytes) noexcept : left_(bytes) {}
  [[nodiscard]] async::Task<Result<Bytes>> next() override {
    static constexpr std::array<std::byte, 64 * kKiB> kBlank{};
    const Bytes piece = Bytes(kBlank).first(std::min<uint64_t>(kBlank.size(), left_));
    left_ -= piece.size();
    co_return piece;
  }
  [[nodiscard]] bool ended() const noexcept override { return left_ == 0; }

 private:
  uint64_t left_;
};

// The record names these bytes: if the store does not find them, the object is damaged, not absent.
template <typename T>
Result<T> never_absent(Result<T> read) {
  if (read.ok() || read.error().code != Code::kNotFound) return read;
  return Error(Code::kCorrupt, "the object's data is missing: " + read.error().message);
}

}  // namespace

BodyStream::BodyStream(store::Store& store, std::unique_ptr<store::ReadPin> pin,
                       std::string placement, const ObjectRecord& record, Extent extent,
                       std::optional<crypto::Secret> data_key)
    : store_(store),
      pin_(std::move(pin)),
      placement_(std::move(placement)),
      data_key_(std::move(data_key)),
      parts_(record.parts > 0 || record.marks.extents) {
  CHECK(extent.first <= record.size_bytes && extent.length <= record.size_bytes - extent.first);
  uint64_t start = 0;  // of the segment within the object
  const uint64_t end = extent.first + extent.length;
  for (const Segment& segment : record.segments) {
    const uint64_t from = std::max(start, extent.first);
    const uint64_t to = std::min(start + segment.size_bytes, end);
    if (from < to) {
      runs_.push_back(
          {segment.blob, segment.first + from - start, to - from, segment.whole_bytes()});
    }
    start += segment.size_bytes;
  }
  // A slow client can keep this stream open: narrow the pin so that other blobs can be freed.
  auto* const narrowing = dynamic_cast<store::NarrowingPin*>(pin_.get());
  if (narrowing == nullptr) return;
  std::vector<store::BlobId> blobs;
  for (const Run& run : runs_) {
    if (run.blob) blobs.push_back(run.blob->id);
  }
  narrowing->hold_only(std::move(blobs));
}

// The salt is stored before the part's data.
async::Task<Result<crypto::Secret>> BodyStream::key_of_part(Run run) {
  CO_TRY_ASSIGN(const Source source,
                co_await store_.read_blob(placement_, *run.blob, 0, encryption::kSaltBytes));
  std::string salt;
  while (salt.size() < encryption::kSaltBytes) {
    CO_TRY_ASSIGN(const Bytes piece, co_await source->next());
    if (piece.empty()) co_return Error(Code::kCorrupt, "a stored part has no salt");
    salt += as_text(piece);
  }
  CO_TRY_ASSIGN(const Bytes rest, co_await source->next());
  if (!rest.empty() || salt.size() != encryption::kSaltBytes) {
    co_return Error(Code::kCorrupt, "a stored blob has another length than its record says");
  }
  co_return encryption::part_key(*data_key_, as_bytes(salt));
}

async::Task<Result<BodyStream::Source>> BodyStream::open_run(Run run) {
  if (!run.blob) co_return std::make_unique<Zeroes>(run.length);
  if (!data_key_) {
    Result<Source> plain = co_await store_.read_blob(placement_, *run.blob, run.offset, run.length);
    co_return std::move(plain);
  }
  crypto::Secret key = *data_key_;
  if (parts_) {
    CO_TRY_ASSIGN(key, co_await key_of_part(run));
  }
  const encryption::Form form = parts_ ? encryption::Form::kPart : encryption::Form::kObject;
  const encryption::SealedRange range =
      encryption::sealed_range(run.offset, run.length, run.plain_bytes, form);
  CO_TRY_ASSIGN(Source sealed,
                co_await store_.read_blob(placement_, *run.blob, range.offset, range.length));
  co_return std::make_unique<encryption::OpenedSource>(key, range, run.length, run.plain_bytes,
                                                       std::move(sealed));
}

async::Task<Result<bool>> BodyStream::open_next() {
  if (open_) co_return true;
  if (next_run_ == runs_.size()) co_return false;
  const Run run = runs_[next_run_++];
  Result<Source> opened = co_await open_run(run);
  CO_TRY_ASSIGN(open_, never_absent(std::move(opened)));
  open_left_ = run.length;
  co_return true;
}

Status BodyStream::count(uint64_t piece_bytes) {
  if (piece_bytes > open_left_ || (piece_bytes == 0 && open_left_ > 0)) {
    return Error(Code::kCorrupt, "a stored blob has another length than its record says");
  }
  open_left_ -= piece_bytes;
  if (piece_bytes == 0) open_.reset();
  return Status();
}

async::Task<Result<Bytes>> BodyStream::next() {
  while (true) {
    CO_TRY_ASSIGN(const bool more, co_await open_next());
    if (!more) co_return Bytes();
    Result<Bytes> read = co_await open_->next();
    CO_TRY_ASSIGN(const Bytes piece, never_absent(std::move(read)));
    CO_TRY(count(piece.size()));
    if (!piece.empty()) co_return piece;
  }
}

async::Task<Result<async::PieceToSend>> BodyStream::next_to_send() {
  while (true) {
    CO_TRY_ASSIGN(const bool more, co_await open_next());
    if (!more) co_return async::PieceToSend();
    Result<async::PieceToSend> read = co_await open_->next_to_send();
    CO_TRY_ASSIGN(const async::PieceToSend piece, never_absent(std::move(read)));
    CO_TRY(count(piece.size()));
    if (piece.size() > 0) co_return piece;
  }
}

bool BodyStream::ended() const noexcept {
  return next_run_ == runs_.size() && (!open_ || (open_left_ == 0 && open_->ended()));
}

}  // namespace strata::object
