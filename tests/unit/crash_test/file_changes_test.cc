// The comparison of a crash state's files with those of the uncut disk, on real folders.
#include "blockdev/crash_test/file_changes.h"

#include <gtest/gtest.h>
#include <sys/stat.h>

#include <filesystem>
#include <fstream>

#include "tests/support/temp_folder.h"

namespace strata::crash_test {
namespace {

using Lines = std::vector<std::string>;

class TestTree {
 public:
  TestTree(std::initializer_list<std::pair<std::string, std::string>> files) {
    for (const auto& [name, content] : files) {
      std::filesystem::create_directories(std::filesystem::path(folder / name).parent_path());
      std::ofstream(folder / name) << content;
    }
  }
  [[nodiscard]] FileList list(const ListLimits& limits = {}) const {
    return list_files(folder.path(), limits);
  }
  testing::TempFolder folder;
};

Lines lines_of(const FileChanges& changes) {
  Lines out;
  for (const FileChange& file : changes.files) {
    out.push_back(file.path + " " + std::string(change_name(file.change)) + ": " + file.detail);
  }
  return out;
}

TEST(FileChanges, each_kind_is_named_and_damage_comes_first) {
  const TestTree uncut{{"a/gone", "1"}, {"empty", "12"}, {"half", "1234"},
                       {"kind", "1"},   {"long", "1"},   {"mode", "1"},
                       {"other", "12"}, {"same", "1"},   {"zero", "12"}};
  const TestTree state{
      {"empty", ""}, {"half", "12"},  {"kind/x", ""}, {"long", "12"},
      {"mode", "1"}, {"other", "21"}, {"same", "1"},  {"zero", std::string(2, '\0')}};
  ASSERT_EQ(chmod((uncut.folder / "mode").c_str(), 0644), 0);
  ASSERT_EQ(chmod((state.folder / "mode").c_str(), 0600), 0);
  std::filesystem::create_symlink("/", uncut.folder / "link");
  std::filesystem::create_symlink(".", state.folder / "link");
  ASSERT_EQ(mkfifo((state.folder / "pipe").c_str(), 0600), 0);
  const FileChanges changes = compare_files(state.list(), uncut.list());
  EXPECT_EQ(lines_of(changes),
            (Lines{"empty empty: 2 B without the cut", "half short: 2 B; 4 B without the cut",
                   "kind different: a folder; 1 B without the cut",
                   "link different: another target", "long different: 2 B; 1 B without the cut",
                   "mode different: mode 600; 644 without the cut",
                   "other different: 2 B with other content", "zero different: 2 B of zeroes",
                   "a missing: a folder without the cut", "a/gone missing: 1 B without the cut",
                   "kind/x extra: 0 B; absent without the cut",
                   "pipe extra: a special file; absent without the cut"}));
  EXPECT_TRUE(changes.complete);
}

TEST(FileChanges, what_lost_writes_changed_is_told_from_what_came_later) {
  const FileList all_kept = TestTree{{"early", ""}, {"torn", "bb"}}.list();
  const FileChanges changes =
      compare_files(TestTree{{"early", ""}, {"torn", "ab"}}.list(),
                    TestTree{{"early", "1"}, {"torn", "bb"}}.list(), &all_kept);
  ASSERT_EQ(changes.files.size(), 2U);
  EXPECT_EQ(changes.files[0].path, "torn");
  EXPECT_TRUE(changes.files[0].by_lost_writes);
  EXPECT_FALSE(changes.files[1].by_lost_writes);
}

TEST(FileChanges, what_a_limit_leaves_out_is_not_called_a_change) {
  const TestTree tree{{"a", "1234"}, {"b", "1234"}, {"c/d/e", "1234"}};
  for (const ListLimits limits :
       {ListLimits{.files = 2}, ListLimits{.depth = 1}, ListLimits{.names_bytes = 4},
        ListLimits{.file_bytes = 3}, ListLimits{.content_bytes = 5}}) {
    for (const FileChanges& changes : {compare_files(tree.list(limits), tree.list()),
                                       compare_files(tree.list(), tree.list(limits))}) {
      EXPECT_EQ(lines_of(changes), Lines{});
      EXPECT_FALSE(changes.complete);
    }
  }
}

TEST(FileChanges, only_the_first_are_kept_and_all_are_counted) {
  const FileList state = TestTree{}.list();
  FileList uncut = state;
  for (size_t n = 0; n <= kFileChangesMax; ++n) uncut[std::to_string(n)].mode = S_IFREG;
  const FileChanges changes = compare_files(state, uncut);
  EXPECT_EQ(changes.files.size(), kFileChangesMax);
  EXPECT_EQ(changes.count, kFileChangesMax + 1);
}

TEST(FileChanges, only_a_damaged_structure_is_blamed_on_the_filesystem) {
  const FileList uncut = TestTree{{"a/b", "1"}}.list();
  FileList state = uncut;
  state.erase("a/b");
  state["a"] = {.error = EIO};
  EXPECT_EQ(lines_of(compare_files(state, uncut)), Lines{"a unreadable: Input/output error"});
  EXPECT_FALSE(shows_broken_filesystem(state));
  state["a"].error = EUCLEAN;
  EXPECT_TRUE(shows_broken_filesystem(state));
}

TEST(FileList, odd_names_stay_apart_and_survive_saving) {
  const TestTree tree{{"a\nb", ""}, {"a\\x0ab", ""}, {" \xff\x1b ", "1"}};
  const FileList files = tree.list();
  Lines names;
  for (const auto& [name, file] : files) names.push_back(name);
  EXPECT_EQ(names, (Lines{" \\xff\\x1b ", ".", "a\\x0ab", "a\\x5cx0ab"}));
  save_file_list(files, tree.folder / "list").value();
  EXPECT_TRUE(load_file_list(tree.folder / "list").value() == files);
}

TEST(FileList, a_partial_list_never_proves_that_nothing_was_touched) {
  const TestTree tree{{"a/b", "1"}};
  EXPECT_TRUE(proves_untouched(tree.list({.content_bytes = 0}), tree.list({.content_bytes = 0})));
  EXPECT_FALSE(proves_untouched(tree.list({.depth = 1}), tree.list({.depth = 1})));
}

}  // namespace
}  // namespace strata::crash_test
