// Grows and shrinks receive buffers, and recycles their blocks.
#include "common/net/http/read_buffer.h"

#include <utility>

#include "common/base/check.h"

namespace strata::http {

std::unique_ptr<std::byte[]> BlockPool::take() {
  if (free_.empty()) {
    if (memory_ != nullptr && !memory_->take_spare(kBlockBytes)) return nullptr;
    return std::make_unique_for_overwrite<std::byte[]>(kBlockBytes);
  }
  std::unique_ptr<std::byte[]> block = std::move(free_.back());
  free_.pop_back();
  return block;
}

std::unique_ptr<std::byte[]> BlockPool::take_always() {
  std::unique_ptr<std::byte[]> block = take();
  if (block) return block;
  memory_->take_always(kBlockBytes);
  return std::make_unique_for_overwrite<std::byte[]>(kBlockBytes);
}

void BlockPool::give(std::unique_ptr<std::byte[]> block) {
  const bool is_wanted = memory_ != nullptr && (memory_->is_tight() || memory_->is_short());
  if (free_.size() < kFreeBlocksMax && !is_wanted) return free_.push_back(std::move(block));
  block.reset();
  if (memory_ != nullptr) memory_->give_back(kBlockBytes);
}

void BlockPool::trim() noexcept {
  const size_t blocks = free_.size();
  free_.clear();
  if (memory_ != nullptr && blocks > 0) memory_->give_back(blocks * kBlockBytes);
}

void ReadBuffer::replace(std::unique_ptr<std::byte[]> data, size_t capacity) {
  if (!empty() && data) std::memcpy(data.get(), data_.get() + begin_, end_ - begin_);
  end_ -= begin_;
  begin_ = 0;
  std::swap(data_, data);
  const size_t old_capacity = std::exchange(capacity_, capacity);
  if (data && old_capacity == BlockPool::kBlockBytes) pool_.give(std::move(data));
}

void ReadBuffer::reserve(size_t capacity) {
  if (capacity <= capacity_) return;
  size_t bytes = std::max(capacity_, kIdleBytes);
  while (bytes < capacity) bytes *= 2;
  replace(bytes == BlockPool::kBlockBytes ? pool_.take_always()
                                          : std::make_unique_for_overwrite<std::byte[]>(bytes),
          bytes);
}

void ReadBuffer::widen() {
  if (capacity_ >= BlockPool::kBlockBytes) return;
  std::unique_ptr<std::byte[]> block = pool_.take();
  if (!block) return reserve(kLeanBytes);
  replace(std::move(block), BlockPool::kBlockBytes);
}

MutableBytes ReadBuffer::space() noexcept {
  if (begin_ > 0) {
    std::memmove(data_.get(), data_.get() + begin_, end_ - begin_);
    end_ -= begin_;
    begin_ = 0;
  }
  return {data_.get() + end_, capacity_ - end_};
}

void ReadBuffer::commit(size_t received) noexcept {
  CHECK(received <= capacity_ - end_);
  end_ += received;
}

void ReadBuffer::consume(size_t used) noexcept {
  CHECK(used <= end_ - begin_);
  begin_ += used;
  if (begin_ == end_) begin_ = end_ = 0;
}

void ReadBuffer::shrink() {
  size_t bytes = kIdleBytes;
  while (bytes < end_ - begin_) bytes *= 2;
  if (capacity_ <= bytes) return;
  replace(std::make_unique_for_overwrite<std::byte[]>(bytes), bytes);
}

}  // namespace strata::http
