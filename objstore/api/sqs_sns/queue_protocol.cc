// The request handler for SQS and SNS: decodes a call, runs it and encodes the result.
#include "objstore/api/sqs_sns/queue_protocol.h"

#include "common/auth/sigv4/authorization.h"
#include "common/base/codec/json.h"
#include "common/base/codec/json_reader.h"
#include "common/base/codec/text.h"
#include "common/base/strings.h"
#include "common/gateway/document.h"
#include "common/gateway/ignored.h"
#include "common/gateway/trace_header.h"
#include "common/runtime/async/take_memory.h"
#include "objstore/api/sqs_sns/call.h"

namespace strata::queues {
namespace {

constexpr size_t kCallBytesMax = 4 * kMiB;  // a message of 1 MiB, every byte of it escaped
constexpr codec::JsonLimits kCallJson{
    .bytes_max = kCallBytesMax, .depth_max = codec::kJsonDepthMax, .values_max = kCallValuesMax};
constexpr gateway::DocumentLimits kSqsCall{
    .bytes_max = kCallBytesMax, .tree_bytes_max = kCallValuesMax * codec::kJsonValueBytes};
// Topic filters parse the message as JSON.
constexpr gateway::DocumentLimits kSnsCall{
    .bytes_max = kCallBytesMax,
    .tree_bytes_max = (kCallValuesMax + kMessageValuesMax) * codec::kJsonValueBytes};

// Does not decode the values, which may be long.
void for_each_field_name(std::string_view form,
                         const std::function<void(const std::string&)>& visit) {
  while (!form.empty()) {
    std::string_view field = take_until(form, '&');
    const std::optional<std::string> name = codec::uri_decode(take_until(field, '='), true);
    if (name && !name->empty()) visit(*name);
  }
}

}  // namespace

class QueueProtocol::Handler final : public gateway::Handler {
 public:
  Handler(gateway::Request& request, const QueueProtocol& protocol)
      : gateway::Handler(request, api_of_service(protocol.service_)),
        protocol_(protocol),
        sqs_(protocol.service_ == "sqs"),
        json_(sqs_ && request.head.headers.get("x-amz-target").starts_with(kSqsTarget)),
        wants_json_(sqs_ && !json_ && request.head.headers.get("accept") == "application/json"),
        presigned_(sigv4::is_presigned(request.head.query)),
        call_{protocol.deps_, std::string(protocol.service_)} {}

  async::Task<Status> identify() override {
    request_.summary.operation = "unknown";
    const http::RequestHead& head = request_.head;
    if (head.content_length.value_or(0) > kCallBytesMax) {
      co_return bad_parameter("A request has at most 4 MiB.");
    }
    const gateway::DocumentLimits limits = sqs_ ? kSqsCall : kSnsCall;
    CO_TRY_ASSIGN(body_, co_await gateway::read_document(request_.body, head.content_length, limits,
                                                         protocol_.memory_));
    co_return read_call();
  }

  Status authenticate() override {
    call_.region = call_.deps.region;
    if (presigned_ || request_.head.headers.find("authorization") != nullptr) {
      TRY_ASSIGN(gateway::Sender sender, protocol_.authenticate_(request_.head, body_.text));
      request_.caller = std::move(sender.caller);
      if (!is_plain_name(sender.region, 64)) return bad_parameter("The region is not valid.");
      call_.region = std::move(sender.region);
    }
    call_.caller = request_.caller;
    if (const Result<Arn> arn = call_.subject(); arn.ok()) request_.summary.resource = arn->name;
    return {};
  }

  async::Task<Status> authorize() override {
    call_.info = gateway::request_info_of(request_.head);
    return call_.admit();
  }

  gateway::ResponseTask run() override {
    call_.address = http::address_of_request(request_.head);
    call_.trace_header = gateway::trace_header_of(request_.head);
    if (call_.trace_header != request_.head.headers.get("x-amzn-trace-id")) {
      gateway::note_ignored(request_.summary, gateway::ParameterLocation::kHeader,
                            "x-amzn-trace-id");
    }
    call_.summary = &request_.summary;
    call_.peek = request_.head.headers.find("x-strata-peek") != nullptr;
    call_.exchange = request_.exchange;
    CO_TRY_ASSIGN(const Json result, co_await call_.operation->run(call_));
    gateway::Response response = make_response(result);
    body_.memory = MemoryLease();
    CO_TRY_ASSIGN(response.memory,
                  co_await async::take_memory(protocol_.memory_, response.body.size()));
    co_return std::move(response);
  }

