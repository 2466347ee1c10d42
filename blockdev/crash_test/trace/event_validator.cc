// The rules for each effect. Names are replayed, so that the folders stay a tree.
#include "blockdev/crash_test/trace/event_validator.h"

#include <sys/stat.h>

#include <climits>

#include "blockdev/crash_test/trace/call_format.h"
#include "common/base/escape.h"

namespace strata::crash_test {
namespace {

bool leaves_unused_fields_empty(const FileEvent& event) {
  const Effect effect = event.effect;
  if (effect == Effect::kRename) return true;
  const bool has_inode = effect != Effect::kMark && effect != Effect::kSyncAll;
  return event.exchanged == kNoInode && (has_inode || event.inode == kNoInode) &&
         (effect == Effect::kUnlink || event.from == Dentry{}) &&
         (effect == Effect::kLink || event.to == Dentry{});
}

}  // namespace

bool EventValidator::accept(const FileEvent& event) {
  if (event.text >= log_.texts.size() || !leaves_unused_fields_empty(event) ||
      event.offset > kTracedFileBytesMax || event.length > kTracedFileBytesMax - event.offset ||
      (event.synchronous && event.effect != Effect::kWrite) ||
      (event.effect != Effect::kMark && !is_printable(event.text))) {
    return false;
  }
  const uint32_t type = type_of(event.inode);
  switch (event.effect) {
    case Effect::kWrite:
    case Effect::kZero:
    case Effect::kSyncRange:
      return type == S_IFREG && event.length > 0;
    case Effect::kResize:
      return type == S_IFREG;
    case Effect::kLink:
      return !parents_.contains(event.inode) && give_name(event.to, event.inode);
    case Effect::kUnlink:
      return take_name(event.from, event.inode);
    case Effect::kRename:
      return accept_rename(event);
    case Effect::kAttributes:
      return type != 0 && (event.offset & ~uint64_t{ALLPERMS}) == type &&
             event.length <= UINT32_MAX && event.position <= UINT32_MAX;
    case Effect::kSync:
      return type == S_IFREG || type == S_IFDIR;
    case Effect::kSyncAll:
      return true;
    case Effect::kMark:
      return log_.texts[event.text].find('\n') == std::string::npos;
  }
  return false;
}

// 0 if there is no such inode.
uint32_t EventValidator::type_of(InodeId inode) const {
  return inode < log_.inodes.size() ? log_.inodes[inode].mode & S_IFMT : 0;
}

bool EventValidator::is_valid_name(const Dentry& entry) const {
  if (type_of(entry.folder) != S_IFDIR || entry.name >= log_.texts.size()) return false;
  const std::string& name = log_.texts[entry.name];
  return !name.empty() && name.size() <= NAME_MAX && name != "." && name != ".." &&
         name.find('/') == std::string::npos;
}

bool EventValidator::is_printable(uint32_t text) {
  printable_.resize(log_.texts.size());
  if (!printable_[text]) printable_[text] = escape_text(log_.texts[text]) == log_.texts[text];
  return printable_[text];
}

bool EventValidator::take_name(const Dentry& entry, InodeId inode) {
  const auto taken = names_.extract(entry);
  return !taken.empty() && taken.mapped() == inode;
}

bool EventValidator::give_name(const Dentry& entry, InodeId inode) {
  if (!is_valid_name(entry) || type_of(inode) == 0 || inode == kRootInode) return false;
  names_[entry] = inode;
  if (type_of(inode) != S_IFDIR) return true;
  parents_[inode] = entry.folder;
  auto above = parents_.find(entry.folder);
  for (int depth = 0; above != parents_.end() && depth < kTracedDepthMax; ++depth) {
    above = parents_.find(above->second);
  }
  return above == parents_.end();  // else it lies within itself, or too deep
}

bool EventValidator::accept_rename(const FileEvent& event) {
  if (event.from == event.to || !take_name(event.from, event.inode)) return false;
  if (event.exchanged != kNoInode &&
      !(take_name(event.to, event.exchanged) && give_name(event.from, event.exchanged))) {
    return false;
  }
  return give_name(event.to, event.inode);
}

}  // namespace strata::crash_test
