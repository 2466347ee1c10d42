// Lets a test act between two calls that the code under test makes to its disk.
#pragma once

#include <gtest/gtest.h>

#include <functional>
#include <future>

#include "tests/disk/faulty_file_system.h"

namespace strata::tests {

// Runs `work` on another thread, and `act` before the call to `disk` that has this number, counted
// from 0. False: `work` made fewer calls, and `act` ran after it. Clears the disk's plan. Only
// calls whose path contains `path` count.
inline bool before_call(fault::FaultyFileSystem& disk, uint64_t number,
                        const std::function<void()>& work, const std::function<void()>& act,
                        const std::string& path = {}) {
  const fault::FaultRule held{.path_contains = path,
                              .effect = fault::Effect::kDelay,
                              .skip = number,
                              .times = 1,
                              .delay = fault::kMaxDelay};
  EXPECT_TRUE(disk.set_plan({.rules = {held}}).ok());
  const auto done = std::async(std::launch::async, work);
  while (done.wait_for(std::chrono::milliseconds(1)) != std::future_status::ready) {
    if (disk.rule_hits().front() > 0) break;
  }
  const bool reached = disk.rule_hits().front() > 0;
  act();
  disk.clear_plan();
  done.wait();
  return reached;
}

}  // namespace strata::tests
