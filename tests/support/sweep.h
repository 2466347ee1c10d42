// A sweep is a test that puts a fault or a power cut at one place after the other. A plain run
// tries a sample of the places, and `./dev test --sweeps` tries all. One thread.
//
//   STRATA_TEST_EXHAUSTIVE=1   every place
//   STRATA_TEST_STRIDE=N       every Nth, where places are taken in strides
//   STRATA_TEST_SLICE=N        only that slice, from 0, of a sweep that has slices
#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <cstdio>
#include <cstdlib>

#include "tests/support/seeds.h"

namespace strata::tests {

// ./dev test --sweeps shares the places of a long sweep among so many processes.
struct Slices {
  uint64_t count = 1;
};

// Declare it in the body of the test: that is how tools/sweeps.py finds the test.
class Sweep {
 public:
  explicit Sweep(Slices slices = {}) : slices_(slices.count) {}
  Sweep(const Sweep&) = delete;
  Sweep& operator=(const Sweep&) = delete;
  // Fails the test if nothing fired.
  ~Sweep() {
    std::printf("sweep: %zu places tried, %zu fired\n", tried_, fired_);
    EXPECT_TRUE(fired_ > 0 || ::testing::Test::HasFailure()) << "no fault or cut fired";
  }

  [[nodiscard]] bool whole() const { return whole_; }
  // From one place to the next; at least 1.
  [[nodiscard]] uint64_t stride(uint64_t of_sample, uint64_t of_whole = 1) const {
    return std::max<uint64_t>(1, number_from("STRATA_TEST_STRIDE", whole_ ? of_whole : of_sample));
  }
  // False if another process tries this place.
  [[nodiscard]] bool takes(uint64_t place) const {
    return place % slices_ == number_from("STRATA_TEST_SLICE", place % slices_);
  }
  // Once for each place. fired: what the test saw, such as that the power went off.
  void count(bool fired) {
    ++tried_;
    fired_ += fired ? 1 : 0;
  }

 private:
  const bool whole_ = std::getenv("STRATA_TEST_EXHAUSTIVE") != nullptr;
  const uint64_t slices_;
  size_t tried_ = 0;
  size_t fired_ = 0;
};

}  // namespace strata::tests
