// UnseenList: what a pass could not see of a workload, for its verdict.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace strata::crash_test {

enum class Unseen : uint8_t {
  kChangedFile,
  kUnreadableProcess,
  kMovedIn,
  kLeftOut,
  kXattr,
  kMappingOrder,
  kMappingAtMarks,
  kMappingLate,
  kAioCompletion,
  kRingRefused,
  // Of the pass `syscalls`:
  kMappingSteps,
  kAioSteps,
  kRingSteps,
};

class UnseenList {
 public:
  // file: safe to print. False if the list is as it was.
  bool add(Unseen what, const std::string& file = {});
  [[nodiscard]] bool has(Unseen what) const { return files_.contains(what); }
  // One for each kind, with the first few files.
  [[nodiscard]] std::vector<std::string> sentences() const;

 private:
  std::map<Unseen, std::set<std::string>> files_;
};

}  // namespace strata::crash_test