  [[nodiscard]] gateway::ApiError map_error(const Error& error) const override {
    gateway::ApiError mapped = to_api_error(sqs_, error);
    if (!json_ && error.reason == "QueueDoesNotExist") {
      mapped.message = "The specified queue does not exist for this wsdl version.";
    }
    return mapped;
  }

  [[nodiscard]] gateway::Response render(const gateway::ApiError& error,
                                         const http::Headers& /*headers*/) const override {
    if (error.code == kUnknownOperation) {
      return gateway::text_response(error.status, "text/xml", "<UnknownOperationException/>");
    }
    if (wants_json_) return render_query_error_as_json(error, request_.id);
    return render_error(sqs_, json_, error, request_.id);
  }

  void add_common_headers(http::Headers& headers) const override {
    headers.add("x-amzn-requestid", request_.id);
  }

 private:
  Status read_query_call() {
    Json& input = call_.input;
    TRY_ASSIGN(input, read_form(body_.text));
    if (input.is_object() && !input.contains("Action")) {
      TRY_ASSIGN(const Json of_url, read_form(request_.head.query));
      if (of_url.is_object()) input.insert(of_url.begin(), of_url.end());
      reads_url_ = true;
    }
    // SQS takes a list of one without its number.
    for (const std::string name :
         {"AttributeName", "MessageAttributeName", "MessageSystemAttributeName", "TagKey"}) {
      if (!sqs_ || !input.contains(name)) continue;
      if (input.emplace(name + "s", Json::array({input[name]})).second) input.erase(name);
    }
    return {};
  }

  // SQS's table has the names of its JSON protocol, and SNS's those of the form.
  void note_ignored_input() {
    http::Summary& summary = request_.summary;
    const auto note_field = std::bind_front(gateway::note_ignored_field, std::ref(summary));
    if (sqs_) {
      gateway::note_ignored_json(summary, call_.input);
    } else {
      for_each_field_name(body_.text, note_field);
      if (reads_url_) for_each_field_name(request_.head.query, note_field);
    }
    if (reads_url_) return;
    for_each_field_name(request_.head.query, [&](const std::string& name) {
      if (name.starts_with("X-Amz-") || name == "Action" || name == "Version") return;
      gateway::note_ignored(summary, gateway::ParameterLocation::kQuery, name);
    });
  }

  Status read_call() {
    const http::RequestHead& head = request_.head;
    const std::string_view text = body_.text;
    // To presign a JSON call, botocore moves its members into the URL.
    if (json_ && (!presigned_ || !text.empty())) {
      TRY_ASSIGN(call_.input, codec::parse_json(text.empty() ? "{}" : text, kCallJson));
    } else {
      TRY(read_query_call());
    }
    // Shrink the memory reservation, which a long poll holds for a while.
    if (sqs_) body_.parsed_into(codec::count_values(call_.input) * codec::kJsonValueBytes);
    TRY(normalize_types(call_.input));
    const std::string name =
        json_ ? std::string(head.headers.get("x-amz-target").substr(kSqsTarget.size()))
              : call_.text("Action");
    const bool at_queue = sqs_ && head.path.size() > 1;
    if (at_queue && name.empty()) return refusal(kUnknownOperation, "The request names no Action.");
    TRY_ASSIGN(call_.operation, find_operation(call_.service, name));
    request_.set_operation(*call_.operation);
    note_ignored_input();
    // Calls signed in the header are exempt: SDKs may have been given a queue's URL as endpoint.
    const Subject subject = call_.operation->subject;
    if (at_queue && presigned_ && (subject == Subject::kNewName || subject == Subject::kAccount)) {
      return invalid_action(name);
    }
    // Older clients post to the queue's URL.
    if (at_queue) call_.input.emplace("QueueUrl", head.path);
    return {};
  }

  [[nodiscard]] gateway::Response make_response(const Json& result) const {
    if (json_) {
      return gateway::text_response(200, kJsonType,
                                    result.is_null() ? "{}" : codec::dump_json(result));
    }
    if (wants_json_) return render_query_as_json(call_.operation->name, result, request_.id);
    return gateway::text_response(200, "text/xml",
                                  render_xml(sqs_, call_.operation->name, result, request_.id));
  }

  const QueueProtocol& protocol_;
  const bool sqs_;
  const bool json_;
  const bool wants_json_;  // as the response to a call in the query protocol
  const bool presigned_;
  bool reads_url_ = false;  // the query is part of the input
  gateway::Document body_;
  Call call_;
};

std::unique_ptr<gateway::Handler> QueueProtocol::begin(gateway::Request& request) {
  return std::make_unique<Handler>(request, *this);
}

}  // namespace strata::queues
