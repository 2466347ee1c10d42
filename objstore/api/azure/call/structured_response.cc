// Frames a response stream into XSM/1.0 segments with checksums.
#include "objstore/api/azure/call/structured_response.h"

#include <algorithm>
#include <utility>

#include "common/base/digest/checksum.h"
#include "objstore/api/azure/call/transfer_body.h"

namespace strata::azure {

namespace {

class Packer final : public async::ByteSource {
 public:
  Packer(std::unique_ptr<async::ByteSource> content, uint64_t bytes)
      : content_(std::move(content)),
        left_(bytes),
        segment_bytes_(std::max(kUsualSegmentBytes, bytes / kSegmentsMax + 1)),
        // Without content there is one empty segment.
        segments_(std::max<uint64_t>((bytes + segment_bytes_ - 1) / segment_bytes_, 1)),
        length_(kFrameBytes + segments_ * kSegmentFrameBytes + bytes) {}

  [[nodiscard]] uint64_t length() const noexcept { return length_; }

  async::Task<Result<Bytes>> next() override {
    if (ended_) co_return Bytes();
    if (left_of_segment_ == 0) {
      // Send the final checksums only if the content stream ended without an error.
      if (segment_ == segments_ && piece_.empty()) {
        CO_TRY_ASSIGN(piece_, co_await content_->next());
      }
      if (segment_ == segments_ && !piece_.empty()) co_return wrong_length();
      co_return next_frame();
    }
    if (piece_.empty()) {
      CO_TRY_ASSIGN(piece_, co_await content_->next());
    }
    if (piece_.empty()) co_return wrong_length();
    const Bytes given = piece_.first(std::min<uint64_t>(piece_.size(), left_of_segment_));
    piece_ = piece_.subspan(given.size());
    left_of_segment_ -= given.size();
    of_segment_->update(given);
    of_all_->update(given);
    co_return given;
  }

 private:
  static constexpr uint64_t kUsualSegmentBytes = 4 * kMiB;
  static constexpr uint64_t kSegmentsMax = 65'535;
  static constexpr uint64_t kFrameBytes = 13 + 8;
  static constexpr uint64_t kSegmentFrameBytes = 10 + 8;

  static Error wrong_length() {
    return {Code::kInternal, "a blob has another length than it says"};
  }
  static std::unique_ptr<digest::Hasher> new_crc() {
    return digest::make_hasher(digest::ChecksumAlgorithm::kCrc64Nvme);
  }

  void add_number(uint64_t value, size_t bytes) {
    for (size_t i = 0; i < bytes; ++i) frame_ += static_cast<char>(value >> (8 * i) & 0xff);
  }
  void add_crc(digest::Hasher& hasher) {
    const std::string raw = hasher.finish();
    frame_.append(raw.rbegin(), raw.rend());
  }

  // The framing bytes before, between or after the segments' data.
  Bytes next_frame() {
    frame_.clear();
    if (segment_ == 0) {
      add_number(1, 1);  // the version
      add_number(length_, 8);
      add_number(1, 2);  // with checksums
      add_number(segments_, 2);
    } else {
      add_crc(*of_segment_);
    }
    ended_ = segment_ == segments_;
    if (ended_) {
      add_crc(*of_all_);
    } else {
      left_of_segment_ = std::min(left_, segment_bytes_);
      left_ -= left_of_segment_;
      add_number(++segment_, 2);
      add_number(left_of_segment_, 8);
      of_segment_ = new_crc();
    }
    return as_bytes(frame_);
  }

  const std::unique_ptr<async::ByteSource> content_;
  uint64_t left_;  // for segments that have not begun
  const uint64_t segment_bytes_;
  const uint64_t segments_;
  const uint64_t length_;
  uint64_t segment_ = 0;
  uint64_t left_of_segment_ = 0;
  bool ended_ = false;
  Bytes piece_;
  std::string frame_;
  std::unique_ptr<digest::Hasher> of_segment_;
  const std::unique_ptr<digest::Hasher> of_all_ = new_crc();
};

}  // namespace

void make_structured(gateway::Response& response) {
  const uint64_t bytes = response.length.value_or(0);
  auto packer = std::make_unique<Packer>(std::move(response.stream), bytes);
  response.length = packer->length();
  response.stream = std::move(packer);
  response.head.headers.add("x-ms-structured-body", std::string(kStructuredForm));
  response.head.headers.add("x-ms-structured-content-length", std::to_string(bytes));
}

}  // namespace strata::azure
