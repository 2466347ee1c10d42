// Decodes notify replies and server registrations.
#include "objstore/store/ceph/notify_replies.h"

#include <algorithm>
#include <charconv>

#include "common/base/bytes.h"
#include "common/base/parse.h"
#include "objstore/store/ceph/ceph_coordinator.h"

namespace strata::ceph_store {
namespace {

// Takes numbers and text off the front; what is missing reads as 0 and leaves `whole` false.
struct Cursor {
  std::string_view left;
  bool whole = true;

  template <typename T>
  T number() {
    if (left.size() < sizeof(T)) {
      whole = false;
      left = {};
      return 0;
    }
    const T value = load_little<T>(as_bytes(left).data());
    left.remove_prefix(sizeof(T));
    return value;
  }
  std::string text(size_t bytes) {
    whole = whole && bytes <= left.size();
    const std::string taken(left.substr(0, bytes));
    left.remove_prefix(std::min(bytes, left.size()));
    return taken;
  }
};

}  // namespace

Result<Replies> parse_replies(std::string_view raw) {
  Cursor at{raw};
  Replies replies;
  for (auto count = at.number<uint32_t>(); count > 0 && at.whole; --count) {
    const auto client = at.number<uint64_t>();
    at.number<uint64_t>();
    const auto bytes = at.number<uint32_t>();
    replies.responses[client] = at.text(bytes);
  }
  for (auto count = at.number<uint32_t>(); count > 0 && at.whole; --count) {
    replies.silent.push_back(at.number<uint64_t>());
    at.number<uint64_t>();
  }
  if (!at.whole) return Error(Code::kCorrupt, "the cluster's answer to a call is cut off");
  return replies;
}

uint64_t peer_of(std::string_view registration_name) noexcept {
  constexpr int kHex = 16;
  uint64_t number = 0;
  const std::string_view name = registration_name;
  const auto [stop, error] = std::from_chars(name.data(), name.data() + name.size(), number, kHex);
  return error == std::errc() && stop == name.data() + name.size() ? number : 0;
}

Result<Registration> parse_registration(std::string_view text) {
  const size_t first = text.find(' ');
  const size_t second = first == std::string_view::npos ? first : text.find(' ', first + 1);
  if (second == std::string_view::npos) {
    return Error(Code::kCorrupt, "a gateway's entry in the cluster is damaged");
  }
  Registration registration;
  registration.first_blob = parse_u64(text.substr(0, first)).value_or(0);
  registration.last_blob = parse_u64(text.substr(first + 1, second - first - 1)).value_or(0);
  const size_t third = text.find(' ', second + 1);
  registration.address = text.substr(second + 1, third - second - 1);
  if (third != std::string_view::npos) registration.liveness_token = text.substr(third + 1);
  return registration;
}

}  // namespace strata::ceph_store
