// The MD5 compression function on vectors of four or eight lanes.
#include "common/base/digest/md5_lanes.h"

#include <cstring>

#define STRATA_INLINE __attribute__((always_inline)) inline

namespace strata::digest {
namespace {

// GCC and clang compile these to the registers that the target has: of SSE, AVX2 or NEON.
using Four = uint32_t __attribute__((vector_size(16)));
using Eight = uint32_t __attribute__((vector_size(32)));

template <typename Lanes>
constexpr size_t kCount = sizeof(Lanes) / sizeof(uint32_t);

// RFC 1321: the sines, and how far each step of a round rotates.
constexpr std::array<uint32_t, 64> kSines = {
    0xd76aa478, 0xe8c7b756, 0x242070db, 0xc1bdceee, 0xf57c0faf, 0x4787c62a, 0xa8304613, 0xfd469501,
    0x698098d8, 0x8b44f7af, 0xffff5bb1, 0x895cd7be, 0x6b901122, 0xfd987193, 0xa679438e, 0x49b40821,
    0xf61e2562, 0xc040b340, 0x265e5a51, 0xe9b6c7aa, 0xd62f105d, 0x02441453, 0xd8a1e681, 0xe7d3fbc8,
    0x21e1cde6, 0xc33707d6, 0xf4d50d87, 0x455a14ed, 0xa9e3e905, 0xfcefa3f8, 0x676f02d9, 0x8d2a4c8a,
    0xfffa3942, 0x8771f681, 0x6d9d6122, 0xfde5380c, 0xa4beea44, 0x4bdecfa9, 0xf6bb4b60, 0xbebfbc70,
    0x289b7ec6, 0xeaa127fa, 0xd4ef3085, 0x04881d05, 0xd9d4d039, 0xe6db99e5, 0x1fa27cf8, 0xc4ac5665,
    0xf4292244, 0x432aff97, 0xab9423a7, 0xfc93a039, 0x655b59c3, 0x8f0ccc92, 0xffeff47d, 0x85845dd1,
    0x6fa87e4f, 0xfe2ce6e0, 0xa3014314, 0x4e0811a1, 0xf7537e82, 0xbd3af235, 0x2ad7d2bb, 0xeb86d391};
constexpr int kRotations[4][4] = {
    {7, 12, 17, 22}, {5, 9, 14, 20}, {4, 11, 16, 23}, {6, 10, 15, 21}};

// The sine constants repeated in every lane, so that a step loads them without a broadcast.
template <typename Lanes>
struct Sines {
  alignas(Lanes) std::array<std::array<uint32_t, kCount<Lanes>>, 64> spread;
  constexpr Sines() : spread() {
    for (size_t step = 0; step < 64; ++step) spread[step].fill(kSines[step] - (step < 48 ? 0 : 1));
  }
};
template <typename Lanes>
constexpr Sines<Lanes> kSpreadSines;

// Loads N words at `offset` of each of the N lanes and transposes them: words[i] holds word i of
// every lane.
STRATA_INLINE void load_words(const std::byte* const* texts, size_t offset, Four* words) {
  Four rows[4];
  for (size_t lane = 0; lane < 4; ++lane) {
    std::memcpy(&rows[lane], texts[lane] + offset, sizeof(Four));
  }
  const Four a = __builtin_shufflevector(rows[0], rows[1], 0, 4, 1, 5);
  const Four b = __builtin_shufflevector(rows[2], rows[3], 0, 4, 1, 5);
  const Four c = __builtin_shufflevector(rows[0], rows[1], 2, 6, 3, 7);
  const Four d = __builtin_shufflevector(rows[2], rows[3], 2, 6, 3, 7);
  words[0] = __builtin_shufflevector(a, b, 0, 1, 4, 5);
  words[1] = __builtin_shufflevector(a, b, 2, 3, 6, 7);
  words[2] = __builtin_shufflevector(c, d, 0, 1, 4, 5);
  words[3] = __builtin_shufflevector(c, d, 2, 3, 6, 7);
}
STRATA_INLINE void load_words(const std::byte* const* texts, size_t offset, Eight* words) {
  for (size_t half = 0; half < 2; ++half) {
    Four low[4];
    Four high[4];
    load_words(texts, offset + half * sizeof(Four), low);
    load_words(texts + 4, offset + half * sizeof(Four), high);
    for (size_t i = 0; i < 4; ++i) {
      words[4 * half + i] = __builtin_shufflevector(low[i], high[i], 0, 1, 2, 3, 4, 5, 6, 7);
    }
  }
}

// Adds the round function (F, G, H or I). RFC 1321's formulas are rearranged, because b is the last
// operand to become available.
template <size_t kStep, typename Lanes>
STRATA_INLINE void add_mixture(Lanes& sum, const Lanes& b, const Lanes& c, const Lanes& d) {
  if constexpr (kStep < 16) sum += d ^ (b & (c ^ d));
  // The two halves share no bit, so one can be added before b is known.
  if constexpr (kStep >= 16 && kStep < 32) sum = (sum + (~d & c)) + (d & b);
  if constexpr (kStep >= 32 && kStep < 48) sum += b ^ (c ^ d);
  // ~x is -x - 1; the one is taken from the sine.
  if constexpr (kStep >= 48) sum -= c ^ (~b & d);
}

constexpr size_t word_of(size_t step) {
  switch (step / 16) {
    case 0:
      return step;
    case 1:
      return (5 * step + 1) % 16;
    case 2:
      return (3 * step + 5) % 16;
    default:
      return 7 * step % 16;
  }
}

template <size_t kStep, typename Lanes>
STRATA_INLINE void steps_from(Lanes* state, const Lanes* words) {
  if constexpr (kStep < 64) {
    // The four words rotate roles instead of being moved.
    Lanes& a = state[(64 - kStep) % 4];
    const Lanes& b = state[(65 - kStep) % 4];
    const Lanes& c = state[(66 - kStep) % 4];
    const Lanes& d = state[(67 - kStep) % 4];
    constexpr int kRotation = kRotations[kStep / 16][kStep % 4];
    Lanes sine;
    std::memcpy(&sine, kSpreadSines<Lanes>.spread[kStep].data(), sizeof sine);
    Lanes sum = a + (words[word_of(kStep)] + sine);
    add_mixture<kStep>(sum, b, c, d);
    a = b + ((sum << kRotation) | (sum >> (32 - kRotation)));
    steps_from<kStep + 1>(state, words);
  }
}

template <typename Lanes>
STRATA_INLINE void advance(Md5LaneStates& states, const Md5LaneTexts& texts, size_t blocks) {
  Lanes state[4];
  for (size_t i = 0; i < 4; ++i) std::memcpy(&state[i], states[i].data(), sizeof(Lanes));
  for (size_t block = 0; block < blocks; ++block) {
    Lanes words[16];
    for (size_t word = 0; word < 16; word += kCount<Lanes>) {
      load_words(texts.data(), block * kMd5BlockBytes + 4 * word, words + word);
    }
    const Lanes before[4] = {state[0], state[1], state[2], state[3]};
    steps_from<0>(state, words);
    for (size_t i = 0; i < 4; ++i) state[i] += before[i];
  }
  for (size_t i = 0; i < 4; ++i) std::memcpy(states[i].data(), &state[i], sizeof(Lanes));
}

#if defined(__x86_64__)
__attribute__((target("avx2"))) void four_avx2(Md5LaneStates& states, const Md5LaneTexts& texts,
                                               size_t blocks) {
  advance<Four>(states, texts, blocks);
}
__attribute__((target("avx2"))) void eight_avx2(Md5LaneStates& states, const Md5LaneTexts& texts,
                                                size_t blocks) {
  advance<Eight>(states, texts, blocks);
}
#endif

}  // namespace

void md5_lanes(Md5LaneStates& states, const Md5LaneTexts& texts, size_t lanes,
               size_t blocks) noexcept {
#if defined(__x86_64__)
  static const bool avx2 = __builtin_cpu_supports("avx2") != 0;
  if (avx2)
    return lanes <= 4 ? four_avx2(states, texts, blocks) : eight_avx2(states, texts, blocks);
#endif
  lanes <= 4 ? advance<Four>(states, texts, blocks) : advance<Eight>(states, texts, blocks);
}

}  // namespace strata::digest
