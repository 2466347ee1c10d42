// MD5 on OpenSSL's low-level state, and batched updates of several hashes.
#include "common/base/digest/md5.h"

#include <openssl/md5.h>

#include <algorithm>

#include "common/base/check.h"
#include "common/base/digest/openssl_hashers.h"

// See openssl_hashers.cc for why EVP is not used. md5_lanes() also needs the raw state.
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"

namespace strata::digest {

struct Md5::Impl {
  MD5_CTX context;

  // Bytes that are missing to the next whole block.
  [[nodiscard]] size_t to_block() const noexcept {
    return (kMd5BlockBytes - context.num) % kMd5BlockBytes;
  }
  // Adds blocks hashed outside OpenSSL to its length, a bit count in two 32-bit words.
  void count(uint64_t bytes) noexcept {
    const uint64_t bits = (uint64_t{context.Nh} << 32 | context.Nl) + 8 * bytes;
    context.Nl = static_cast<MD5_LONG>(bits);
    context.Nh = static_cast<MD5_LONG>(bits >> 32);
  }
};

Md5::Md5() : impl_(std::make_unique<Impl>()) {
  CHECK(MD5_Init(&impl_->context) == 1);
}
Md5::Md5(const Midstate& from) : Md5() {
  CHECK(from.bytes % kMd5BlockBytes == 0);
  if (from.bytes == 0) return;
  MD5_CTX& context = impl_->context;
  context.A = from.words[0];
  context.B = from.words[1];
  context.C = from.words[2];
  context.D = from.words[3];
  impl_->count(from.bytes);
}
Md5::~Md5() = default;

Md5::Midstate Md5::midstate() const noexcept {
  const MD5_CTX& context = impl_->context;
  const uint64_t bytes = (uint64_t{context.Nh} << 32 | context.Nl) / 8;
  return {bytes - context.num, {context.A, context.B, context.C, context.D}};
}

void Md5::update(Bytes bytes) {
  CHECK(MD5_Update(&impl_->context, bytes.data(), bytes.size()) == 1);
}

std::string Md5::finish() {
  std::string value(kMd5Bytes, '\0');
  CHECK(MD5_Final(reinterpret_cast<unsigned char*>(value.data()), &impl_->context) == 1);
  return value;
}

void Md5::update_together(std::span<Rest> rests, size_t bytes_max) {
  CHECK(!rests.empty() && rests.size() <= kMd5Lanes);
  const auto add_alone = [](Rest& rest, size_t bytes) {
    rest.md5->update(rest.bytes.first(bytes));
    rest.bytes = rest.bytes.subspan(bytes);
  };
  size_t blocks = std::max<size_t>(bytes_max / kMd5BlockBytes, 1);
  for (Rest& rest : rests) {
    add_alone(rest, std::min(rest.md5->impl_->to_block(), rest.bytes.size()));
    blocks = std::min(blocks, rest.bytes.size() / kMd5BlockBytes);
  }
  // The end of the shortest text.
  if (blocks == 0) {
    for (Rest& rest : rests) {
      if (rest.bytes.size() < kMd5BlockBytes) add_alone(rest, rest.bytes.size());
    }
    return;
  }
  const size_t bytes = blocks * kMd5BlockBytes;
  if (rests.size() == 1) return add_alone(rests.front(), bytes);

  Md5LaneStates states;
  Md5LaneTexts texts;
  for (size_t lane = 0; lane < kMd5Lanes; ++lane) {
    const Rest& rest = rests[std::min(lane, rests.size() - 1)];
    const MD5_CTX& context = rest.md5->impl_->context;
    texts[lane] = rest.bytes.data();
    states[0][lane] = context.A;
    states[1][lane] = context.B;
    states[2][lane] = context.C;
    states[3][lane] = context.D;
  }
  md5_lanes(states, texts, rests.size(), blocks);
  for (size_t lane = 0; lane < rests.size(); ++lane) {
    Impl& impl = *rests[lane].md5->impl_;
    impl.context.A = states[0][lane];
    impl.context.B = states[1][lane];
    impl.context.C = states[2][lane];
    impl.context.D = states[3][lane];
    impl.count(bytes);
    rests[lane].bytes = rests[lane].bytes.subspan(bytes);
  }
}

}  // namespace strata::digest
