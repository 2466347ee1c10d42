// Encodes in an upload id whether the key had an object, and compares that with its current state.
#include "objstore/object/upload_start.h"

#include <optional>
#include <string>

#include "common/base/bytes.h"
#include "common/base/codec/text.h"

namespace strata::object {
namespace {

// Three bytes, so that an id from before the mark existed matches by chance once in 16 million.
constexpr uint64_t kOverObjectMask = 0xff'ffff;
constexpr uint64_t kOverObjectMark = 0x0b'1ec7;

bool has_object_mark(uint64_t random) noexcept {
  return (random & kOverObjectMask) == kOverObjectMark;
}

}  // namespace

uint64_t random_of_upload(uint64_t random, bool key_has_object) noexcept {
  if (key_has_object) return (random & ~kOverObjectMask) | kOverObjectMark;
  return has_object_mark(random) ? random ^ 1U : random;
}

bool changed_since_upload_began(std::string_view upload_id, const ObjectInfo* current) {
  const std::optional<std::string> raw = codec::from_hex(upload_id);
  if (!raw || raw->size() != 2 * sizeof(uint64_t)) return false;
  const std::byte* const bytes = as_bytes(*raw).data();
  if (current != nullptr) return current->generation > load_big<uint64_t>(bytes);
  return has_object_mark(load_big<uint64_t>(bytes + sizeof(uint64_t)));
}

}  // namespace strata::object
