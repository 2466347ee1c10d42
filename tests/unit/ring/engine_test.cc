#include "common/runtime/ring/engine.h"

#include <gtest/gtest.h>

#include "common/runtime/ring/ring.h"

namespace strata::ring {
namespace {

TEST(EngineTest, choices_are_read_and_engines_are_named) {
  EXPECT_EQ(parse_engine_choice("auto"), EngineChoice::kAuto);
  EXPECT_EQ(parse_engine_choice("uring"), EngineChoice::kUring);
  EXPECT_EQ(parse_engine_choice("threads"), EngineChoice::kThreads);
  EXPECT_EQ(parse_engine_choice("io_uring"), std::nullopt);
  EXPECT_EQ(engine_name(Engine::kUring), "io_uring");
  EXPECT_EQ(engine_name(Engine::kThreads), "threads");
}

TEST(EngineTest, the_choice_holds_and_has_a_reason) {
  const EngineInUse before = engine_in_use();
  ASSERT_TRUE(choose_engine(EngineChoice::kThreads).ok());
  EXPECT_EQ(engine_in_use().engine, Engine::kThreads);
  EXPECT_FALSE(engine_in_use().reason.empty());
  const std::unique_ptr<Ring> ring = Ring::create({}).value();
  // Only an io_uring has room for drivers.
  EXPECT_EQ(ring->reserve_driver_buffers(1).error().code, Code::kUnsupported);
  ASSERT_TRUE(
      choose_engine(before.engine == Engine::kUring ? EngineChoice::kAuto : EngineChoice::kThreads)
          .ok());
  EXPECT_EQ(engine_in_use().engine, before.engine);
}

}  // namespace
}  // namespace strata::ring
