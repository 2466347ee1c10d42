// Encodes and decodes message bodies, heads and totals.
#include "objstore/services/queues/message.h"

#include "common/base/bytes.h"

namespace strata::queues {
namespace {

constexpr size_t kNumberBytes = 8;
constexpr size_t kFourNumbersBytes = 4 * kNumberBytes;

uint64_t nth_number(std::string_view value, size_t index) {
  return number_in(value.substr(index * kNumberBytes));
}

Error unreadable_record() {
  return {Code::kCorrupt, "a record of a queue cannot be read"};
}

}  // namespace

std::string sortable(uint64_t number) {
  std::string text(kNumberBytes, '\0');
  store_big(reinterpret_cast<std::byte*>(text.data()), number);
  return text;
}

uint64_t number_in(std::string_view text) {
  return load_big<uint64_t>(as_bytes(text).data());
}

std::string encode(const Message& message) {
  return codec::encode_json(message) + '\n' + message.body;
}

Result<Message> decode_message(std::string_view value) {
  const size_t end = value.find('\n');
  if (end == std::string_view::npos) return unreadable_record();
  Result<Message> message = codec::decode_json<Message>(value.substr(0, end), codec::kOwnJson);
  if (!message.ok()) return unreadable_record();
  message->body = value.substr(end + 1);
  return message;
}

std::string encode(const MessageHead& head) {
  return sortable(head.due_ms) + sortable(head.receives) + sortable(head.first_received_ms) +
         sortable(head.bytes);
}

Result<MessageHead> decode_head(std::string_view value) {
  if (value.size() != kFourNumbersBytes) return unreadable_record();
  return MessageHead{nth_number(value, 0), nth_number(value, 1), nth_number(value, 2),
                     nth_number(value, 3)};
}

std::string encode(const Totals& totals) {
  return sortable(totals.messages) + sortable(totals.bytes) + sortable(totals.next_number) +
         sortable(totals.due_floor.size()) + totals.due_floor + totals.head_floor;
}

Result<Totals> decode_totals(std::string_view value) {
  if (value.size() < kFourNumbersBytes) return unreadable_record();
  const std::string_view floors = value.substr(kFourNumbersBytes);
  const uint64_t first = nth_number(value, 3);
  if (first > floors.size()) return unreadable_record();
  return Totals{nth_number(value, 0), nth_number(value, 1), nth_number(value, 2),
                std::string(floors.substr(0, first)), std::string(floors.substr(first))};
}

}  // namespace strata::queues
