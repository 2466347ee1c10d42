// The sentences on what was not seen.
#include "blockdev/crash_test/trace/unseen.h"

#include <fmt/format.h>

namespace strata::crash_test {
namespace {

constexpr size_t kUnseenFilesShown = 3;

std::string unseen_sentence(Unseen what, const std::string& files) {
  switch (what) {
    case Unseen::kChangedFile:
      return fmt::format(
          "No traced call explains a change of {}, so it was recorded late and without its syncs. "
          "The workload must start every process that writes to the folder.",
          files);
    case Unseen::kUnreadableProcess:
      return "The calls of a process could not be read: it is a 32-bit program, or is not "
             "dumpable, as after setuid() without exec.";
    case Unseen::kMovedIn:
      return fmt::format(
          "The content of {} was written outside the folder, where a missing sync may not show.",
          files);
    case Unseen::kLeftOut:
      return fmt::format("The states lack devices and other filesystems: {}.", files);
    case Unseen::kXattr:
      return fmt::format("The states lack the extended attributes of {}.", files);
    case Unseen::kMappingOrder:
      return fmt::format(
          "Writes through mmap to {} were recorded as whole pages; what a page held between two "
          "system calls was not seen.",
          files);
    case Unseen::kMappingAtMarks:
      return fmt::format(
          "The mmap of {} was compared at each of its syncs, but is too large to compare at each "
          "mark.",
          files);
    case Unseen::kMappingLate:
      return fmt::format(
          "Some writes through mmap to {} had left the page cache, and were found only at the end.",
          files);
    case Unseen::kAioCompletion:
      return fmt::format(
          "Requests of libaio for {} count as complete at io_submit, so a missing wait for one was "
          "not seen.",
          files);
    case Unseen::kRingRefused:
      return "The workload was refused io_uring, so only the code that it uses without io_uring "
             "was tested.";
    case Unseen::kMappingSteps:
      return fmt::format("Writes through mmap to {} were not seen, so no cut lies between them.",
                         files);
    case Unseen::kAioSteps:
      return fmt::format("No cut lies between the writes of one io_submit to {}.", files);
    case Unseen::kRingSteps:
      return "The workload needs io_uring, whose writes were not seen, so no cut lies between "
             "them.";
  }
  return {};
}

}  // namespace

bool UnseenList::add(Unseen what, const std::string& file) {
  std::set<std::string>& files = files_[what];
  return files.size() <= kUnseenFilesShown && files.insert(file).second;
}

std::vector<std::string> UnseenList::sentences() const {
  std::vector<std::string> out;
  for (const auto& [what, files] : files_) {
    std::string list;
    size_t count = 0;
    for (const std::string& file : files) {
      if (++count > 1) list += count == files.size() ? " and " : ", ";
      list += count > kUnseenFilesShown ? "more" : fmt::format("`{}`", file);
    }
    out.push_back(unseen_sentence(what, list));
  }
  return out;
}

}  // namespace strata::crash_test
