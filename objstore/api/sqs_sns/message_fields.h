// Message attributes, digests and batch entries in SQS and SNS requests and responses.
#pragma once

#include "objstore/api/sqs_sns/call.h"

namespace strata::queues {

// Whether the text has only characters that are valid in XML.
[[nodiscard]] bool is_message_text(std::string_view text) noexcept;

// Parses the attributes in the entry's member `name`; empty if it is absent.
[[nodiscard]] Result<MessageAttributes> read_attributes(const Call& call, const Json& entry,
                                                        const char* name);
[[nodiscard]] Json attributes_as_json(const MessageAttributes& attributes);
// Gives the message the entry's group and the call's trace header.
[[nodiscard]] Status read_group_and_trace(const Call& call, const Json& entry, Message& message);
// In hex. Source: Amazon SQS developer guide, "Calculating the MD5 message digest for message
// attributes".
[[nodiscard]] std::string md5_of(const MessageAttributes& attributes);
[[nodiscard]] std::string md5_of(std::string_view body);
// The message's size as counted against the size limits.
[[nodiscard]] uint64_t counted_bytes(const Message& message);

// The entries of a batch call and their results. A non-batch call is treated as a single entry.
class Entries {
 public:
  // The call outlives this.
  [[nodiscard]] static Result<Entries> of(const Call& call);

  [[nodiscard]] const std::vector<const Json*>& all() const noexcept { return entries_; }
  void succeed(const Json& entry, Json result);
  void fail(const Json& entry, const Error& error);
  [[nodiscard]] Result<Json> finish();

 private:
  bool sqs_ = true;
  bool batch_ = false;
  bool omits_empty_lists_ = false;
  std::vector<const Json*> entries_;
  std::vector<Json> successful_;
  std::vector<Json> failed_;
  std::optional<Error> error_;
};

}  // namespace strata::queues
