// StateFolder: finds what differs between two states, and orders the changes.
#include "blockdev/crash_test/folder/state_folder.h"

#include "blockdev/crash_test/folder/file_patch.h"
#include "common/runtime/harness/worker.h"

namespace strata::crash_test {
namespace {

// A larger folder is searched for untraced changes after its first states, and then only as often
// as keeps this average.
constexpr uint64_t kSearchedNamesPerState = 2000;
constexpr uint64_t kFirstSearchedStates = 3;

// Null if neither has the key.
template <typename Key, typename Value>
const Value* find_in_layers(const std::map<Key, Value>& upper, const std::map<Key, Value>& lower,
                            const Key& key) {
  for (const auto* const layer : {&upper, &lower}) {
    if (const auto found = layer->find(key); found != layer->end()) return &found->second;
  }
  return nullptr;
}

template <typename Key, typename Value>
std::set<Key> keys_that_differ(const std::map<Key, Value>& one, const std::map<Key, Value>& other) {
  std::set<Key> out;
  for (const auto& [key, value] : one) {
    const auto found = other.find(key);
    if (found == other.end() || found->second != value) out.insert(key);
  }
  for (const auto& [key, value] : other) {
    if (!one.contains(key)) out.insert(key);
  }
  return out;
}

}  // namespace

StateFolder::StateFolder(const FolderModel& model, int recording, std::string folder,
                         std::string attic)
    : model_(model),
      recording_(recording),
      tree_(model.log(), std::move(folder), std::move(attic)) {}

Status StateFolder::show(FolderTree changes) {
  const FolderChanges foreign = std::exchange(foreign_, {});
  const bool is_first = shown_ == 0;
  bool reuses = !has_outsiders_ && !foreign.unknown;
  if (reuses && !is_first) reuses = undo(foreign).ok() && look_for_outsiders().ok();
  ++shown_;
  review_differences(changes);
  wanted_ = std::move(changes);
  if (reuses && is_first) reuses = take_over().ok();
  // An update fails if the folder is not as expected, as when a file has got a name outside it.
  if (reuses && update().ok()) return {};
  Status built = rebuild();
  foreign_.unknown = !built.ok();
  return built;
}

void StateFolder::review_differences(const FolderTree& next) {
  stale_names_.merge(keys_that_differ(wanted_.names, next.names));
  stale_files_.merge(keys_that_differ(wanted_.contents, next.contents));
  for (const InodeId inode : keys_that_differ(wanted_.attributes, next.attributes)) {
    tree_.unsettle(inode);
  }
}

void StateFolder::review_entries_of(InodeId folder) {
  for (const FolderTree* const layer : {&model_.base(), &std::as_const(wanted_)}) {
    for (auto entry = layer->names.lower_bound({folder, 0});
         entry != layer->names.end() && entry->first.folder == folder; ++entry) {
      stale_names_.insert(entry->first);
    }
  }
}

InodeId StateFolder::wanted_at(const Dentry& entry) const {
  const InodeId* const inode = find_in_layers(wanted_.names, model_.base().names, entry);
  return inode == nullptr ? kNoInode : *inode;
}

Status StateFolder::take_over() {
  const auto wanted = [this](const Dentry& entry) { return wanted_at(entry); };
  TRY_ASSIGN(const std::vector<InodeId> kept, tree_.take_over(wanted));
  for (const InodeId inode : kept) {
    review_entries_of(inode);
    stale_files_.insert(inode);
  }
  return {};
}

// A checker may leave the work to a process that it has not started, as `docker run` does.
Status StateFolder::look_for_outsiders() {
  const uint64_t interval = 1 + tree_.name_count() / kSearchedNamesPerState;
  if (shown_ > kFirstSearchedStates && shown_ % interval != 0) return {};
  TRY_ASSIGN(const bool undisturbed, tree_.is_undisturbed());
  if (undisturbed) return {};
  expect_outsiders();
  return Error(Code::kConflict, "another process has changed the folder");
}

Status StateFolder::rebuild() {
  TRY(tree_.reset());
  review_entries_of(kRootInode);
  return update();
}

Status StateFolder::undo(const FolderChanges& foreign) {
  const auto forget = [this](ino_t number, const FolderChanges::Ranges& ranges) {
    const InodeId file = tree_.inode_numbered(number);
    if (file == kNoInode) return;
    for (const auto& [start, end] : ranges) forget_bytes(tree_.content_of(file), start, end);
    tree_.unsettle(file);
    stale_files_.insert(file);
  };
  for (const auto& [number, ranges] : foreign.written) forget(number, ranges);
  for (const ino_t number : foreign.mapped) forget(number, {{0, UINT64_MAX}});
  for (const ino_t number : foreign.attributes) tree_.unsettle(tree_.inode_numbered(number));
  std::map<InodeId, std::set<std::string>> names;
  for (const auto& [number, changed] : foreign.names) {
    const InodeId folder = tree_.inode_numbered(number);
    if (folder != kNoInode) names[folder] = changed;
  }
  TRY_ASSIGN(std::set<Dentry> evicted, tree_.evict(names));
  stale_names_.merge(evicted);
  return {};
}

Status StateFolder::update() {
  TRY(update_names());
  TRY(update_contents());
  return tree_.settle([this](InodeId inode) -> const Inode& {
    const Inode* const changed =
        find_in_layers(wanted_.attributes, model_.base().attributes, inode);
    return changed == nullptr ? model_.log().inodes[inode] : *changed;
  });
}

// All wrong names go before the first right one comes, so swaps and cycles need no care.
Status StateFolder::update_names() {
  for (const Dentry& entry : stale_names_) {
    const InodeId present = tree_.inode_at(entry);
    if (present != kNoInode && present != wanted_at(entry)) TRY(tree_.take_name(entry));
  }
  // Each round reaches the folders that the one before has placed.
  for (bool placed_any = true; std::exchange(placed_any, false);) {
    for (const Dentry& entry : std::exchange(stale_names_, {})) {
      const InodeId inode = wanted_at(entry);
      if (inode == tree_.inode_at(entry) || !tree_.has(entry.folder)) continue;
      if (tree_.is_visible(entry.folder)) {
        TRY(attach(entry, inode));
        placed_any = true;
      } else {
        stale_names_.insert(entry);
      }
    }
  }
  return {};
}

Status StateFolder::attach(const Dentry& entry, InodeId inode) {
  TRY(harness::check_interrupt());
  if (!tree_.has(inode)) {
    review_entries_of(inode);
    stale_files_.insert(inode);
  } else if (S_ISDIR(model_.log().inodes[inode].mode)) {
    if (tree_.is_visible(inode)) {
      return Error(Code::kCorrupt, "the recording is damaged: it gives a folder two names");
    }
    if (!tree_.names_of(inode).empty()) {  // it lies within a folder in the attic
      const Dentry hidden = *tree_.names_of(inode).begin();
      TRY(tree_.take_name(hidden));
      stale_names_.insert(hidden);
    }
  }
  return tree_.add_name(entry, inode);
}

Status StateFolder::update_contents() {
  const FileContent empty;
  for (const InodeId file : std::exchange(stale_files_, {})) {
    if (!tree_.has(file) || !S_ISREG(model_.log().inodes[file].mode)) continue;
    if (!tree_.is_visible(file)) {
      stale_files_.insert(file);
      continue;
    }
    TRY(harness::check_interrupt());
    const FileContent* const content =
        find_in_layers(wanted_.contents, model_.base().contents, file);
    TRY(tree_.write(file, content == nullptr ? empty : *content, recording_));
  }
  return {};
}

}  // namespace strata::crash_test
