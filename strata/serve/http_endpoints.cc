// Chooses the protocol, limits and TLS of each HTTP port, and binds it.
#include "strata/serve/http_endpoints.h"

#include <algorithm>

#include "blockdev/export/registry/volume_file.h"
#include "common/runtime/async/socket.h"
#include "objstore/api/kms/kms_protocol.h"
#include "objstore/api/minio_admin/admin_protocol.h"
#include "objstore/api/s3/s3_protocol.h"
#include "objstore/api/test_api/test_api_protocol.h"
#include "strata/base/version.h"
#include "strata/control/object_routes.h"
#include "strata/serve/process.h"

namespace strata::app {
namespace {

constexpr size_t kOperatorConnectionsMax = 256;
// The memory of an idle connection, with its socket.
constexpr uint64_t kConnectionBytes = 48 * kKiB;

// Every setting that decides who may sign in as the owner.
std::string owner_secrets(const Credentials& credentials, bool any_key) {
  std::string all = (any_key ? "*" : "=") + credentials.user + '\0' + credentials.password;
  for (const KeyPair& pair : credentials.others) all += '\0' + pair.user + '\0' + pair.password;
  return all;
}

// As KeyStamp. any_key: unknown keys count as the owner's.
std::string present_stamp(const AccessDeps& deps, bool any_key, const std::string& access_key) {
  auto credential = deps.directory.find(access_key);
  if (!credential && any_key) credential = deps.directory.find(deps.directory.owner().access_key);
  if (!credential) return {};
  const int64_t now_ms = deps.clock.wall_now().time_since_epoch().count();
  if (credential->expires_ms != 0 && credential->expires_ms <= now_ms) return {};
  return credential->caller.principal->key_stamp;
}

std::unique_ptr<gateway::Protocol> make_minio_admin(Runtime& runtime, Services& services) {
  ObjectServer& objects = *services.objects;
  const auto server_state = [&objects] {
    return minio_admin::ServerState{"strata " + std::string(kVersion),
                                    std::chrono::duration_cast<std::chrono::seconds>(process_age()),
                                    objects.status()};
  };
  return std::make_unique<minio_admin::AdminProtocol>(
      minio_admin::AdminProtocol::Deps{.objects = objects.service(),
                                       .pool = *runtime.pool,
                                       .random = runtime.random,
                                       .webhooks = *services.webhooks,
                                       .journal = services.journal,
                                       .authenticate = objects.s3().authenticate_for("s3", false),
                                       .server_state = server_state,
                                       .serves_users = runtime.options.like == Like::kMinio});
}

}  // namespace

HttpEndpoints::HttpEndpoints(Runtime& runtime, Services& services, const ServerHealth& health,
                             const TestingMark& testing, ControlApi& control)
    : runtime_(runtime),
      options_(runtime.options),
      services_(services),
      testing_(testing),
      control_(control),
      admin_api_(runtime.registry, [&health] { return health.readiness(); }) {}

Status HttpEndpoints::bind_requested() {
  if (!options_.tls_files.certificate.empty()) {
    TRY_ASSIGN(certificate_, CertificateMonitor::start(runtime_.files, options_.tls_files,
                                                       {"http/1.1", "http/1.0"}));
  }
  minio_admin_ = make_minio_admin(runtime_, services_);
  kms_ = std::make_unique<kms::KmsProtocol>(
      kms::KmsProtocol::Parts{services_.objects->service().key_context(),
                              services_.objects->s3().authenticate_for("kms", false),
                              services_.objects->clock(), *runtime_.pool, runtime_.memory});
  aws_router_ = std::make_unique<AwsRouter>(
      services_.objects->s3(), *services_.disk_apis, *services_.queues, *kms_, admin_api_,
      localstack_, *minio_admin_, services_.objects->objects(), options_.public_metrics);
  TRY_ASSIGN(google_azure_,
             GoogleAzureApis::open(options_, runtime_.credentials,
                                   {services_.objects->service(), *services_.disk_apis,
                                    runtime_.files, runtime_.random}));
  add_test_api();
  web_ = std::make_unique<Listeners>(options_, *runtime_.loops, runtime_.registry);
  TRY(open_apis(false));
  if (options_.admin) TRY(open_admin(services_.access_deps()));
  TRY_ASSIGN(async::Listener control,
             async::Listener::unix_socket(control_socket_path(options_.data), 0600));
  http::ServerLimits control_limits;
  control_limits.connections_max = kOperatorConnectionsMax;
  control_server_ = std::make_unique<gateway::WebServer>(
      "control", *runtime_.loops, std::move(control), control_, runtime_.registry, control_limits);
  return {};
}

Status HttpEndpoints::bind_defaults() {
  TRY(open_apis(true));
  TRY(open_azurite_port({"azure_queue", options_.emulator.azure_queue, &azure_queues_}));
  return open_azurite_port({"azure_table", options_.emulator.azure_table, &azure_tables_});
}

Status HttpEndpoints::open_azurite_port(Listeners::Row row) {
  if (!row.address) return {};
  row.by_default = true;
  row.limits = web_limits();
  row.limits.connections_max = kOperatorConnectionsMax;
  if (certificate_) row.more.tls = &certificate_->current();
  TRY(web_->open(row));
  if (web_->address(row.api)) return {};
  row.address->port = 0;
  return web_->open(std::move(row));
}

void HttpEndpoints::start() {
  web_->start();
  control_server_->start();
}

void HttpEndpoints::stop_admin(Deadline deadline) {
  if (comparison_) comparison_->end();
  if (images_) images_->stop();
  control_server_->stop(deadline);
  web_->stop_admin(deadline);
}

std::string HttpEndpoints::s3_url() const {
  std::string url = options_.public_url("s3");
  const std::optional<HostPort> bound = web_->address("s3");
  if (!url.empty() || !bound) return url;
  return (certificate_ ? "https://" : "http://") + bound->to_string();
}

void HttpEndpoints::add_test_api() {
  std::vector<std::string> own_names = options_.emulator.host_names;
  own_names.insert(own_names.end(), options_.domains.begin(), options_.domains.end());
  const test_api::Config config{
      .testing = options_.testing,
      .disposable = testing_.is_set(),
      .moto_probes = options_.like == Like::kMoto,
      .behind_proxy = options_.behind_proxy(),
      .local = {.anywhere = options_.weak_credentials_anywhere, .domains = std::move(own_names)},
      .bucket_domains = options_.domains,
      .authenticate = services_.objects->s3().authenticate_for("s3", false),
      .owner = services_.objects->directory().owner_account(),
      .call = std::bind_front(&ControlApi::call, &control_)};
  s3_ = std::make_unique<test_api::TestApiProtocol>(test_api::Port::kS3, *aws_router_, config);
  if (!google_azure_.gcs) return;
  gcs_ =
      std::make_unique<test_api::TestApiProtocol>(test_api::Port::kGcs, *google_azure_.gcs, config);
}

// Idle connections must not take the memory that requests need.
http::ServerLimits HttpEndpoints::web_limits() noexcept {
  http::ServerLimits limits;
  limits.memory = &runtime_.memory;
  limits.connections_max =
      std::min<size_t>(limits.connections_max, options_.memory_bytes / kConnectionBytes);
  return limits;
}

Status HttpEndpoints::open_apis(bool by_default) {
  const gateway::WebServer::Options plain{.journal = &services_.journal,
                                          .rules = &runtime_.injector};
  const gateway::WebServer::Options secure{.tls = certificate_ ? &certificate_->current() : nullptr,
                                           .journal = &services_.journal,
                                           .rules = &runtime_.injector};
  const http::ServerLimits limits = web_limits();
  const GoogleAzureApis& others = google_azure_;
  const Listeners::Row rows[] = {
      {"s3", options_.s3, s3_.get(), false, limits, secure},
      {"website", options_.website, &services_.objects->website(), false, limits, plain},
      {"gcs", options_.gcs, gcs_.get(), !options_.gcs_given, limits, secure},
      {"gcs_plain", options_.gcs_plain, gcs_.get(), false, limits, plain},
      {"azure", options_.azure, others.azure.get(), !options_.azure_given, limits, secure},
      {"gce", options_.gce, others.gce.get(), !options_.gce_given, limits, secure},
  };
  for (Listeners::Row row : rows) {
    if (testing_.is_set()) row.more.barrier = &runtime_.barrier;
    row.more.admit = services_.objects->admission();
    if (row.by_default == by_default) TRY(open_advised(std::move(row)));
  }
  return {};
}

Status HttpEndpoints::open_admin(const AccessDeps& access) {
  Listeners::Row row{"admin", options_.admin, &admin_api_, options_.admin_optional, web_limits()};
  if (options_.console != ConsoleUse::kOff) {
    ConsoleInfo info;
    info.version = kVersion;
    info.region = options_.region;
    info.s3 = web_->address("s3");
    info.s3_public_url = options_.public_url("s3");
    info.s3_tls = info.tls = certificate_ != nullptr;
    info.insecure = options_.console == ConsoleUse::kInsecure;
    // If unknown keys count as the owner's, they may administer too.
    const bool any_key = any_key_is_owner(options_, runtime_.credentials);
    auto administers = [this, access, any_key](const auto& keys, const auto& head) {
      const Credentials& owner = runtime_.credentials;
      const bool for_owner = any_key && (keys.access_key == owner.user ||
                                         access.directory.find(keys.access_key) == nullptr);
      return for_owner ? may_administer(access, owner.user, owner.password, head)
                       : may_administer(access, keys.access_key, keys.secret, head);
    };
    comparison_ = std::make_unique<Comparison>(runtime_.files, runtime_.clock,
                                               io::join_path(options_.data, "compare"));
    images_ = std::make_unique<ImageJobs>(runtime_.files, options_.data);
    console_ = std::make_unique<ConsoleApi>(
        ConsoleDeps{
            admin_api_, services_.objects->s3(), control_, services_.journal, runtime_.clock,
            runtime_.random, *runtime_.pool, *comparison_, *images_, options_.data,
            std::move(administers),
            [this](const std::string& volume) {
              return exports::open_volume_file(services_.blocks->catalog(), volume);
            },
            *runtime_.loops,
            std::make_shared<sessions::KeyValueStore>(runtime_.clock, &services_.objects->store()),
            owner_secrets(runtime_.credentials, any_key), *aws_router_,
            std::bind_front(present_stamp, access, any_key)},
        std::move(info));
    row.protocol = console_.get();
    row.more.admit = services_.objects->admission();
    if (certificate_) row.more.tls = &certificate_->current();
  }
  // Health and metrics are served without TLS too.
  row.more.allow_plaintext = true;
  // Operators need few connections, and must get in while the other ports are at their limit.
  row.limits.connections_max = kOperatorConnectionsMax;
  return open_advised(std::move(row));
}

Status HttpEndpoints::open_advised(Listeners::Row row) {
  if (!row.address || row.protocol == nullptr) return {};
  const std::string port = row.api.substr(0, row.api.find('_'));  // "gcs" of "gcs_plain"
  const PortAdvisor& advisor =
      advisors_.emplace_back(port, options_, *web_, services_.objects->directory());
  row.more.advisor = &advisor;
  if (port == "admin" || port == "gcs") {
    row.protocol = &filters_.emplace_back(*row.protocol, advisor, port == "admin");
  }
  return web_->open(std::move(row));
}

}  // namespace strata::app
