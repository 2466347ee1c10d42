// Constructs the parts of SQS and SNS and picks the protocol for a request.
#include "objstore/api/sqs_sns/service.h"

#include "objstore/api/sqs_sns/call.h"
#include "objstore/api/sqs_sns/certificate_protocol.h"
#include "objstore/api/sqs_sns/dispatcher.h"
#include "objstore/api/sqs_sns/event_targets.h"
#include "objstore/api/sqs_sns/queue_encryption.h"
#include "objstore/api/sqs_sns/queue_protocol.h"
#include "objstore/api/sqs_sns/routing.h"
#include "objstore/api/sqs_sns/trial_queues.h"

namespace strata::queues {

struct Service::Impl {
  explicit Impl(const Parts& parts)
      : catalog(parts.store),
        vault(parts.keys.keys, parts.random),
        message_store(parts.store, parts.clock, {}, &vault),
        signer(parts.store, parts.pool),
        deletions(parts.store, parts.clock),
        deps{catalog,      message_store,       parts.events, parts.clock,
             parts.random, parts.owner_account, parts.region, parts.store.peers(),
             vault,        parts.keys,          signer,       deletions,
             parts.rules},
        trials(deps, parts.injector),
        sqs("sqs", deps, parts.authenticate_sqs, &parts.memory),
        sns("sns", deps, parts.authenticate_sns, &parts.memory),
        certificates(signer),
        address(parts.address),
        dispatcher(deps) {}

  Catalog catalog;
  encryption::Vault vault;
  MessageStore message_store;
  MessageSigner signer;
  RecentDeletions deletions;
  Deps deps;
  TrialQueues trials;
  QueueProtocol sqs;
  QueueProtocol sns;
  CertificateProtocol certificates;
  std::function<std::string()> address;
  Dispatcher dispatcher;
};

Service::Service(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
Service::~Service() = default;

Result<std::unique_ptr<Service>> Service::open(Parts parts) {
  auto impl = std::make_unique<Impl>(parts);
  impl->deps.schedule = std::bind_front(&Dispatcher::schedule, &impl->dispatcher);
  impl->deps.trials = &impl->trials;
  TRY(impl->dispatcher.start());
  declare_encryption(impl->deps);
  add_event_targets(impl->deps);
  return std::unique_ptr<Service>(new Service(std::move(impl)));
}

void Service::begin() {
  impl_->dispatcher.start_scanning();
}

gateway::Protocol* Service::protocol_for(const http::RequestHead& head,
                                         std::string_view signed_for) {
  if (CertificateProtocol::serves(head)) return &impl_->certificates;
  const std::string_view service = signed_for.empty() ? service_by_url(head) : signed_for;
  if (service == "sqs") return &impl_->sqs;
  return service == "sns" ? &impl_->sns : nullptr;
}

Reply Service::call_as_owner(std::string service, std::string operation, Json input) {
  const Deps& deps = impl_->deps;
  CO_TRY(normalize_types(input));
  Call call{deps, std::move(service)};
  CO_TRY_ASSIGN(call.operation, find_operation(call.service, operation));
  call.input = std::move(input);
  call.caller = access::Caller::root(deps.owner_account);
  call.region = deps.region;
  call.address = impl_->address();
  CO_TRY(co_await call.admit());
  Result<Json> result = co_await call.operation->run(call);
  co_return std::move(result);
}

std::string Service::own_arn(std::string service, std::string name) const {
  const Deps& deps = impl_->deps;
  return Arn{std::move(service), deps.region, deps.owner_account, std::move(name)}.text();
}

void Service::add_trial_routes(gateway::Router& router, std::function<bool()> delivers_events) {
  impl_->trials.add_routes(router, std::move(delivers_events));
}

void Service::clock_moved() {
  impl_->message_store.waiters().wake_all(false);
}

void Service::end_long_polls() {
  impl_->message_store.waiters().wake_all(true);
}

async::Task<Status> Service::wipe() {
  const Deps& deps = impl_->deps;
  CO_TRY(co_await deps.catalog.wipe());
  CO_TRY(co_await deps.deletions.wipe());
  CO_TRY(co_await deps.signer.wipe());
  impl_->dispatcher.scan_all_next();
  co_return Status();
}

Status Service::pause_for(Posts posts, const std::function<Status()>& task) {
  impl_->dispatcher.pause(posts == Posts::kCancel);
  Status done = task();
  impl_->dispatcher.resume();
  return done;
}

async::Task<Status> Service::forget_rows() {
  const Deps& deps = impl_->deps;
  deps.message_store.forget_states();
  co_await deps.signer.forget_stored();
  co_return Status();
}

void Service::stop() {
  impl_->dispatcher.stop();
}

}  // namespace strata::queues
