// The model of a folder after a power cut: its rules, the order of its states, and the diagnosis.
#include "blockdev/crash_test/model/folder_model.h"

#include <gtest/gtest.h>
#include <sys/stat.h>

#include <algorithm>
#include <span>

#include "blockdev/crash_test/model/assumptions.h"
#include "blockdev/crash_test/model/cut_picker.h"
#include "blockdev/crash_test/model/diagnosis.h"
#include "common/base/fault_sampling.h"

namespace strata::crash_test {
namespace {

// A workload in the folders "a" and "b". Blocks have four bytes; zeroes read as '_'.
class ModelledFolder : public ::testing::Test {
 protected:
  using Texts = std::set<std::string>;

  ModelledFolder() {
    log_.inodes.push_back({S_IFDIR});
    create("a", S_IFDIR);
    create("b", S_IFDIR);
    create("a/f");
    write("a/f", 0, "oooooooo");
    create("b/log");
    log_.setup = std::exchange(log_.workload, {});
  }

  void create(const std::string& path, uint32_t type = S_IFREG) {
    inodes_[path] = static_cast<InodeId>(log_.inodes.size());
    log_.inodes.push_back({type});
    add(Effect::kLink, "create", path).to = entry(path);
  }
  FileEvent& write(const std::string& path, uint64_t offset, const std::string& bytes) {
    FileEvent& event = add(Effect::kWrite, "write", path);
    event.offset = offset;
    event.length = bytes.size();
    event.position = data_.size();
    data_ += bytes;
    return event;
  }
  void rename(const std::string& from, const std::string& to) {
    FileEvent& event = add(Effect::kRename, "rename", from);
    event.from = entry(from);
    event.to = entry(to);
    inodes_[to] = event.inode;
  }
  void remove(const std::string& path) { add(Effect::kUnlink, "unlink", path).from = entry(path); }
  void sync(const std::string& path) { add(Effect::kSync, "fsync", path); }
  void mark(const std::string& line = "3") { log_.workload.push_back({.text = text(line)}); }
  FileEvent& add(Effect effect, const std::string& call, const std::string& path) {
    return log_.workload.emplace_back(FileEvent{
        .effect = effect, .inode = inodes_.at(path), .text = text(call + "(" + path + ")")});
  }

  // In the state that is being checked; "-" if the file is missing.
  std::string read(const std::string& path) {
    const auto name = tree_.names.find(entry(path));
    if (name == tree_.names.end() || name->second == kNoInode) return "-";
    const FileContent& file = tree_.contents[name->second];
    std::string out(file.size, '_');
    for (const auto& [offset, piece] : file.extents.pieces()) {
      out.replace(offset, piece.length, data_, piece.position, piece.length);
    }
    return out;
  }
  [[nodiscard]] size_t marks() const { return marks_; }

  // What the files hold in all states with at least that many marks.
  Texts seen(const std::vector<std::string>& paths, size_t marks_min = 0, uint64_t block = 4) {
    const FolderModel model(log_, block);
    CutPicker picker(model, 1);
    Texts out;
    while (const auto picked = picker.next()) {
      enter(model, *parse_cut(cut_name(picked->cut)));
      std::string all;
      for (const std::string& path : paths) all += " " + read(path);
      if (marks_ >= marks_min) out.insert(all.substr(1));
    }
    return out;
  }

  // The findings of all failures among the first states.
  Texts findings(const std::function<bool()>& is_good, int states = 100, uint64_t seed = 1) {
    const FolderModel model(log_, 4);
    const FailsAfter fails = [&](const FolderCut& cut) -> Result<bool> {
      enter(model, cut);
      return !is_good();
    };
    CutPicker picker(model, seed);
    Texts out;
    for (auto picked = picker.next(); picked && states > 0; picked = picker.next(), --states) {
      if (!*fails(picked->cut)) continue;
      const Result<Diagnosis> found = diagnose_cut(model, picked->cut, fails);
      if (!found.ok()) return {found.error().message};
      EXPECT_TRUE(*fails(found->cut));
      out.insert(std::string(flaw_name(found->flaw)) + ": " + found->finding);
    }
    return out;
  }
  Texts findings_of_save() {
    return findings(
        [this] { return read("a/f") == "nnnnnnnn" || (marks_ == 0 && read("a/f") == "oooooooo"); });
  }
  [[nodiscard]] std::string assumption() const { return describe_assumption(FolderModel(log_, 4)); }

