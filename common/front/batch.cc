#include "common/front/batch.h"

#include <algorithm>
#include <utility>

#include "common/base/parse.h"

namespace strata::front {

namespace {

constexpr size_t kFieldsOfCallMax = 100;

Error bad_batch(std::string_view why) {
  return {Code::kInvalidArgument, "Failed to parse batch request: " + std::string(why)};
}

// Takes a line off the front, without its end.
std::string_view take_line(std::string_view& text) {
  const size_t end = std::min(text.find('\n'), text.size());
  std::string_view line = text.substr(0, end);
  text.remove_prefix(std::min(end + 1, text.size()));
  if (line.ends_with('\r')) line.remove_suffix(1);
  return line;
}

// Header lines up to the blank one.
Result<http::Fields> take_fields(std::string_view& text) {
  http::Fields fields;
  while (!text.empty()) {
    const std::string_view line = take_line(text);
    if (line.empty()) return fields;
    const size_t colon = line.find(':');
    if (colon == std::string_view::npos || colon == 0) return bad_batch("a header is malformed");
    if (fields.all().size() == kFieldsOfCallMax) return bad_batch("a call has too many headers");
    fields.add(ascii_lower(line.substr(0, colon)), std::string(trim(line.substr(colon + 1))));
  }
  return fields;
}

Result<CallInParts> parse_call(std::string_view part) {
  CallInParts call;
  TRY_ASSIGN(const http::Fields outer, take_fields(part));
  call.content_id = outer.get("content-id");
  // Some clients send an empty line ahead of the request.
  while (part.starts_with("\r\n") || part.starts_with('\n')) (void)take_line(part);
  const std::string_view line = take_line(part);
  const size_t first = line.find(' ');
  const size_t second = line.find(' ', std::min(first, line.size() - 1) + 1);
  if (first == std::string_view::npos || first == 0) return bad_batch("a call has no request line");
  http::RequestHead& head = call.head;
  head.method = line.substr(0, first);
  head.target =
      line.substr(first + 1, second == std::string_view::npos ? second : second - first - 1);
  // Google's own libraries send the whole address.
  const size_t scheme = head.target.find("://");
  if (scheme != std::string::npos && scheme < head.target.find('/')) {
    const size_t path = head.target.find('/', scheme + 3);
    head.target = path == std::string::npos ? "/" : head.target.substr(path);
  }
  if (!head.target.starts_with('/')) return bad_batch("a call names no path");
  const size_t question = head.target.find('?');
  head.path = head.target.substr(0, question);
  if (question != std::string::npos) head.query = head.target.substr(question + 1);
  TRY_ASSIGN(head.fields, take_fields(part));
  call.body = part;
  head.content_length = call.body.size();
  return call;
}

}  // namespace

Result<std::vector<CallInParts>> parse_calls(std::string_view text, std::string_view boundary,
                                             size_t calls_max) {
  const std::string delimiter = "--" + std::string(boundary);
  std::vector<CallInParts> calls;
  size_t at = text.find(delimiter);
  if (at == std::string_view::npos) return bad_batch("its boundary is missing");
  for (;;) {
    text.remove_prefix(at + delimiter.size());
    if (text.starts_with("--")) return calls;
    if (!text.starts_with("\r\n") && !text.starts_with('\n')) {
      return bad_batch("a boundary does not end its line");
    }
    (void)take_line(text);
    at = text.find("\n" + delimiter);
    if (at == std::string_view::npos) return bad_batch("its last boundary is missing");
    if (calls.size() == calls_max) return bad_batch("it has too many calls");
    std::string_view part = text.substr(0, at);
    if (part.ends_with('\r')) part.remove_suffix(1);
    TRY_ASSIGN(CallInParts call, parse_call(part));
    calls.push_back(std::move(call));
    ++at;
  }
}

void inherit(const http::RequestHead& batch, Credentials credentials, http::RequestHead& call) {
  constexpr std::string_view kOfConnection[] = {"host", "origin",          "forwarded",
                                                "via",  "x-forwarded-for", "x-forwarded-proto"};
  const auto of_connection = [&](std::string_view name) {
    return std::find(std::begin(kOfConnection), std::end(kOfConnection), name) !=
           std::end(kOfConnection);
  };
  http::Fields fields;
  for (const auto& [name, value] : call.fields.all()) {
    if (!of_connection(name)) fields.add(name, value);
  }
  const bool signs_itself =
      credentials == Credentials::kOfEach || fields.find("authorization") != nullptr;
  for (const auto& [name, value] : batch.fields.all()) {
    if (of_connection(name) || (name == "authorization" && !signs_itself)) fields.add(name, value);
  }
  call.fields = std::move(fields);
  call.secure = batch.secure;
}

void append_answer(std::string& out, std::string_view id, const Answer& answer) {
  out.append("--").append(kAnswerBoundary).append("\r\nContent-Type: application/http\r\n");
  if (!id.empty()) out.append("Content-ID: ").append(id).append("\r\n");
  out += "\r\nHTTP/1.1 " + std::to_string(answer.head.status) + " ";
  out.append(http::status_text(answer.head.status)).append("\r\n");
  for (const auto& [name, value] : answer.head.fields.all()) {
    out.append(name).append(": ").append(value).append("\r\n");
  }
  out += "Content-Length: " + std::to_string(answer.body.size()) + "\r\n\r\n";
  out += answer.body;
  out += "\r\n";
}

void end_answers(std::string& out) {
  out.append("--").append(kAnswerBoundary).append("--\r\n");
}

}  // namespace strata::front
