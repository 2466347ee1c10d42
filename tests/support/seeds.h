// Seeds of random tests: the same in every plain run, printed, and repeatable.
//
//   STRATA_TEST_SEED=N        this one, once
//   STRATA_TEST_NEW_SEEDS=1   new ones
//   STRATA_TEST_SECONDS=N     new ones, and longer than CI does
//   STRATA_TEST_QUICK=1       a quarter of the usual time, as in a plain ./dev test outside CI
#pragma once

#include <gtest/gtest.h>

#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <string>

#include "common/base/parse.h"
#include "common/base/random.h"

namespace strata::tests {

// The number in the variable, else the other one.
[[nodiscard]] inline uint64_t number_from(const char* variable, uint64_t otherwise) {
  const char* const given = std::getenv(variable);
  return given != nullptr ? parse_u64(given).value() : otherwise;
}

inline constexpr uint64_t kFixedSeed = 1;

// Say it where a failure is told.
[[nodiscard]] inline uint64_t test_seed() {
  const bool draws = std::getenv("STRATA_TEST_NEW_SEEDS") != nullptr ||
                     std::getenv("STRATA_TEST_SECONDS") != nullptr;
  return number_from("STRATA_TEST_SEED", draws ? SystemRandom().next_u64() >> 32 : kFixedSeed);
}

// Calls run(seed) for one seed after the other until the time is over or a check has failed, and
// prints the last. The time is CPU time, so that a busy machine tries as many seeds as an idle one.
// Returns how many runs there were.
template <typename Run>
int for_seeds(uint64_t seconds, Run run) {
  const bool once = std::getenv("STRATA_TEST_SEED") != nullptr;
  const auto budget = static_cast<std::clock_t>(number_from("STRATA_TEST_SECONDS", seconds));
  const bool quick =
      std::getenv("STRATA_TEST_QUICK") != nullptr && std::getenv("STRATA_TEST_SECONDS") == nullptr;
  const std::clock_t end = std::clock() + budget * CLOCKS_PER_SEC / (quick ? 4 : 1);
  uint64_t seed = test_seed();
  int runs = 0;
  for (;; ++seed) {
    SCOPED_TRACE("STRATA_TEST_SEED=" + std::to_string(seed));
    run(seed);
    ++runs;
    if (::testing::Test::HasFailure() || once || std::clock() >= end) break;
  }
  std::printf("%d runs, up to STRATA_TEST_SEED=%llu\n", runs,
              static_cast<unsigned long long>(seed));
  return runs;
}

}  // namespace strata::tests