 private:
  uint32_t text(const std::string& wanted) {
    const auto index = std::ranges::find(log_.texts, wanted) - log_.texts.begin();
    if (index == std::ssize(log_.texts)) log_.texts.push_back(wanted);
    return static_cast<uint32_t>(index);
  }
  Dentry entry(const std::string& path) {
    const size_t slash = path.rfind('/');
    if (slash == std::string::npos) return {kRootInode, text(path)};
    return {inodes_.at(path.substr(0, slash)), text(path.substr(slash + 1))};
  }
  void enter(const FolderModel& model, const FolderCut& cut) {
    FolderState state = model.state_after(cut);
    marks_ = state.marks;
    tree_ = std::move(state.changes);
    tree_.names.insert(model.base().names.begin(), model.base().names.end());
    tree_.contents.insert(model.base().contents.begin(), model.base().contents.end());
  }

  CallLog log_;
  std::string data_;
  std::map<std::string, InodeId> inodes_{{".", kRootInode}};
  FolderTree tree_;
  size_t marks_ = 0;
};

TEST_F(ModelledFolder, a_write_tears_at_blocks_until_it_is_synced) {
  write("a/f", 2, "nnnn");
  sync("a/f");
  mark();
  EXPECT_EQ(seen({"a/f"}), (Texts{"oooooooo", "oonnoooo", "oooonnoo", "oonnnnoo"}));
  EXPECT_EQ(seen({"a/f"}, 0, 8), (Texts{"oooooooo", "oonnnnoo"}));
  EXPECT_EQ(seen({"a/f"}, 1), Texts{"oonnnnoo"});
}

TEST_F(ModelledFolder, writes_to_one_block_keep_their_order) {
  write("a/f", 0, "1");
  write("a/f", 3, "2");
  EXPECT_EQ(seen({"a/f"}), (Texts{"oooooooo", "1ooooooo", "1oo2oooo"}));
}

TEST_F(ModelledFolder, only_a_later_append_leaves_a_hole) {
  write("b/log", 0, "11112222");
  write("b/log", 8, "3");
  EXPECT_EQ(seen({"b/log"}),
            (Texts{"", "1111", "11112222", "111122223", "1111____3", "________3"}));
}

TEST_F(ModelledFolder, a_synchronous_write_covers_only_itself) {
  write("a/f", 0, "1");
  write("a/f", 4, "2").synchronous = true;
  mark();
  EXPECT_EQ(seen({"a/f"}, 1), (Texts{"oooo2ooo", "1ooo2ooo"}));
}

TEST_F(ModelledFolder, msync_covers_only_its_range) {
  write("a/f", 0, "1");
  write("a/f", 4, "2");
  add(Effect::kSyncRange, "msync", "a/f").length = 4;
  mark();
  EXPECT_EQ(seen({"a/f"}, 1), (Texts{"1ooooooo", "1ooo2ooo"}));
}

TEST_F(ModelledFolder, a_new_name_needs_the_sync_of_its_own_folder) {
  create("a/new");
  write("a/new", 0, "n");
  sync("a/new");
  sync("b");
  mark();
  sync("a");
  mark();
  EXPECT_EQ(seen({"a/new"}, 1), (Texts{"-", "n"}));
  EXPECT_EQ(seen({"a/new"}, 2), Texts{"n"});
  EXPECT_EQ(assumption(), "");
}

TEST_F(ModelledFolder, a_checkpoint_keeps_a_new_name_and_the_verdict_says_so) {
  create("c", S_IFDIR);
  create("a/table");
  create("a/index");
  sync("a/index");
  for (const char* folder : {".", "b", "c", "b", "b"}) sync(folder);  // only `b` is unchanged
  mark();
  for (const char* folder : {".", "b", "c"}) sync(folder);
  sync("a/table");
  mark();
  EXPECT_TRUE(seen({"a/index"}, 1).contains("-"));
  EXPECT_EQ(seen({"a/table", "a/index"}, 2), Texts{" "});
  EXPECT_NE(assumption().find("`a/table`"), std::string::npos);
}

TEST_F(ModelledFolder, unsynced_names_and_sizes_keep_their_order) {
  create("a/object");
  create("b/ref");
  write("b/log", 0, "x");
  EXPECT_EQ(seen({"a/object", "b/ref", "b/log"}), (Texts{"- - ", " - ", "  ", "  x"}));
}

TEST_F(ModelledFolder, a_rename_is_atomic_if_its_target_folder_is_synced) {
  rename("a/f", "a/g");
  rename("a/g", "b/f");
  sync("b");
  EXPECT_EQ(seen({"a/f", "a/g", "b/f"}), (Texts{"oooooooo - -", "- oooooooo -", "- - oooooooo"}));
}

TEST_F(ModelledFolder, a_rename_can_lose_both_names_if_only_its_source_is_synced) {
  rename("a/f", "b/f");
  sync("a");
  EXPECT_TRUE(seen({"a/f", "b/f"}).contains("- -"));
  sync("b");
  EXPECT_EQ(seen({"a/f", "b/f"}), (Texts{"oooooooo -", "- oooooooo"}));
}

TEST_F(ModelledFolder, a_removed_folder_was_emptied_first) {
  rename("a/f", "b/f");
  remove("a");
  sync(".");
  mark();
  EXPECT_EQ(seen({"b/f"}, 1), Texts{"oooooooo"});
}

TEST_F(ModelledFolder, names_the_missing_fsync_of_a_folder) {
  create("a/new");
  write("a/new", 0, "nnnnnnnn");
  sync("a/new");
  rename("a/new", "a/f");
  write("b/log", 0, "saved");
  mark();
  EXPECT_EQ(
      findings_of_save(),
      Texts{"folder_not_synced: `f` was renamed into `a`, but `a` was not synced before mark 3"});
}

TEST_F(ModelledFolder, names_the_missing_fsync_of_a_file) {
  write("b/log", 0, "saving");
  create("a/new");
  write("a/new", 0, "nnnnnnnn");
  rename("a/new", "a/f");
  sync("a");
  mark();
  EXPECT_EQ(
      findings_of_save(),
      Texts{
          "file_not_synced: `a/new` was written, but `a/new` was not synced before rename(a/new)"});
}

TEST_F(ModelledFolder, names_a_change_that_is_not_atomic) {
  add(Effect::kResize, "truncate", "a/f");
  write("a/f", 0, "nnnnnnnn");
  sync("a/f");
  mark();
  EXPECT_EQ(findings_of_save(), Texts{"not_atomic: the change of `a/f` is not atomic: the cut fell "
                                      "after truncate(a/f) and before write(a/f)"});
}

TEST_F(ModelledFolder, names_a_torn_write_also_if_it_is_synchronous) {
  write("a/f", 0, "nnnnnnnn").synchronous = true;
  mark();
  EXPECT_EQ(
      findings_of_save(),
      Texts{"torn_write: a write of 8 bytes to `a/f` is not atomic: it was torn into blocks of 4"});
}

TEST_F(ModelledFolder, the_one_unsynced_commit_comes_first_beside_a_file_that_is_never_synced) {
  for (uint64_t commit = 1; commit <= 1000; ++commit) {
    write("a/f", 0, "x");
    write("b/log", commit - 1, "c");
    if (commit != 500) sync("b/log");
    mark(std::to_string(commit));
  }
  for (uint64_t seed = 1; seed <= 5; ++seed) {
    EXPECT_EQ(
        findings([this] { return read("b/log").size() >= marks(); }, 1, seed),
        Texts{"file_not_synced: `b/log` was written, but `b/log` was not synced before mark 500"});
  }
}

TEST_F(ModelledFolder, the_one_unsynced_commit_comes_early_among_threads) {
  std::vector<std::string> promised;
  std::map<std::string, uint64_t> steps;
  for (uint64_t turn = 0; turn < 3000; ++turn) {
    const std::string path = std::string("b/") + "wxyz"[mix_bits(turn) % 4];
    const uint64_t step = steps[path]++;
    if (step == 0) {
      create(path);
      sync("b");
    }
    if (step % 3 == 0) write(path, step / 3, "c");
    if (step % 3 == 1 && (path != "b/x" || step != 301)) sync(path);
    if (step % 3 == 2) mark(promised.emplace_back(path));
  }
  const auto is_good = [&] {
    return std::ssize(read("b/x")) >= std::ranges::count(std::span(promised).first(marks()), "b/x");
  };
  for (uint64_t seed = 1; seed <= 5; ++seed) EXPECT_EQ(findings(is_good, 12, seed).size(), 1U);
}

TEST_F(ModelledFolder, an_untraced_change_is_not_blamed_on_the_program) {
  mark();
  add(Effect::kResize, "unseen", "a/f");
  EXPECT_EQ(findings([this] { return marks() == 0 || read("a/f").empty(); }),
            Texts{"the change of `a/f` was not traced, so this may be a false alarm"});
}

TEST(FolderCutName, bad_names_are_refused) {
  for (const char* name : {"", "5", "5:", "5:none:", "5:all:0-1", "5:random", "5:none:3-2",
                           "5:none:1-6", "5:later:1", "x:all"}) {
    EXPECT_FALSE(parse_cut(name).ok()) << name;
  }
}

}  // namespace
}  // namespace strata::crash_test
