// Lists of extents against plain bytes.
#include "objstore/object/extents.h"

#include <gtest/gtest.h>

#include <map>
#include <random>

#include "tests/support/seeds.h"

namespace strata::object {
namespace {

// What each byte is: nothing, or a byte of a blob.
using Model = std::vector<std::pair<uint8_t, uint64_t>>;

Segment extent(uint8_t blob, uint64_t bytes) {
  Segment made;
  made.size_bytes = bytes;
  if (blob == 0) return made;
  made.blob.emplace();
  made.blob->id.bytes[0] = std::byte{blob};
  made.blob->size_bytes = bytes;
  return made;
}

Model model_of(const Extents& extents) {
  Model model;
  for (const Segment& one : extents) {
    EXPECT_GT(one.size_bytes, 0u);
    for (uint64_t i = 0; i < one.size_bytes; ++i) {
      if (one.blob) {
        model.emplace_back(std::to_integer<uint8_t>(one.blob->id.bytes[0]), one.first + i);
      } else {
        model.emplace_back(0, 0);
      }
    }
  }
  return model;
}

std::vector<bool> flags(const std::vector<Extent>& runs, size_t size) {
  std::vector<bool> set(size);
  for (const Extent& run : runs) {
    for (uint64_t i = 0; i < run.length; ++i) set.at(run.first + i) = true;
  }
  return set;
}

TEST(Extents, are_what_bytes_would_be_after_any_changes) {
  std::mt19937_64 random(strata::tests::test_seed());
  for (int round = 0; round < 200; ++round) {
    Extents extents;
    Model model;
    uint8_t blob = 0;
    Extents before;
    Model model_before;
    for (int step = 0; step < 40; ++step) {
      const uint64_t size = model.size();
      const uint64_t first = random() % (size + 1);
      const uint64_t bytes = random() % 20 + 1;
      if (random() % 5 == 0) {
        resize_extents(extents, first + bytes);
        model.resize(first + bytes);
      } else if (first + bytes <= size || first == size) {
        blob = static_cast<uint8_t>(random() % 4 == 0 ? 0 : step + 1);
        put_extent(extents, first, extent(blob, bytes));
        model.resize(std::max(size, first + bytes));
        for (uint64_t i = 0; i < bytes; ++i) {
          model[first + i] = {blob, blob == 0 ? 0 : i};
        }
      }
      if (step == 20) {
        before = extents;
        model_before = model;
      }
      ASSERT_EQ(model_of(extents), model);
    }
    const Extent all{0, model.size()};
    std::vector<bool> written(model.size());
    std::vector<bool> changed(model.size());
    model_before.resize(model.size());
    for (size_t i = 0; i < model.size(); ++i) {
      written[i] = model[i].first != 0;
      changed[i] = model[i] != model_before[i];
    }
    EXPECT_EQ(flags(written_runs(extents, all), model.size()), written);
    std::vector<Extent> runs;
    for (const ChangedRun& run : changed_runs(before, extents, all)) {
      EXPECT_EQ(run.cleared, model[run.run.first].first == 0);
      runs.push_back(run.run);
    }
    EXPECT_EQ(flags(runs, model.size()), changed);
  }
}

TEST(Extents, joining_keeps_what_was_written_and_what_was_not) {
  Extents extents;
  resize_extents(extents, 100);
  for (uint8_t i = 0; i < 10; ++i) put_extent(extents, i * 10, extent(i + 1, i < 5 ? 10 : 5));
  store::BlobRef blob;
  blob.id.bytes[0] = std::byte{99};
  const Extents after = joined(extents, {5, 80}, blob, false);
  EXPECT_LT(after.size(), extents.size());
  EXPECT_EQ(written_runs(after, {0, 100}).size(), written_runs(extents, {0, 100}).size());
  EXPECT_EQ(joined(extents, {5, 80}, blob, true).size(), 5u);
}

TEST(Extents, come_back_from_their_record) {
  ObjectRecord record;
  record.marks.extents = true;
  record.size_bytes = 40;
  record.segments = {extent(1, 10), extent(0, 10), extent(2, 10), extent(3, 10)};
  record.segments[0].name = "block1";
  record.segments[2].blob_bytes = 30;
  record.segments[2].first = 20;
  record.segments[2].blob->size_bytes = 30;
  record.segments[3].name = "block2";
  const std::string bytes = encode(record);
  const ObjectRecord back = decode_object(bytes).value();
  EXPECT_EQ(encode(back), bytes);
  EXPECT_EQ(model_of(back.segments), model_of(record.segments));
  EXPECT_EQ(back.segments[3].name, "block2");
  for (size_t cut = 0; cut < bytes.size(); ++cut) {
    EXPECT_FALSE(decode_object(std::string_view(bytes).substr(0, cut)).ok());
  }
}

}  // namespace
}  // namespace strata::object
