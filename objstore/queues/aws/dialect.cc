// The request handler for SQS and SNS: decodes a call, runs it and encodes the result.
#include "objstore/queues/aws/dialect.h"

#include "common/async/take_memory.h"
#include "common/codec/json.h"
#include "common/codec/json_reader.h"
#include "common/front/document.h"
#include "objstore/queues/aws/call.h"

namespace strata::queues {
namespace {

constexpr size_t kCallBytesMax = 4 * kMiB;  // a message of 1 MiB, every byte of it escaped
constexpr codec::JsonLimits kCallJson{
    .bytes_max = kCallBytesMax, .depth_max = codec::kJsonDepthMax, .values_max = kCallValuesMax};
constexpr front::DocumentLimits kSqsCall{.bytes_max = kCallBytesMax,
                                         .tree_bytes_max = kCallValuesMax * codec::kJsonValueBytes};
// A topic's filters read a message of 256 KiB as JSON, and a value has two bytes at least.
constexpr front::DocumentLimits kSnsCall{
    .bytes_max = kCallBytesMax,
    .tree_bytes_max = (kCallValuesMax + 128 * kKiB) * codec::kJsonValueBytes};

}  // namespace

class QueueDialect::Steps final : public front::Steps {
 public:
  Steps(front::Request& request, const QueueDialect& dialect)
      : front::Steps(request, dialect.service_),
        dialect_(dialect),
        sqs_(dialect.service_ == "sqs"),
        json_(sqs_ && request.head.fields.get("x-amz-target").starts_with(kSqsTarget)),
        call_{dialect.ground_, std::string(dialect.service_)} {}

  async::Task<Status> identify() override {
    request_.summary.operation = "unknown";
    const http::RequestHead& head = request_.head;
    if (head.content_length.value_or(0) > kCallBytesMax) {
      co_return bad_parameter("A request has at most 4 MiB.");
    }
    const front::DocumentLimits limits = sqs_ ? kSqsCall : kSnsCall;
    CO_TRY_ASSIGN(body_, co_await front::read_document(request_.body, head.content_length, limits,
                                                       dialect_.memory_));
    co_return read_call();
  }

  Status authenticate() override {
    call_.region = call_.ground.region;
    if (request_.head.fields.find("authorization") != nullptr) {
      TRY_ASSIGN(front::Sender sender, dialect_.authenticate_(request_.head, body_.text));
      request_.caller = std::move(sender.caller);
      if (!is_plain_name(sender.region, 64)) return bad_parameter("The region is not valid.");
      call_.region = std::move(sender.region);
    }
    call_.caller = request_.caller;
    if (const Result<Arn> arn = call_.subject(); arn.ok()) request_.summary.resource = arn->name;
    return {};
  }

  async::Task<Status> authorize() override {
    call_.facts = front::facts_of(request_.head);
    return call_.admit();
  }

  front::AnswerTask run() override {
    call_.address = http::address_of_request(request_.head);
    if (http::Exchange* const exchange = request_.exchange) {
      call_.pause = [exchange](Duration length) { return exchange->pause(length, true); };
    }
    CO_TRY_ASSIGN(const Json result, co_await call_.operation->run(call_));
    front::Answer answer = answer_with(result);
    body_.memory = MemoryLease();
    CO_TRY_ASSIGN(answer.memory, co_await async::take_memory(dialect_.memory_, answer.body.size()));
    co_return std::move(answer);
  }

  [[nodiscard]] front::WireError word(const Error& error) const override {
    return word_error(sqs_, error);
  }

  [[nodiscard]] front::Answer render(const front::WireError& error,
                                     const http::Fields& /*told*/) const override {
    return render_error(sqs_, json_, error, request_.id);
  }

  void stamp(http::Fields& fields) const override { fields.add("x-amzn-requestid", request_.id); }

 private:
  Status read_call() {
    const http::RequestHead& head = request_.head;
    const std::string_view text = body_.text;
    if (json_) {
      TRY_ASSIGN(call_.input, codec::parse_json(text.empty() ? "{}" : text, kCallJson));
    } else {
      TRY_ASSIGN(call_.input, read_form(text.empty() ? std::string_view(head.query) : text));
    }
    // A long poll holds it for a while.
    if (sqs_) body_.parsed_into(codec::count_values(call_.input) * codec::kJsonValueBytes);
    TRY(settle_types(call_.input));
    const std::string name =
        json_ ? std::string(head.fields.get("x-amz-target").substr(kSqsTarget.size()))
              : call_.text("Action");
    TRY_ASSIGN(call_.operation, find_operation(call_.service, name));
    request_.summary.operation = call_.operation->name;
    // Older clients post to the queue's URL.
    if (sqs_ && head.path.size() > 1) call_.input.emplace("QueueUrl", head.path);
    return {};
  }

  [[nodiscard]] front::Answer answer_with(const Json& result) const {
    if (json_) {
      return front::text_answer(200, kJsonType, result.is_null() ? "{}" : codec::dump_json(result));
    }
    return front::text_answer(200, "text/xml",
                              render_xml(sqs_, call_.operation->name, result, request_.id));
  }

  const QueueDialect& dialect_;
  const bool sqs_;
  const bool json_;
  front::Document body_;
  Call call_;
};

std::unique_ptr<front::Steps> QueueDialect::begin(front::Request& request) {
  return std::make_unique<Steps>(request, *this);
}

}  // namespace strata::queues
