// A ring, a file and a pipe, and operations that remember how they ended.
#pragma once

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sys/mman.h>
#include <unistd.h>

#include <cerrno>
#include <memory>
#include <optional>

#include "common/base/unique_fd.h"
#include "common/runtime/ring/ring.h"

namespace strata::ring {

// An operation that remembers its result.
struct Recorded : Operation {
  Recorded() : Operation{&Recorded::finish} {}
  static void finish(Operation& self, int32_t result) noexcept {
    auto& recorded = static_cast<Recorded&>(self);
    CHECK(!recorded.result.has_value(), "completed twice");
    recorded.result = result;
  }
  std::optional<int32_t> result;
};

class RingTest : public ::testing::Test {
 protected:
  void SetUp() override {
    file_ = UniqueFd(::memfd_create("strata_ring_test", MFD_CLOEXEC));
    ASSERT_TRUE(file_.valid());
    int fds[2];
    ASSERT_EQ(::pipe2(fds, O_CLOEXEC), 0);
    reader_ = UniqueFd(fds[0]);
    writer_ = UniqueFd(fds[1]);
  }
  int32_t wait(Recorded& op) {
    while (!op.result.has_value()) CHECK(ring_->run_once(Deadline::never()).ok());
    return *op.result;
  }
  static Deadline past() { return Deadline::at(SteadyTime::min()); }

  std::unique_ptr<Ring> ring_ = Ring::create({.entries = 8}).value();
  UniqueFd file_;
  UniqueFd reader_;
  UniqueFd writer_;
};

}  // namespace strata::ring
