#include "strata/console/console_handler.h"

#include <fmt/format.h>

#include <nlohmann/json.hpp>

#include "common/codec/json.h"
#include "strata/base/control_paths.h"
#include "strata/console/comparison_calls.h"
#include "strata/console/console_answer.h"
#include "strata/console/presign.h"
#include "strata/console/volume_images.h"
#include "strata/console/web_origin.h"
#include "strata/console/zip_download.h"

namespace strata::roof {
namespace {

constexpr size_t kIamFormBytesMax = 256 * kKiB;  // a policy of 20 KB, percent-encoded thrice
constexpr std::string_view kControlPrefix = "/console/control";

bool is_below(std::string_view path, std::string_view folder) {
  return path.starts_with(folder) && (path.size() == folder.size() || path[folder.size()] == '/');
}

// The calls have no dot in the first part of their names; files of the page have.
bool is_page_file(std::string_view path) {
  constexpr std::string_view kFiles = "/console/";
  if (path == "/") return true;
  if (!path.starts_with(kFiles)) return false;
  path.remove_prefix(kFiles.size());
  return path.find('/') == std::string_view::npos && path.find('.') != std::string_view::npos;
}

std::string_view number_after(std::string_view query, std::string_view name) {
  if (!query.starts_with(name)) return {};
  query.remove_prefix(name.size());
  return query.substr(0, query.find('&'));
}

}  // namespace

ConsoleHandler::ConsoleHandler(ConsoleGround ground, ConsoleFacts facts)
    : ground_(std::move(ground)),
      facts_(std::move(facts)),
      images_{ground_.control, ground_.files, ground_.pool,
              ground_.images,  ground_.data,  ground_.open_volume},
      calls_(ground_.s3, ground_.clock, facts_.region),
      sign_in_(calls_, ground_.clock, ground_.random, ground_.administers) {}

bool ConsoleHandler::is_safe_enough(const http::RequestHead& request) const {
  return facts_.insecure || is_safe(request);
}

async::Task<void> ConsoleHandler::handle(http::Exchange& exchange) {
  const std::string& path = exchange.request().path;
  if (path != "/" && !is_below(path, "/console")) return ground_.others.handle(exchange);
  if (is_page_file(path)) return show_page(exchange);
  if (path == "/console/info") return tell_info(exchange);
  return handle_call(exchange);
}

async::Task<void> ConsoleHandler::show_page(http::Exchange& exchange) const {
  exchange.set_operation("ConsolePage");
  const http::RequestHead& request = exchange.request();
  PageAnswer out = page_.answer(request.path);
  const std::string_view host = request.fields.get("host");
  if (request.path == "/" && facts_.tls && !host.empty() && !is_safe_enough(request)) {
    out = PageAnswer();
    out.head.status = 307;
    out.head.fields.add("location", fmt::format("https://{}/", host));
  } else if (request.method != "GET" && request.method != "HEAD") {
    out = PageAnswer();
    out.head.status = 405;
    out.head.fields.add("allow", "GET, HEAD");
  }
  // A client that is gone needs no answer.
  (void)co_await exchange.respond(std::move(out.head), std::move(out.body));
}

std::string ConsoleHandler::s3_url(const http::RequestHead& request) const {
  if (!facts_.s3) return {};
  HostPort address = *facts_.s3;
  if (address.host.empty() || address.host == "0.0.0.0" || address.host == "::") {
    // Every address: the one that the browser has found this port at is as good for S3's.
    const Result<HostPort> found = parse_host_port(request.fields.get("host"));
    address.host = found.ok() && !found->host.empty() ? found->host : "127.0.0.1";
  }
  return (facts_.s3_tls ? "https://" : "http://") + address.to_string();
}

async::Task<void> ConsoleHandler::tell_info(http::Exchange& exchange) const {
  exchange.set_operation("ConsoleInfo");
  const http::RequestHead& request = exchange.request();
  const nlohmann::json told = {{"version", facts_.version},
                               {"secure", is_safe_enough(request)},
                               {"region", facts_.region},
                               {"s3_url", s3_url(request)}};
  return respond_json(exchange, 200, told);
}

async::Task<void> ConsoleHandler::handle_call(http::Exchange& exchange) {
  exchange.set_operation("ConsoleCall");
  const http::RequestHead& request = exchange.request();
  if (!is_safe_enough(request)) {
    co_await respond_error(exchange, 403, "insecure_connection",
                           "over a network the console needs TLS: start the server with --tls-cert "
                           "and --tls-key, forward the port to your own machine, or allow it with "
                           "--console insecure");
    co_return;
  }
  const SentBy sender = request.path == "/console/zip" ? SentBy::kForm : SentBy::kScript;
  if (!is_from_own_page(request, sender)) {
    co_await respond_error(exchange, 403, "foreign_origin",
                           "only the console's own page may ask for this");
    co_return;
  }
  if (request.path == "/console/session") {
    co_await sign_in_.handle(exchange);
    co_return;
  }
  std::shared_ptr<const SignedIn> who = sign_in_.who(request);
  if (!who) {
    co_await respond_error(exchange, 401, "signed_out", "sign in first");
    co_return;
  }
  co_await handle_for(exchange, std::move(who));
}

async::Task<void> ConsoleHandler::handle_for(http::Exchange& exchange,
                                             std::shared_ptr<const SignedIn> who) {
  const std::string& path = exchange.request().path;
  if (path == "/console/s3") {
    co_await calls_.pass(exchange, who->keys);
  } else if (path == "/console/iam") {
    co_await pass_iam(exchange, *who);
  } else if (path == "/console/zip") {
    co_await respond_zip(exchange, calls_, who->keys);
  } else if (path == "/console/presign") {
    co_await presign(exchange, *who);
  } else if (sign_in_.is_administrator(*who, exchange)) {
    co_await handle_for_administrator(exchange);
  } else {
    co_await respond_error(exchange, 403, "permission_denied",
                           "this is for administrators: the server's own key, or one whose "
                           "policies allow strata:Administer");
  }
}

async::Task<void> ConsoleHandler::handle_for_administrator(http::Exchange& exchange) {
  const std::string& path = exchange.request().path;
  if (is_below(path, std::string(kControlPrefix) + kImageFilesPath)) {
    return respond_error(exchange, 403, "permission_denied",
                         "files of the server's machine become volumes by its command line only");
  }
  if (is_below(path, kControlPrefix)) return pass_control(exchange);
  if (path == "/console/requests") return tell_requests(exchange);
  if (is_below(path, kComparePath)) {
    return answer_comparison(exchange, ground_.comparison, ground_.pool);
  }
  if (path == kImagesPath) return answer_image_jobs(exchange, images_);
  if (is_below(path, kVolumeImagesPath)) return answer_volume_image(exchange, images_);
  return respond_error(exchange, 404, "not_found", "the console has no " + path);
}

async::Task<void> ConsoleHandler::pass_iam(http::Exchange& exchange, const SignedIn& who) const {
  const Result<std::string> form = co_await http::read_all(exchange.body(), kIamFormBytesMax);
  if (!form.ok()) {
    co_await respond_failure(exchange, form.error());
    co_return;
  }
  co_await calls_.pass_form(exchange, who.keys, *form);
}

async::Task<void> ConsoleHandler::presign(http::Exchange& exchange, const SignedIn& who) const {
  const Result<std::string> body =
      co_await http::read_all(exchange.body(), codec::kJsonRequestBytesMax);
  const std::string base = s3_url(exchange.request());
  Result<std::string> link = Error(Code::kUnsupported, "this server has no S3 port (--s3 off)");
  if (!body.ok()) {
    link = body.error();
  } else if (!base.empty()) {
    const Result<LinkWish> wish = read_link_wish(*body);
    const auto now = std::chrono::floor<std::chrono::seconds>(ground_.clock.wall_now());
    link = wish.ok() ? presigned_link(*wish, base, who.keys, calls_.region(), now)
                     : Result<std::string>(wish.error());
  }
  if (link.ok()) {
    const nlohmann::json told = {{"url", *link}};
    co_await respond_json(exchange, 200, told);
  } else {
    co_await respond_failure(exchange, link.error());
  }
}

async::Task<void> ConsoleHandler::pass_control(http::Exchange& exchange) const {
  http::RequestHead head = exchange.request();
  head.path.erase(0, kControlPrefix.size());
  head.target.erase(0, kControlPrefix.size());
  const PassedExchange::Adapt adapt = [](http::ResponseHead& answer) {
    answer.fields.set("cache-control", "no-store");
    answer.fields.set("x-content-type-options", "nosniff");
  };
  PassedExchange passed(exchange, head, exchange.body(), adapt);
  co_await ground_.control.handle(passed);
}

async::Task<void> ConsoleHandler::tell_requests(http::Exchange& exchange) const {
  const uint64_t after = parse_u64(number_after(exchange.request().query, "after=")).value_or(0);
  nlohmann::json list = nlohmann::json::array();
  uint64_t last = after;
  for (const front::RecentRequest& one : ground_.requests.after(after)) {
    last = one.id;
    list.push_back({{"id", one.id},
                    {"time_ms", one.time_ms},
                    {"method", one.method.view()},
                    {"path", one.path.view()},
                    {"operation", one.operation},
                    {"status", one.status},
                    {"duration_us", one.elapsed_us},
                    {"bytes_in", one.bytes_in},
                    {"bytes_out", one.bytes_out},
                    {"access_key", one.access_key.view()}});
  }
  return respond_json(exchange, 200, nlohmann::json{{"requests", std::move(list)}, {"last", last}});
}

}  // namespace strata::roof
