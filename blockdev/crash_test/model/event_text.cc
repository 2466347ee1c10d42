// Paths of inodes, and excerpts of a workload.
#include "blockdev/crash_test/model/event_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <span>

#include "blockdev/crash_test/model/effects.h"
#include "common/base/escape.h"

namespace strata::crash_test {
namespace {

constexpr size_t kShownPathBytesMax = 1024;
constexpr size_t kShownMarkBytesMax = 100;
constexpr uint64_t kCallsBefore = 3;
constexpr uint64_t kCallsAfter = 2;

std::string excerpt_line(const CallLog& log, const FolderState& state, uint64_t index) {
  const FileEvent& event = log.workload[index];
  std::string out = fmt::format("{:>5}  {}", index + 1, event_text(log, index));
  if (changes_bytes(event)) out += fmt::format(", {} B at {}", event.length, event.offset);
  const auto lost = std::ranges::find(state.lost, index, &LostEvent::index);
  if (lost != state.lost.end()) out += lost->kept_bytes > 0 ? "  <- torn" : "  <- lost";
  return out;
}

}  // namespace

InodePaths::InodePaths(const CallLog& log, uint64_t point)
    : log_(log), entries_(log.inodes.size()) {
  for (const auto events : {std::span(log.setup), std::span(log.workload).first(point)}) {
    for (const FileEvent& event : events) {
      if (event.effect != Effect::kLink && event.effect != Effect::kRename) continue;
      entries_[event.inode] = event.to;
      if (event.exchanged != kNoInode) entries_[event.exchanged] = event.from;
    }
  }
  for (const FileEvent& event : std::span(log.workload).subspan(point)) {
    if (event.effect == Effect::kLink && entries_[event.inode].folder == kNoInode) {
      entries_[event.inode] = event.to;
    }
  }
}

std::string InodePaths::of(InodeId inode) const {
  std::string out;
  for (; inode != kRootInode && out.size() < kShownPathBytesMax; inode = entries_[inode].folder) {
    if (inode == kNoInode || entries_[inode].folder == kNoInode) return "(a file without a name)";
    out.insert(0, "/" + name_of(entries_[inode]));
  }
  return out.empty() ? "." : out.substr(1);
}

std::string InodePaths::name_of(const Dentry& entry) const {
  return escape_text(log_.texts[entry.name]);
}

std::string event_text(const CallLog& log, uint64_t index) {
  if (index >= log.workload.size()) return "the workload's end";
  const std::string& text = log.texts[log.workload[index].text];
  if (log.workload[index].effect != Effect::kMark) return escape_text(text);
  return "mark " + escape_text(text.substr(0, kShownMarkBytesMax));
}

std::vector<std::string> calls_around(const FolderModel& model, const FolderCut& cut,
                                      uint64_t culprit) {
  const CallLog& log = model.log();
  std::set<uint64_t> shown;
  for (const uint64_t point : {culprit + 1, cut.point}) {
    const uint64_t end = std::min<uint64_t>(point + kCallsAfter, log.workload.size());
    for (uint64_t at = point - std::min(point, kCallsBefore + 1); at < end; ++at) shown.insert(at);
  }
  const FolderState state = model.state_after(cut);
  constexpr const char* kCutLine = "       -- power cut --";
  std::vector<std::string> out;
  if (cut.point == 0) out.emplace_back(kCutLine);
  for (const uint64_t index : shown) {
    if (index != *shown.begin() && !shown.contains(index - 1)) out.emplace_back("       ...");
    out.push_back(excerpt_line(log, state, index));
    if (index + 1 == cut.point) out.emplace_back(kCutLine);
  }
  return out;
}

}  // namespace strata::crash_test
