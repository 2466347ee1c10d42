// fuzz-deps: common_net_http common_base
//
// A form from anywhere: the same parts whole and a byte at a time, and a boundary out of any
// header.
#include <cstdint>
#include <string>

#include "common/base/check.h"
#include "common/net/http/multipart.h"

namespace {

using strata::http::MultipartScanner;

struct Outcome {
  bool failed = false;
  bool ended = false;
  std::string text;
};

Outcome decode(std::string_view form, size_t piece_bytes, MultipartScanner::Lines lines) {
  Outcome out;
  MultipartScanner decoder("b", lines);
  for (size_t at = 0; at < form.size(); at += piece_bytes) {
    strata::Bytes input = strata::as_bytes(form.substr(at, piece_bytes));
    for (;;) {
      const auto event = decoder.next(input);
      if (!event.ok()) {
        out.failed = true;
        return out;
      }
      if (event->type == MultipartScanner::EventType::kNeedMore) break;
      if (event->type == MultipartScanner::EventType::kPart) {
        out.text += decoder.headers().get("content-disposition");
      }
      if (event->type == MultipartScanner::EventType::kPartEnd) out.text += '|';
      out.text += strata::as_text(event->data);
      if (event->type == MultipartScanner::EventType::kEnd) {
        out.ended = true;
        return out;
      }
    }
  }
  return out;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const auto boundary = strata::http::boundary_of(text, "multipart/form-data");
  if (boundary.ok()) CHECK(!boundary->empty());
  if (size == 0) return 0;
  for (const auto lines : {MultipartScanner::Lines::kCrLf, MultipartScanner::Lines::kAutoDetect}) {
    const Outcome whole = decode(text, size, lines);
    const Outcome cut = decode(text, 1, lines);
    CHECK(whole.failed == cut.failed && whole.ended == cut.ended);
    if (!whole.failed) CHECK(whole.text == cut.text);
  }
  return 0;
}
