// CutPicker: the order in which power cuts are tried. It depends only on the log and the seed.
//
// Thread rule: one thread.
#pragma once

#include <array>
#include <deque>
#include <optional>
#include <random>
#include <set>

#include "blockdev/crash_test/model/folder_model.h"

namespace strata::crash_test {

struct PickedCut {
  FolderCut cut;
  FolderState state;
};

class CutPicker {
 public:
  // The model outlives it.
  CutPicker(const FolderModel& model, uint64_t seed);
  // A cut whose state or last mark differs from all earlier ones; nullopt when it finds no more.
  [[nodiscard]] std::optional<PickedCut> next();

 private:
  [[nodiscard]] PickedCut take_from(std::deque<FolderCut>& cuts);
  [[nodiscard]] PickedCut draw_cut();

  const FolderModel& model_;
  std::mt19937_64 random_;
  std::array<std::deque<FolderCut>, 5> planned_;  // by kind; they take turns
  size_t turn_ = 0;
  std::set<uint64_t> seen_;
};

}  // namespace strata::crash_test
