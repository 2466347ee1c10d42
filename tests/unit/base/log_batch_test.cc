#include "common/base/log_batch.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <regex>
#include <string>

namespace strata::log {
namespace {

template <typename Action>
std::string logged_by(Action action) {
  testing::internal::CaptureStderr();
  action();
  const std::regex time(R"(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z)");
  return std::regex_replace(testing::internal::GetCapturedStderr(), time, "T");
}

void note(int number) {
  write_batched(Level::kWarning, "note", {{"n", number}});
}

TEST(LogBatch, keeps_lines_until_it_is_flushed_or_ends) {
  auto batch = std::make_unique<Batch>();
  EXPECT_EQ(logged_by([] { note(1), note(2); }), "");
  EXPECT_EQ(logged_by([&] { batch->flush(); }), "T warning note n=1\nT warning note n=2\n");
  EXPECT_EQ(logged_by([&] { note(3), batch.reset(); }), "T warning note n=3\n");
  EXPECT_EQ(logged_by([] { note(4); }), "T warning note n=4\n");
}

TEST(LogBatch, lets_no_other_line_overtake) {
  const Batch batch;
  EXPECT_EQ(logged_by([] { note(1), error("failed"); }), "T warning note n=1\nT error failed\n");
}

TEST(LogBatch, keeps_few_lines_and_writes_whole_ones) {
  Batch batch;
  const std::string text = logged_by([] {
    for (int i = 0; i < 1000; ++i) note(i);
  });
  EXPECT_GT(std::ranges::count(text, '\n'), 900);
  EXPECT_TRUE(text.ends_with('\n'));
  EXPECT_EQ(std::ranges::count(text + logged_by([&] { batch.flush(); }), '\n'), 1000);
}

TEST(LogBatch, has_the_level_and_format_of_the_log) {
  Batch batch;
  start(Level::kWarning, Format::kJson);
  const std::string text = logged_by([&] {
    write_batched(Level::kInfo, "unwanted", {});
    note(1);
    batch.flush();
  });
  start(Level::kWarning, Format::kHuman);
  EXPECT_EQ(text, "{\"time\":\"T\",\"level\":\"warning\",\"event\":\"note\",\"n\":1}\n");
}

}  // namespace
}  // namespace strata::log
