// What a checker is found to have changed.
#include "blockdev/crash_test/trace/change_watcher.h"

#include "blockdev/crash_test/trace/call_format.h"
#include "tests/unit/trace/traced_folder.h"

namespace strata::crash_test {
namespace {

TEST(ChangeWatcher, ListsRangesAndNamesByInode) {
  const TracedFolder folder("mkdir d; for f in log cut map same d/old; do echo 12345 > $f; done");
  const auto number = [&](const std::string& name) {
    return hold_path(folder.plan.folder + "/" + name).info.st_ino;
  };
  const std::string checker =
      "echo a >> log; echo b >> log; truncate -s 2 cut; chmod 600 cut; mv d/old new; : >> same; "
      "cat same > ../copy; sync same; mkdir -p d; " +
      python_command("mmap.mmap(open('map', O_RDWR), 0)");
  const WatchedRun run = run_and_watch(folder.command(checker), folder.plan.folder).value();
  EXPECT_EQ(run.end.failure, "");
  const FolderChanges expected{
      .written = {{number("log"), {{6, 10}}}, {number("cut"), {{2, 2 + kTracedFileBytesMax}}}},
      .mapped = {number("map")},
      .attributes = {number("cut")},
      .names = {{number("d"), {"old"}}, {number("."), {"new"}}}};
  EXPECT_FALSE(run.changes.unknown);
  EXPECT_EQ(run.changes.written, expected.written);
  EXPECT_EQ(run.changes.mapped, expected.mapped);
  EXPECT_EQ(run.changes.attributes, expected.attributes);
  EXPECT_EQ(run.changes.names, expected.names);
}

TEST(ChangeWatcher, GivesUpWhenFilesLeaveTheFolder) {
  for (const char* checker : {"ln f ../f", "mv ../folder ../moved", "rm -r ../folder"}) {
    const TracedFolder folder("touch f");
    EXPECT_TRUE(run_and_watch(folder.command(checker), folder.plan.folder)->changes.unknown)
        << checker;
  }
}

}  // namespace
}  // namespace strata::crash_test
