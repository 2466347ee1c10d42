// The entries and limits of a recording of system calls; see docs/internals/recording-format.md.
#pragma once

#include <cstdint>
#include <string_view>

#include "blockdev/crash_test/model/call_log.h"
#include "common/base/bytes.h"

namespace strata::crash_test {

inline constexpr std::string_view kCallsMagic = "strata-record-3\n";

enum class CallEntry : uint32_t { kBlockSize = 1, kText, kInode, kEvent, kBegin, kUnseen, kEnd };

inline constexpr size_t kCallHeadBytes = 12;  // checksum, kind and length
inline constexpr size_t kInodeFieldsBytes = 12;
inline constexpr size_t kEventFieldsBytes = 54;

inline constexpr uint64_t kCallEntriesMax = uint64_t{1} << 24;
inline constexpr uint64_t kEventDataBytesMax = 8 * kMiB;
inline constexpr uint64_t kCallTextBytesMax = 4095;
inline constexpr uint64_t kAllCallTextsBytesMax = 256 * kMiB;  // with the targets of links
inline constexpr uint64_t kUnseenSentencesMax = 64;
inline constexpr uint64_t kTracedFileBytesMax = uint64_t{1} << 50;
inline constexpr int kTracedDepthMax = 256;  // of folders within folders

// Visits the fields that follow an event's effect and flag, in their stored order.
template <typename Event, typename Visit>
void for_event_numbers(Event& event, Visit visit) {
  for (auto* field : {&event.inode, &event.exchanged, &event.text, &event.from.folder,
                      &event.from.name, &event.to.folder, &event.to.name}) {
    visit(*field);
  }
  for (auto* field : {&event.offset, &event.length, &event.position}) visit(*field);
}

}  // namespace strata::crash_test
