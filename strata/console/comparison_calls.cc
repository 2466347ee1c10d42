#include "strata/console/comparison_calls.h"

#include <nlohmann/json.hpp>

#include "common/codec/json.h"
#include "strata/console/console_answer.h"

namespace strata::roof {
namespace {

constexpr std::string_view kReportsPath = "/console/compare/reports/";
// A report is one file with its styles and drawings inside; nothing in it may run or load.
constexpr const char* kReportMayLoad =
    "sandbox allow-popups allow-downloads; default-src 'none'; img-src data:; "
    "style-src 'unsafe-inline'; frame-ancestors 'self'";

nlohmann::json state_json(const ComparisonState& state) {
  nlohmann::json reports = nlohmann::json::array();
  for (const ComparisonReport& report : state.reports) {
    reports.push_back(
        {{"id", report.id}, {"created_ms", report.created_ms}, {"title", report.title}});
  }
  return {{"available", state.missing.empty()}, {"missing", state.missing},
          {"running", state.running},           {"failed", state.failed},
          {"started_ms", state.started_ms},     {"lines", state.lines},
          {"reports", std::move(reports)}};
}

std::string_view type_of_report_file(std::string_view name) {
  if (name.ends_with(".html")) return "text/html; charset=utf-8";
  if (name.ends_with(".json")) return "application/json";
  return "text/plain; charset=utf-8";
}

async::Task<void> show_report(http::Exchange& exchange, Comparison& comparison,
                              async::BlockingPool& pool) {
  const std::string_view rest =
      std::string_view(exchange.request().path).substr(kReportsPath.size());
  const size_t slash = rest.find('/');
  const std::string id(rest.substr(0, slash));
  std::string file(slash == std::string_view::npos ? "" : rest.substr(slash + 1));
  if (file.empty()) file = "report.html";
  auto work = [&comparison, &id, &file] { return comparison.read(id, file); };
  Result<std::string> text = co_await pool.run(std::move(work));
  if (!text.ok()) {
    co_await respond_failure(exchange, text.error());
    co_return;
  }
  http::ResponseHead head;
  head.fields.add("content-type", std::string(type_of_report_file(file)));
  head.fields.add("content-security-policy", kReportMayLoad);
  head.fields.add("x-content-type-options", "nosniff");
  // A client that is gone needs no answer.
  (void)co_await exchange.respond(std::move(head), std::move(*text));
}

Status start_as_asked(Comparison& comparison, const std::string& json) {
  TRY_ASSIGN(const nlohmann::json request, codec::parse_json(json, codec::kJsonRequestBytesMax));
  TRY_ASSIGN(const bool quick, codec::json_flag(request, "quick"));
  return comparison.start(quick);
}

}  // namespace

async::Task<void> answer_comparison(http::Exchange& exchange, Comparison& comparison,
                                    async::BlockingPool& pool) {
  const http::RequestHead& request = exchange.request();
  if (request.path.starts_with(kReportsPath)) {
    co_await show_report(exchange, comparison, pool);
    co_return;
  }
  const Result<std::string> body =
      co_await http::read_all(exchange.body(), codec::kJsonRequestBytesMax);
  if (!body.ok()) {
    co_await respond_failure(exchange, body.error());
    co_return;
  }
  auto work = [&]() -> Result<ComparisonState> {
    if (request.method == "POST") TRY(start_as_asked(comparison, *body));
    if (request.method == "DELETE") comparison.stop();
    return comparison.state();
  };
  const Result<ComparisonState> state = co_await pool.run(std::move(work));
  if (!state.ok()) {
    co_await respond_failure(exchange, state.error());
    co_return;
  }
  co_await respond_json(exchange, 200, state_json(*state));
}

}  // namespace strata::roof
