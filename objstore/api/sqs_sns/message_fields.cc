// Validates message attributes, computes their MD5 and collects batch results.
#include "objstore/api/sqs_sns/message_fields.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <set>

#include "common/base/codec/text.h"
#include "common/base/digest/checksum.h"
#include "common/base/escape.h"
#include "common/base/parse.h"
#include "common/base/strings.h"

namespace strata::queues {
namespace {

constexpr size_t kGroupIdBytesMax = 128;
constexpr size_t kEntriesMax = 10;
constexpr size_t kMessageAttributesMax = 10;

// Approximates Unicode's letters beyond ASCII by leaving out the blocks of signs and symbols.
bool is_foreign_letter(char32_t code) {
  return (code >= 0xc0 && code < 0x2000 && code != 0xd7 && code != 0xf7) ||
         (code >= 0x3040 && code < 0xd800);
}

bool is_attribute_name(std::string_view name) {
  const std::string lower = ascii_lower(name);
  if (lower.starts_with("aws.") || lower.starts_with("amazon.") || name.starts_with('.') ||
      name.ends_with('.') || name.find("..") != std::string::npos) {
    return false;
  }
  if (name.empty() || codec::count_characters(name) > 256) return false;
  while (!name.empty()) {
    const Character one = first_character(name);
    if (!is_foreign_letter(one.code) && !is_alphanumeric_or(name.substr(0, 1), "-_.")) return false;
    name.remove_prefix(one.bytes);
  }
  return true;
}

bool is_decimal(const std::string& text) {
  char* end = nullptr;
  (void)std::strtod(text.c_str(), &end);
  return *end == '\0' && text.find_first_not_of("0123456789+-.eE") == std::string::npos;
}

bool has_good_value(const MessageAttribute& attribute) {
  const std::string kind = attribute.type.substr(0, attribute.type.find('.'));
  if (attribute.value.empty() || attribute.type.size() > 256 || !is_message_text(attribute.type)) {
    return false;
  }
  if (kind == "Binary") return codec::from_base64(attribute.value).has_value();
  if (kind == "Number") return is_decimal(attribute.value);
  return kind == "String" && is_message_text(attribute.value);
}

std::string bytes_of(const MessageAttribute& attribute) {
  return attribute.is_binary() ? codec::from_base64(attribute.value).value_or("") : attribute.value;
}

std::string with_length(const std::string& text) {
  return sortable(text.size()).substr(sizeof(uint32_t)) + text;
}

// An attribute has its type and one value.
void note_other_values(const Call& call, const char* map, const Json& attribute,
                       std::string_view value_name) {
  for (const auto& member : attribute.items()) {
    if (member.key() == "DataType" || member.key() == value_name) continue;
    const auto* const text = member.value().get_ptr<const std::string*>();
    if (text != nullptr && !text->empty())
      call.note_ignored(fmt::format("{}.{}", map, member.key()));
  }
}

}  // namespace

bool is_message_text(std::string_view text) noexcept {
  const auto is_control = [](unsigned char c) {
    return c < 0x20 && c != '\t' && c != '\n' && c != '\r';
  };
  return std::ranges::none_of(text, is_control) &&
         text.find("\xef\xbf\xbe") == std::string_view::npos &&
         text.find("\xef\xbf\xbf") == std::string_view::npos;
}

Result<MessageAttributes> read_attributes(const Call& call, const Json& entry, const char* name) {
  MessageAttributes attributes;
  if (!entry.contains(name)) return attributes;
  if (entry[name].size() > kMessageAttributesMax) {
    return bad_parameter("Number of message attributes exceeds the allowed maximum [10].");
  }
  for (const auto& item : entry[name].items()) {
    MessageAttribute one{item.value().value("DataType", "")};
    const char* const value_name = one.is_binary() ? "BinaryValue" : "StringValue";
    one.value = item.value().value(value_name, "");
    note_other_values(call, name, item.value(), value_name);
    if (!is_attribute_name(item.key())) {
      return bad_parameter("The message attribute name '" + clipped(item.key()) + "' is invalid.");
    }
    if (one.value.empty() && !one.type.empty()) {
      return bad_parameter(
          fmt::format("Message (user) attribute '{}' must contain a non-empty value of type '{}'.",
                      item.key(), clipped(one.type)));
    }
    if (!has_good_value(one)) {
      return bad_parameter("The message attribute '" + item.key() +
                           "' must have the type String, Number or Binary, and a value of that "
                           "type that is not empty.");
    }
    attributes.emplace(item.key(), std::move(one));
  }
  return attributes;
}

Status read_group_and_trace(const Call& call, const Json& entry, Message& message) {
  const auto invalid = [&](const std::string& name, const char* reason) {
    if (call.service == "sns")
      return bad_parameter("Invalid parameter: " + name + " Reason: " + reason);
    return bad_parameter("Value " + entry.value(name, "").substr(0, 2 * kGroupIdBytesMax) +
                         " for parameter " + name + " is invalid. Reason: " + reason);
  };
  if (entry.contains("MessageDeduplicationId")) {
    return invalid("MessageDeduplicationId",
                   "It is for FIFO queues and topics, which this server does not have.");
  }
  if (!call.trace_header.empty()) message.system[kTraceAttribute] = call.trace_header;
  if (!entry.contains(kGroupAttribute)) return {};
  std::string group = entry.value(kGroupAttribute, "");
  if (group.empty() || group.size() > kGroupIdBytesMax ||
      !std::ranges::all_of(group, [](char c) { return c > ' ' && c <= '~'; })) {
    return invalid(kGroupAttribute,
                   "MessageGroupId can only include alphanumeric and punctuation characters. 1 to "
                   "128 in length.");
  }
  message.system[kGroupAttribute] = std::move(group);
  return {};
}

Json attributes_as_json(const MessageAttributes& attributes) {
  Json all = Json::object();
  for (const auto& [name, one] : attributes) {
    all[name] = {{"DataType", one.type},
                 {one.is_binary() ? "BinaryValue" : "StringValue", one.value}};
  }
  return all;
}

std::string md5_of(std::string_view body) {
  return codec::to_hex(digest::md5(as_bytes(body)));
}

std::string md5_of(const MessageAttributes& attributes) {
  std::string all;
  for (const auto& [name, one] : attributes) {
    all += with_length(name) + with_length(one.type) + (one.is_binary() ? '\2' : '\1');
    all += with_length(bytes_of(one));
  }
  return md5_of(all);
}

uint64_t counted_bytes(const Message& message) {
  uint64_t bytes = message.body.size();
  for (const auto& [name, one] : message.attributes) {
    bytes += name.size() + one.type.size() + bytes_of(one).size();
  }
  return bytes;
}

Result<Entries> Entries::of(const Call& call) {
  Entries made;
  made.sqs_ = call.service == "sqs";
  made.batch_ = call.operation->trait == Trait::kBatch;
  made.omits_empty_lists_ =
      call.deps.rules.omits_empty_lists && call.operation->name == "SendMessageBatch";
  if (!made.batch_) {
    made.entries_.push_back(&call.input);
    return made;
  }
  const char* const member = made.sqs_ ? "Entries" : "PublishBatchRequestEntries";
  if (!call.input.contains(member) || call.input[member].empty()) {
    return refusal("EmptyBatchRequest", "There should be at least one entry in the request.");
  }
  if (call.input[member].size() > kEntriesMax) {
    return refusal("TooManyEntriesInBatchRequest",
                   fmt::format("Maximum number of entries per request are 10. You have sent {}.",
                               call.input[member].size()));
  }
  std::set<std::string> ids;
  for (const Json& entry : call.input[member]) {
    const std::string id = entry.value("Id", "");
    if (!is_plain_name(id, 80)) {
      return refusal("InvalidBatchEntryId",
                     "A batch entry id can only contain alphanumeric characters, hyphens and "
                     "underscores. It can be at most 80 letters long.");
    }
    if (!ids.insert(id).second)
      return refusal("BatchEntryIdsNotDistinct", "Id " + id + " repeated.");
    made.entries_.push_back(&entry);
  }
  return made;
}

void Entries::succeed(const Json& entry, Json result) {
  if (batch_) result["Id"] = entry["Id"];
  successful_.push_back(std::move(result));
}

void Entries::fail(const Json& entry, const Error& error) {
  error_ = error;
  failed_.push_back({{"Id", entry.value("Id", "")},
                     {"SenderFault", true},
                     {"Code", std::string(to_api_error(sqs_, error).code)},
                     {"Message", error.message}});
}

Result<Json> Entries::finish() {
  if (batch_) {
    Json result;
    if (!successful_.empty() || !omits_empty_lists_) result["Successful"] = successful_;
    if (!failed_.empty() || !omits_empty_lists_) result["Failed"] = failed_;
    return result;
  }
  if (error_) return *error_;
  return std::move(successful_.front());
}

}  // namespace strata::queues
