// Damaged and hostile recordings of system calls.
#include <fcntl.h>

#include "blockdev/crash_test/trace/call_writer.h"
#include "tests/unit/trace/traced_folder.h"

namespace strata::crash_test {
namespace {

// Inode 1 is the folder "d", whose name is text 0. Inode 2 is a file and 3 a symbolic link.
Result<CallRecording> recording_with(const FileEvent& event, const std::string& text_1 = "name") {
  const testing::TempFolder folder;
  const UniqueFd file(open((folder / "recording").c_str(), O_RDWR | O_CREAT, 0600));
  CallWriter writer(file.get(), 16384);
  for (const uint32_t mode : {S_IFDIR, S_IFDIR, S_IFREG | S_ISUID}) writer.add_inode({mode});
  writer.add_inode({.mode = S_IFLNK, .link_target = "/"});
  const Dentry entry{kRootInode, writer.text("d")};
  EXPECT_EQ(writer.text(text_1), 1U);
  writer.add_event({.effect = Effect::kLink, .inode = 1, .to = entry});
  writer.begin(kMiB);
  writer.add_event(event);
  writer.finish({"\x1b"});
  return CallRecording::open(folder / "recording");
}

TEST(CallRecording, NamesStayWithinTheirFolder) {
  const FileEvent link{.effect = Effect::kLink, .inode = 2, .to = {1, 1}};
  const CallRecording sound = recording_with(link).value();
  EXPECT_EQ(sound.block_bytes, 16384U);
  EXPECT_EQ(sound.log.inodes[2].mode, uint32_t{S_IFREG});
  EXPECT_EQ(sound.unseen.at(0), "\\x1b");
  const std::string names[] = {
      "", ".", "..", "../x", "/x", std::string("..\0", 3), std::string(256, 'x')};
  for (const std::string& name : names) EXPECT_FALSE(recording_with(link, name).ok()) << name;
}

TEST(CallRecording, RefusesImpossibleEvents) {
  const FileEvent events[] = {
      {.effect = Effect::kLink, .inode = 2, .to = {3, 1}},  // below a symbolic link
      {.effect = Effect::kLink, .inode = 1, .to = {0, 1}},  // a folder's second name
      {.effect = Effect::kLink, .inode = 0, .to = {1, 1}},
      {.effect = Effect::kLink, .inode = 4, .to = {1, 1}},
      {.effect = Effect::kLink, .inode = 2, .to = {1, 9}},
      {.effect = Effect::kRename, .inode = 1, .from = {0, 0}, .to = {1, 1}},  // into itself
      {.effect = Effect::kUnlink, .inode = 2, .from = {0, 0}},
      {.effect = Effect::kWrite, .inode = 2, .length = 1},  // without data
      {.effect = Effect::kZero, .inode = 2, .offset = 1, .length = UINT64_MAX},
      {.effect = Effect::kResize, .inode = 3},
      {.effect = Effect::kAttributes, .inode = 3, .offset = S_IFDIR},
      {.effect = Effect::kSyncAll, .inode = 9},
      {.effect = Effect::kMark, .text = 9}};
  for (const FileEvent& event : events) EXPECT_FALSE(recording_with(event).ok()) << &event - events;
}

TEST(CallRecording, NoticesEachChangedOrMissingByte) {
  TracedFolder folder("echo 1 > f");
  folder.record("mv f g; echo one > ../marks");
  const std::string& path = folder.plan.recording;
  EXPECT_TRUE(is_call_recording(path));
  const std::string sound = whole_file(path);
  for (size_t at = 0; at < sound.size(); ++at) {
    std::string changed = sound;
    changed[at] ^= 1;
    for (const std::string& bytes : {changed, sound.substr(0, at), sound + sound[at]}) {
      std::filesystem::remove(path);
      std::ofstream(path) << bytes;
      EXPECT_EQ(CallRecording::open(path).error().code, Code::kCorrupt) << at;
    }
  }
}

}  // namespace
}  // namespace strata::crash_test
