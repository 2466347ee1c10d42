// Formats LocalStack's status documents. Scripts search them with grep, so the spaces and the order
// of members are LocalStack's.
#include "strata/serve/localstack_status.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <nlohmann/json.hpp>

#include "common/base/codec/http_date.h"
#include "common/base/codec/json.h"
#include "common/base/codec/text.h"
#include "common/base/strings.h"
#include "common/base/user_input.h"
#include "objstore/api/s3/request/parsed_request.h"
#include "strata/base/version.h"
#include "strata/control/control_api.h"
#include "strata/serve/localstack_variables.h"
#include "strata/serve/process.h"

namespace strata::app {
namespace {

constexpr size_t kSessionIdBytes = 16;

// SERVICES=s3,sqs:4576 names s3 and sqs.
std::vector<std::string> listed_services() {
  std::vector<std::string> names = split_list(ascii_lower(localstack_variable("SERVICES")));
  for (std::string& name : names) {
    name = name.substr(0, name.find_first_of(":="));
    if (name == "s3control") name = "s3";
  }
  std::erase_if(names, [](const std::string& name) { return !is_alphanumeric_or(name, "-"); });
  return names;
}

std::string init_document(const std::string& completed, const std::vector<InitScript>& scripts) {
  std::vector<std::string> entries;
  entries.reserve(scripts.size());
  for (const InitScript& script : scripts) {
    const std::string name = script.path.substr(script.path.rfind('/') + 1);
    entries.push_back(fmt::format(R"({{"stage": "{}", "name": {}, "state": "{}"}})",
                                  kInitStages.at(static_cast<size_t>(script.stage)),
                                  codec::dump_json(name), script.state));
  }
  return fmt::format(R"({{"completed": {}, "scripts": [{}]}})", completed,
                     fmt::join(entries, ", "));
}

std::string all_stages(const InitProgress& progress) {
  std::array<std::string, kInitStages.size()> stages;
  for (size_t at = 0; at < stages.size(); ++at) {
    stages.at(at) = fmt::format(R"("{}": {})", kInitStages.at(at), progress.completed.at(at));
  }
  return init_document(fmt::format("{{{}}}", fmt::join(stages, ", ")), progress.scripts);
}

// Empty if there is no such stage.
std::string one_stage(InitProgress progress, std::string_view name) {
  for (size_t at = 0; at < kInitStages.size(); ++at) {
    if (ascii_lower(kInitStages.at(at)) != ascii_lower(name)) continue;
    std::erase_if(progress.scripts, [at](const InitScript& script) {
      return static_cast<size_t>(script.stage) != at;
    });
    return init_document(progress.completed.at(at) ? "true" : "false", progress.scripts);
  }
  return {};
}

class LocalStackHandler final : public ControlApiHandler {
 public:
  LocalStackHandler(gateway::Request& request, const LocalStackStatus& status)
      : ControlApiHandler(request, gateway::kS3Api), status_(status) {}

  async::Task<Status> identify() override {
    request_.summary.operation = "LocalStackInfo";
    request_.is_public = true;
    co_return Status();
  }
  gateway::ResponseTask run() override {
    std::string body = status_.document(request_.head);
    if (!body.empty()) co_return gateway::text_response(200, "application/json", std::move(body));
    co_return Error(
        Code::kNotFound,
        "Of LocalStack's own API, Strata has health, info and init; with --testing also "
        "state/reset, chaos, and health's actions restart and kill.");
  }

