// fuzz-deps: blockdev_crash_test_trace blockdev_crash_test_model common_base_digest common_base
//
// A recording of system calls: in what is accepted, names stay within their folder and data within
// the file. The input is a list of changes to a sound recording, three bytes each: where, and the
// new byte. The checksums are put right, so that what lies behind them is reached.
#include <sys/mman.h>
#include <sys/stat.h>

#include <cstddef>
#include <cstdint>
#include <string>

#include "blockdev/crash_test/model/folder_model.h"
#include "blockdev/crash_test/trace/call_recording.h"
#include "blockdev/crash_test/trace/call_writer.h"
#include "blockdev/crash_test/trace/recording_io.h"
#include "common/base/check.h"
#include "common/base/digest/crc32c.h"

namespace {

using namespace strata;
using namespace strata::crash_test;

ByteVector write_sound_recording(int file) {
  CallWriter writer(file, 512);
  for (const uint32_t mode : {S_IFDIR, S_IFDIR, S_IFREG}) writer.add_inode({mode});
  writer.add_inode({.mode = S_IFLNK, .link_target = "/"});
  const Dentry first{kRootInode, writer.text(".a")};
  const Dentry second{1, writer.text("b")};
  writer.add_event({.effect = Effect::kLink, .inode = 1, .to = {kRootInode, second.name}});
  writer.begin(kMiB);
  writer.add_event({.effect = Effect::kLink, .inode = 2, .to = first});
  writer.add_event({.effect = Effect::kWrite, .inode = 2, .offset = 510, .length = 4},
                   as_bytes("data"));
  writer.add_event({.effect = Effect::kZero, .inode = 2, .length = 511});
  writer.add_event({.effect = Effect::kRename, .inode = 2, .from = first, .to = second});
  writer.add_event({.effect = Effect::kSync, .inode = 1});
  writer.add_mark("mark");
  writer.add_event({.effect = Effect::kUnlink, .inode = 2, .from = second});
  writer.finish({"Unseen."});
  ByteVector bytes(static_cast<size_t>(lseek(file, 0, SEEK_END)));
  writer.read(0, bytes);
  return bytes;
}

void seal_entries(MutableBytes rest) {
  for (uint32_t checksum = 0; rest.size() >= kCallHeadBytes;) {
    const size_t length = kCallHeadBytes + load_little<uint32_t>(rest.data() + 8);
    if (length > rest.size()) return;
    checksum = digest::crc32c(rest.subspan(4, length - 4), checksum);
    store_little(rest.data(), checksum);
    rest = rest.subspan(length);
  }
}

void check_tree(const CallRecording& recording, const FolderTree& tree) {
  for (const auto& [entry, inode] : tree.names) {
    const std::string& name = recording.log.texts.at(entry.name);
    CHECK(S_ISDIR(recording.log.inodes.at(entry.folder).mode) && name != ".." &&
              name.find('/') == std::string::npos,
          "a name stays within its folder");
  }
  for (const auto& [inode, content] : tree.contents) {
    for (const auto& [offset, piece] : content.extents.pieces()) {
      CHECK(piece.position + piece.length <= recording.bytes, "data lies within the recording");
    }
  }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const UniqueFd file(memfd_create("recording", MFD_CLOEXEC));
  ByteVector bytes = write_sound_recording(file.get());
  for (size_t at = 0; at + 3 <= size; at += 3) {
    bytes[(data[at] * size_t{256} + data[at + 1]) % bytes.size()] = std::byte{data[at + 2]};
  }
  seal_entries(MutableBytes(bytes).subspan(kCallsMagic.size()));
  write_both(file.get(), 0, bytes, {}).value();
  const auto recording = CallRecording::open("/proc/self/fd/" + std::to_string(file.get()));
  CHECK(recording.ok() || size >= 3, "the sound recording is accepted");
  if (!recording.ok()) return 0;
  const FolderModel model(recording->log, recording->block_bytes);
  check_tree(*recording, model.base());
  const uint64_t end = recording->log.workload.size();
  check_tree(*recording, model.state_after(FolderCut::without_loss(end)).changes);
  check_tree(*recording, model.state_after({.point = end}).changes);
  return 0;
}
