// Reads and authenticates IAM and STS calls, and passes them to iam::QueryApi.
#include "objstore/s3/iam_dialect.h"

#include <utility>

#include "common/base/parse.h"
#include "common/codec/text.h"
#include "common/digest/checksum.h"
#include "objstore/iam/operation_table.h"
#include "objstore/s3/key_accounts.h"
#include "objstore/s3/request/json_call.h"
#include "objstore/wire/object_steps.h"

namespace strata::s3 {

class IamDialect::Steps final : public wire::ObjectSteps {
 public:
  Steps(front::Request& request, const IamDialect& dialect)
      : ObjectSteps(request, "iam", dialect.service_), dialect_(dialect) {}

  async::Task<Status> identify() override {
    request_.summary.operation = "QueryCall";
    CO_TRY_ASSIGN(body_, co_await http::read_all(request_.body, front::kFormBytesMax));
    const std::string& text = body_.empty() ? request_.head.query : body_;
    CO_TRY_ASSIGN(form_, front::parse_form(text, iam::kFormParametersMax));
    // Presigning parameters are not part of the call.
    std::erase_if(form_, [](const auto& one) { return one.first.starts_with("X-Amz-"); });
    if (iam::service_of(form_) == iam::QueryService::kSts) request_.summary.api = "sts";
    if (const auto action = form_.find("Action"); action != form_.end()) {
      const auto* const row = iam::find_operation(action->second, iam::service_of(form_));
      if (row != nullptr) request_.summary.operation = row->name;
    }
    if (!dialect_.service_.open_key.empty())
      CO_TRY(co_await make_key_account(dialect_.api_, request_.head));
    co_return Status();
  }

  Status authenticate() override {
    TRY_ASSIGN(const ParsedRequest parsed, ParsedRequest::parse(request_.head, {}));
    const std::string digest = codec::to_hex(digest::sha256(as_bytes(body_)));
    Result<access::Caller> caller = dialect_.authenticator_.verify_query_call(parsed, digest);
    const auto action = form_.find("Action");
    if (!caller.ok() && caller.error().reason == kNoSuchService && action != form_.end()) {
      return caller.error().with_context(action->second.substr(0, 64));
    }
    TRY_ASSIGN(request_.caller, std::move(caller));
    return {};
  }

  // QueryApi authorizes as it runs, against the same state that the call modifies.
  async::Task<Status> authorize() override { co_return Status(); }

  AnswerTask run() override {
    access::RequestFacts facts = front::facts_of(request_.head);
    facts.region = dialect_.service_.region;
    CO_TRY_ASSIGN(std::string document,
                  co_await dialect_.api_.answer(form_, request_.caller, request_.id, facts));
    co_return front::text_answer(200, "text/xml", std::move(document));
  }

  [[nodiscard]] front::WireError word(const Error& error) const override {
    return iam::to_wire(error);
  }

  [[nodiscard]] Answer render(const front::WireError& error,
                              const http::Fields& /*told*/) const override {
    return front::text_answer(error.status, "text/xml",
                              iam::render_error(iam::service_of(form_), error, request_.id));
  }

  void stamp(http::Fields& fields) const override {
    fields.add("x-amz-request-id", request_.id);
    fields.add("x-amz-id-2", dialect_.host_id_);
  }

 private:
  async::Task<Result<CorsRules>> cors_rules() override { co_return dialect_.service_.cors; }

  const IamDialect& dialect_;
  std::string body_;
  front::Form form_;
};

bool IamDialect::is_meant(const http::RequestHead& head) const {
  if (head.path != "/" || (head.method != "GET" && head.method != "POST")) return false;
  const Result<ParsedRequest> parsed = ParsedRequest::parse(head, service_.domains);
  if (!parsed.ok() || parsed->level() != Level::kService || is_json_call(*parsed)) return false;
  const std::string type = ascii_lower(head.fields.get("content-type"));
  return parsed->query().has("Action") ||
         (head.method == "POST" && type.starts_with("application/x-www-form-urlencoded"));
}

std::unique_ptr<front::Steps> IamDialect::begin(front::Request& request) {
  return std::make_unique<Steps>(request, *this);
}

}  // namespace strata::s3
