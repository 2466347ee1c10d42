// fuzz-deps: blockdev_export_qemu common_base
// Whatever qemu-nbd sends, and in whichever pieces, each command ends at most once, and one that
// succeeds has its answer.
#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>

#include "blockdev/export/qemu/reply_parser.h"
#include "common/base/check.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace strata;
  for (const size_t step : {size_t{1}, size_t{7}, size}) {
    ByteVector block(8);
    std::array<qemu::Exchange, 3> commands = {
        {{.command = nbd::Command::kRead, .length = 8, .data = block, .awaited = true},
         {.command = nbd::Command::kBlockStatus, .length = 512, .awaited = true},
         {.command = nbd::Command::kFlush, .awaited = true}}};
    qemu::ReplyParser parser(commands, {});
    size_t ended = 0;
    for (size_t at = 0; at < size; at += step) {
      Bytes piece(reinterpret_cast<const std::byte*>(data) + at, std::min(step, size - at));
      while (const qemu::Exchange* const one = parser.feed(piece)) {
        ++ended;
        CHECK(one->error != 0 || one->answered || one->command == nbd::Command::kFlush);
        CHECK(one->extent.length <= one->length);
      }
      CHECK(piece.empty() || parser.broken());
    }
    CHECK(ended <= commands.size());
  }
  return 0;
}
