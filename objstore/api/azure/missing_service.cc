// Refuses a request in the error format of Queue Storage (XML) or Table Storage (OData).
#include "objstore/api/azure/missing_service.h"

#include "common/base/codec/http_date.h"
#include "objstore/api/azure/request/errors.h"

namespace strata::azure {
namespace {

class MissingServiceHandler final : public gateway::Handler {
 public:
  MissingServiceHandler(gateway::Request& request, bool of_tables, const io::Clock& clock)
      : Handler(request, gateway::kAzureApi), of_tables_(of_tables), clock_(clock) {}

  async::Task<Status> identify() override {
    request_.summary.operation = of_tables_ ? "TableStorage" : "QueueStorage";
    request_.is_public = true;
    co_return Status();
  }

  gateway::ResponseTask run() override { co_return refuse(code::kNotSupported, message()); }

  [[nodiscard]] ApiError map_error(const Error& error) const override {
    return to_api_error(error);
  }

  [[nodiscard]] gateway::Response render(const ApiError& error,
                                         const http::Headers& /*headers*/) const override {
    const std::string time = codec::format_iso8601(clock_.wall_now());
    gateway::Response response = gateway::text_response(
        error.status, of_tables_ ? "application/json" : "application/xml",
        of_tables_ ? odata_error(error) : xml_error(error, request_.id, time));
    response.head.headers.add("x-ms-error-code", std::string(error.code));
    response.head.headers.add("x-ms-request-id", request_.id);
    return response;
  }

 private:
  [[nodiscard]] std::string message() const {
    return std::string("This is Strata, which has Blob Storage but no ") +
           (of_tables_ ? "Table Storage." : "Queue Storage.");
  }

  [[nodiscard]] std::string odata_error(const ApiError& error) const {
    return R"({"odata.error":{"code":")" + std::string(error.code) +
           R"(","message":{"lang":"en-US","value":")" + message() + R"("}}})";
  }

  const bool of_tables_;
  const io::Clock& clock_;
};

}  // namespace

std::unique_ptr<gateway::Handler> MissingService::begin(gateway::Request& request) {
  return std::make_unique<MissingServiceHandler>(request, kind_ == Kind::kTable, clock_);
}

}  // namespace strata::azure
