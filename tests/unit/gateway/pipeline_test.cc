// The pipeline with an API that only tells which of its steps were taken.
#include "common/gateway/pipeline.h"

#include <gtest/gtest.h>

#include "common/gateway/aws_query.h"
#include "common/gateway/parameters.h"
#include "tests/support/fake_exchange.h"

namespace strata::gateway {
namespace {

class BrokenStream final : public async::ByteSource {
 public:
  async::Task<Result<Bytes>> next() override { co_return Error(Code::kBusy, "stream"); }
};

class PipelineTest : public ::testing::Test, public Protocol, public FaultInjector {
 protected:
  class Told final : public Handler {
   public:
    Told(Request& request, PipelineTest& test) : Handler(request, kS3Api), test_(test) {}
    async::Task<Status> identify() override {
      request_.summary.operation = "Try";
      request_.is_public = test_.is_public_;
      co_return test_.take("identify");
    }
    Status authenticate() override {
      auto principal = std::make_shared<access::Principal>();
      principal->arn = "somebody";
      request_.caller.principal = std::move(principal);
      return test_.take("authenticate");
    }
    async::Task<Status> authorize() override { co_return test_.take("authorize"); }
    ResponseTask run() override {
      CO_TRY(test_.take("run"));
      Response answer = text_response(200, "text/plain", "done");
      if (test_.refusing_ == "stream") answer.stream = std::make_unique<BrokenStream>();
      co_return std::move(answer);
    }
    [[nodiscard]] ApiError map_error(const Error& error) const override {
      return {503, "Refused", error.message};
    }
    [[nodiscard]] Response render(const ApiError& error,
                                  const http::Headers& /*told*/) const override {
      return text_response(error.status, "text/plain", "refused by " + error.message);
    }
    void add_common_headers(http::Headers& fields) const override {
      fields.add("x-id", request_.id);
    }

   private:
    PipelineTest& test_;
  };

  class Ruled final : public FaultPlan {
   public:
    Ruled(async::ByteSource& body, PipelineTest& test) : body_(body), test_(test) {}
    [[nodiscard]] async::ByteSource& body() noexcept override { return body_; }
    async::Task<std::optional<Response>> before(Request& request, const Handler& steps) override {
      const Status taken = test_.take("rules");
      if (taken.ok()) co_return std::nullopt;
      const ApiError error = steps.map_error(taken.error());
      request.summary.error = error.code;
      co_return steps.render(error, {});
    }
    async::Task<void> after(Response& /*answer*/) override { co_return; }
    std::optional<ApiError> error_of_key(std::string_view /*key*/) override { return {}; }
    std::optional<size_t> entries_of_page(bool /*may_be_empty*/) override { return {}; }

   private:
    async::ByteSource& body_;
    PipelineTest& test_;
  };

  std::unique_ptr<Handler> begin(Request& request) override {
    return std::make_unique<Told>(request, *this);
  }
  Status take(const std::string& step) {
    taken_ += step + " ";
    return step == refusing_ ? Status(Error(Code::kBusy, step)) : Status();
  }
  std::unique_ptr<FaultPlan> plan_for(http::Exchange& /*exchange*/, async::ByteSource& body,
                                      bool /*within*/) override {
    return std::make_unique<Ruled>(body, *this);
  }
  // The answer's body.
  std::string ask(std::string refusing) {
    refusing_ = std::move(refusing);
    taken_.clear();
    Pipeline pipeline(*this, this);
    testing::FakeExchange exchange({}, "", 1);
    EXPECT_TRUE(async::run_until_complete(*loop_, pipeline.handle(exchange)).ok());
    EXPECT_EQ(exchange.answer.value_or(http::ResponseHead()).headers.count("x-id"), 1U);
    summary_ = exchange.summary();
    return exchange.sent;
  }

  std::unique_ptr<async::EventLoop> loop_ = async::EventLoop::create().value();
  bool is_public_ = false;
  std::string refusing_;
  std::string taken_;
  http::Summary summary_;
};

TEST_F(PipelineTest, takes_the_steps_in_order_and_records_what_they_found) {
  EXPECT_EQ(ask(""), "done");
  EXPECT_EQ(taken_, "identify authenticate rules authorize run ");
  EXPECT_EQ(summary_.api, &kS3Api);
  EXPECT_EQ(summary_.operation, "Try");
  EXPECT_EQ(summary_.caller, "somebody");
  EXPECT_EQ(summary_.error, "");
}

TEST_F(PipelineTest, a_step_that_refuses_is_the_last) {
  for (const std::string step : {"identify", "authenticate", "rules", "authorize", "run"}) {
    EXPECT_EQ(ask(step), "refused by " + step);
    EXPECT_TRUE(taken_.ends_with(step + " ")) << taken_;
    EXPECT_EQ(summary_.error, "Refused");
  }
}

TEST_F(PipelineTest, a_public_request_needs_no_caller_but_meets_the_rules) {
  is_public_ = true;
  EXPECT_EQ(ask(""), "done");
  EXPECT_EQ(taken_, "identify rules run ");
}

TEST_F(PipelineTest, a_stream_that_fails_before_its_first_byte_becomes_an_error) {
  EXPECT_EQ(ask("stream"), "refused by stream");
}

TEST(Form, a_list_ends_at_a_gap_or_its_limit_unless_it_is_renumbered) {
  const Form form =
      parse_forms("T.1.Key=a&T.10.Key=c", "T.1.Key=a&T.2.Key=b&T.2.Value=v", 5).value();
  EXPECT_EQ(form.tags("T", 9), (Form::Tags{{"a", ""}, {"b", "v"}}));
  EXPECT_EQ(form.items("T", ".Key", 1), std::vector<std::string>{"T.1"});
  EXPECT_EQ(renumbered(form).values("T", ".Key", 9), (std::vector<std::string>{"a", "b", "c"}));
  EXPECT_FALSE(parse_forms("a=1", "a=2", 5).ok());
}

TEST(Form, is_decoded_once_and_every_name_comes_once) {
  const auto form = parse_form("Action=Get%20User&Name=a%2Bb&Empty=&Bare&Plus=a+b", 5);
  ASSERT_TRUE(form.ok());
  EXPECT_EQ(form->at("Action"), "Get User");
  EXPECT_EQ(form->at("Name"), "a+b");
  EXPECT_EQ(form->at("Plus"), "a b");
  EXPECT_EQ(form->at("Empty"), "");
  EXPECT_FALSE(parse_form("a=1&a=2", 5).ok());
  EXPECT_FALSE(parse_form("a=%zz", 5).ok());
  EXPECT_FALSE(parse_form("a&b&c", 2).ok());
}

}  // namespace
}  // namespace strata::gateway
