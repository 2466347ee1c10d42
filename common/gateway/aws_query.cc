// Reads the forms and lists of AWS's query protocol, and writes its envelopes.
#include "common/gateway/aws_query.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/base/codec/text.h"
#include "common/base/parse.h"

namespace strata::gateway {
namespace {

// Dot-separated parts of a parameter name: "Filter.1.Value.2" has four.
constexpr size_t kNamePartsMax = 8;

// Calls visit(prefix, part, number) for each dot-separated part of a parameter name. `number` is
// set for a numeric part. Part number kNamePartsMax holds all the rest of the name.
template <typename Visit>
void each_part(std::string_view name, Visit visit) {
  for (size_t at = 0, parts = 1; at <= name.size(); ++parts) {
    const size_t end =
        parts == kNamePartsMax ? name.size() : std::min(name.find('.', at), name.size());
    const std::string_view part = name.substr(at, end - at);
    visit(name.substr(0, at), part, at == 0 ? std::nullopt : parse_u64(part));
    at = end + 1;
  }
}

}  // namespace

const std::string* Form::get(std::string_view name) const {
  const auto found = find(name);
  return found == end() ? nullptr : &found->second;
}

std::string_view Form::text(std::string_view name) const {
  const std::string* const value = get(name);
  return value == nullptr ? std::string_view() : *value;
}

std::vector<std::string> Form::items(std::string_view list, std::string_view member,
                                     size_t items_max) const {
  std::vector<std::string> out;
  for (size_t i = 1; i <= items_max && contains(fmt::format("{}.{}{}", list, i, member)); ++i) {
    out.push_back(fmt::format("{}.{}", list, i));
  }
  return out;
}

std::vector<std::string> Form::values(std::string_view list, std::string_view member,
                                      size_t items_max) const {
  std::vector<std::string> out = items(list, member, items_max);
  for (std::string& item : out) item = text(item.append(member));
  return out;
}

Form::Tags Form::tags(std::string_view list, size_t items_max) const {
  Tags out;
  for (const std::string& item : items(list, ".Key", items_max)) {
    out.emplace_back(text(item + ".Key"), text(item + ".Value"));
  }
  return out;
}

Result<QueryPair> take_form_field(std::string_view& text) {
  std::optional<QueryPair> pair = take_pair(text);
  if (pair && codec::is_utf8(pair->name) && codec::is_utf8(pair->value)) return std::move(*pair);
  return Error(Code::kInvalidArgument, "The request is not a percent-encoded UTF-8 form.");
}

Result<Form> parse_form(std::string_view text, size_t parameters_max) {
  if (text.size() > kFormBytesMax) return Error(Code::kTooLarge, "A request has at most 256 KiB.");
  while (text.starts_with('&')) text.remove_prefix(1);
  Form form;
  while (!text.empty()) {
    TRY_ASSIGN(const QueryPair field, take_form_field(text));
    if (form.size() == parameters_max || !form.emplace(field.name, field.value).second) {
      return Error(Code::kInvalidArgument, "The parameter " + field.name.substr(0, 64) +
                                               " comes twice, or there are too many.");
    }
  }
  return form;
}

Result<Form> parse_forms(std::string_view query, std::string_view body, size_t parameters_max) {
  TRY_ASSIGN(Form form, parse_form(body, parameters_max));
  TRY_ASSIGN(const Form of_url, parse_form(query, parameters_max));
  for (const auto& [name, value] : of_url) {
    if (form.emplace(name, value).first->second == value) continue;
    return Error(Code::kInvalidArgument,
                 "The URL and the body differ in " + name.substr(0, 64) + ".");
  }
  return form;
}

Form renumbered(const Form& parameters) {
  // By list, then by number and its spelling: the new number.
  std::map<std::string_view, std::map<std::pair<uint64_t, std::string_view>, size_t>> lists;
  for (const auto& parameter : parameters) {
    each_part(parameter.first,
              [&](std::string_view list, std::string_view part, std::optional<uint64_t> number) {
                if (number) lists[list][{*number, part}] = 0;
              });
  }
  for (auto& [list, items] : lists) {
    size_t next = 1;
    for (auto& item : items) item.second = next++;
  }
  Form out;
  for (const auto& [name, value] : parameters) {
    std::string now;
    each_part(name,
              [&](std::string_view list, std::string_view part, std::optional<uint64_t> number) {
                if (!list.empty()) now += '.';
                now += number ? std::to_string(lists[list][{*number, part}]) : std::string(part);
              });
    out.emplace(std::move(now), value);
  }
  return out;
}

QueryResponse::QueryResponse(std::string_view action, std::string_view xmlns, bool has_result)
    : XmlWriter(std::string(action) + "Response", xmlns), has_result_(has_result) {
  if (has_result) open(std::string(action) + "Result");
}

std::string QueryResponse::finish(std::string_view request_id) {
  if (has_result_) close();
  return open("ResponseMetadata").element("RequestId", request_id).finish();
}

std::string query_error(std::string_view xmlns, const ApiError& error,
                        std::string_view request_id) {
  codec::XmlWriter xml("ErrorResponse", xmlns);
  xml.open("Error").element("Type", side_at_fault(error)).element("Code", error.code);
  return xml.element("Message", error.message).close().element("RequestId", request_id).finish();
}

}  // namespace strata::gateway
