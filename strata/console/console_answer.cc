#include "strata/console/console_answer.h"

#include <nlohmann/json.hpp>

#include "common/codec/json.h"
#include "strata/control/control_api.h"

namespace strata::roof {
namespace {

// By value: the task begins after its caller's temporaries are gone.
async::Task<void> send_text(http::Exchange& exchange, int status, std::string text,
                            http::Fields fields) {
  http::ResponseHead head;
  head.status = status;
  head.fields = std::move(fields);
  head.fields.add("content-type", "application/json");
  head.fields.add("cache-control", "no-store");
  head.fields.add("x-content-type-options", "nosniff");
  // A client that is gone needs no answer.
  (void)co_await exchange.respond(std::move(head), std::move(text));
}

}  // namespace

async::Task<void> respond_json(http::Exchange& exchange, int status, const nlohmann::json& value,
                               http::Fields fields) {
  return send_text(exchange, status, codec::dump_json(value), std::move(fields));
}

async::Task<void> respond_error(http::Exchange& exchange, int status, std::string_view code,
                                std::string_view message, http::Fields fields) {
  const nlohmann::json value = {{"error", {{"code", code}, {"message", message}}}};
  return send_text(exchange, status, codec::dump_json(value), std::move(fields));
}

async::Task<void> respond_failure(http::Exchange& exchange, const Error& error) {
  return respond_error(exchange, control_status(error.code), code_name(error.code), error.message);
}

}  // namespace strata::roof