 private:
  const LocalStackStatus& status_;
};

}  // namespace

LocalStackStatus::LocalStackStatus(Runtime& runtime)
    : runtime_(runtime),
      like_localstack_(runtime.options.like == Like::kLocalStack),
      session_id_(codec::to_hex(runtime.random.bytes(kSessionIdBytes))) {
  for (const std::string_view name : gateway::api_names(&gateway::Api::is_aws)) {
    Service& service = services_[std::string(name)];
    service.served = true;
    service.state_before_use = "available";
  }
  if (like_localstack_) read_service_variables();
}

void LocalStackStatus::read_service_variables() {
  const std::vector<std::string> listed = listed_services();
  const bool eager = parse_switch(localstack_variable("EAGER_SERVICE_LOADING")).value_or(false);
  const bool strict = parse_switch(localstack_variable("STRICT_SERVICE_LOADING")).value_or(true);
  for (auto& [name, service] : services_) {
    const bool wanted = listed.empty() || is_one_of(name, listed);
    if (wanted && eager) service.state_before_use = "running";
    if (!wanted && strict) service.state_before_use = "disabled";
  }
  std::vector<std::string> missing;
  for (const std::string& name : listed) {
    if (services_.try_emplace(name).second) missing.push_back(name);
  }
  if (missing.empty()) return;
  log::warning("localstack.services", {{"missing", fmt::format("{}", fmt::join(missing, ","))},
                                       {"note", "SERVICES names them, but Strata lacks them"}});
}

bool LocalStackStatus::serves(const http::RequestHead& head) const {
  const bool own_path = head.path.starts_with(kLocalStackPaths);
  if (!own_path && !like_localstack_) return false;
  if (!own_path && !is_one_of(head.path, {"/", "/health", "/health/"})) return false;
  const bool names_bucket =
      !s3::bucket_of_host(head.headers.get("host"), runtime_.options.domains).empty();
  if (own_path) return (like_localstack_ && !names_bucket) || !document(head).empty();
  // An SDK without credentials means ListBuckets, and could not read the document.
  const bool from_sdk = head.headers.find("amz-sdk-invocation-id") != nullptr;
  return !names_bucket && !from_sdk && !document(head).empty();
}

void LocalStackStatus::record_use(std::string_view service) {
  if (!like_localstack_) return;
  const auto found = services_.find(service);
  if (found == services_.end() || !found->second.served) return;
  if (!found->second.used.load()) found->second.used.store(true);
}

std::string LocalStackStatus::document(const http::RequestHead& head) const {
  if (head.method != "GET" && head.method != "HEAD") return {};
  std::string_view path = head.path;
  if (path.ends_with('/')) path.remove_suffix(1);
  if (path.empty() && head.query.empty()) return R"({"status": "running"})";
  if (path == "/health") return health(true);
  if (!path.starts_with(kLocalStackPaths)) return {};
  path.remove_prefix(kLocalStackPaths.size());
  if (path == "health") return health(false);
  if (path == "info") return info();
  if (take_until(path, '/') != "init") return {};
  const InitProgress progress = runtime_.scripts.progress();
  // Probes of other servers rely on `"completed": true`.
  const bool by_stage =
      like_localstack_ && (runtime_.options.temporary || !progress.scripts.empty());
  if (path.empty() && by_stage) return all_stages(progress);
  return one_stage(progress, path.empty() ? "ready" : path);
}

std::unique_ptr<gateway::Handler> LocalStackStatus::begin(gateway::Request& request) {
  return std::make_unique<LocalStackHandler>(request, *this);
}

std::string LocalStackStatus::health(bool with_features) const {
  std::vector<std::string> states;
  states.reserve(services_.size());
  for (const auto& [name, service] : services_) {
    states.push_back(fmt::format(R"("{}": "{}")", name,
                                 service.used.load() ? "running" : service.state_before_use));
  }
  const std::string features =
      fmt::format(R"("features": {{"initScripts": "{}"}}, )",
                  runtime_.scripts.delays_readiness() ? "initializing" : "initialized");
  return fmt::format(R"({{{}"services": {{{}}}, "edition": "strata", "version": "{}"}})",
                     with_features ? features : "", fmt::join(states, ", "), kVersion);
}

std::string LocalStackStatus::info() const {
  const std::string now = codec::format_iso8601(runtime_.clock.wall_now());
  return fmt::format(
      R"({{"version": "{0}", "edition": "strata", "is_license_activated": false, )"
      R"("session_id": "{1}", "machine_id": "{1:.12}", "system": "linux", "is_docker": {2}, )"
      R"("server_time_utc": "{3:.19}", "uptime": {4}}})",
      kVersion, session_id_, ::access("/.dockerenv", F_OK) == 0, now,
      std::chrono::duration_cast<std::chrono::seconds>(process_age()).count());
}

}  // namespace strata::app
