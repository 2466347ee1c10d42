// AWS's query protocol, as IAM, STS, EC2, SQS and SNS speak it: a form in, XML out. Lists are
// numbered from 1, as in "Filter.1.Value.2". Each API has its own error codes.
//
// Thread rule: plain data.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/codec/xml.h"
#include "common/gateway/parameters.h"
#include "common/gateway/response.h"

namespace strata::gateway {

struct Form : std::map<std::string, std::string, std::less<>> {
  using map::map;

  [[nodiscard]] const std::string* get(std::string_view name) const;  // null if absent
  [[nodiscard]] std::string_view text(std::string_view name) const;   // "" if absent
  // The names LIST.1, LIST.2 ... before the first that lacks `member`: ".Key", or "" for scalars.
  [[nodiscard]] std::vector<std::string> items(std::string_view list, std::string_view member,
                                               size_t items_max) const;
  // The value of that member in each of those items.
  [[nodiscard]] std::vector<std::string> values(std::string_view list, std::string_view member,
                                                size_t items_max) const;
  // The Key and Value of each item.
  using Tags = std::vector<std::pair<std::string, std::string>>;
  [[nodiscard]] Tags tags(std::string_view list, size_t items_max) const;
};

// Removes a form's first field. kInvalidArgument unless it is percent-encoded UTF-8.
[[nodiscard]] Result<QueryPair> take_form_field(std::string_view& text);
// Also refuses duplicate names, too many parameters, and more than kFormBytesMax (kTooLarge).
[[nodiscard]] Result<Form> parse_form(std::string_view text, size_t parameters_max);
// The union of two forms, which must agree where they overlap.
[[nodiscard]] Result<Form> parse_forms(std::string_view query, std::string_view body,
                                       size_t parameters_max);
// Renumbers each list from 1 without gaps, for an API that accepts any numbers.
[[nodiscard]] Form renumbered(const Form& parameters);

// The envelope of a result, whose members the caller writes. EC2 has other envelopes.
class QueryResponse : public codec::XmlWriter {
 public:
  QueryResponse(std::string_view action, std::string_view xmlns, bool has_result);
  [[nodiscard]] std::string finish(std::string_view request_id);

 private:
  bool has_result_;
};

// The ErrorResponse document.
[[nodiscard]] std::string query_error(std::string_view xmlns, const ApiError& error,
                                      std::string_view request_id);
[[nodiscard]] inline const char* side_at_fault(const ApiError& error) {
  return error.status >= 500 ? "Receiver" : "Sender";
}
// Whether an Error's reason is one of AWS's error codes. Our own reasons are in lower case.
[[nodiscard]] inline bool is_aws_code(std::string_view reason) {
  return !reason.empty() && reason.front() >= 'A' && reason.front() <= 'Z';
}

}  // namespace strata::gateway
