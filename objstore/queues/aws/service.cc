// Constructs the parts of SQS and SNS and picks the protocol for a request.
#include "objstore/queues/aws/service.h"

#include "objstore/events/hub.h"
#include "objstore/queues/aws/call.h"
#include "objstore/queues/aws/courier.h"
#include "objstore/queues/aws/dialect.h"
#include "objstore/queues/aws/event_targets.h"

namespace strata::queues {

struct Service::Impl {
  explicit Impl(const Parts& parts)
      : catalog(parts.store),
        mailboxes(parts.store, parts.clock),
        ground{catalog, mailboxes, parts.clock, parts.random, parts.owner_account, parts.region},
        sqs("sqs", ground, parts.authenticate_sqs, &parts.memory),
        sns("sns", ground, parts.authenticate_sns, &parts.memory),
        address(parts.address),
        courier(ground) {}

  Catalog catalog;
  Mailboxes mailboxes;
  Ground ground;
  QueueDialect sqs;
  QueueDialect sns;
  std::function<std::string()> address;
  Courier courier;
};

Service::Service(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
Service::~Service() = default;

Result<std::unique_ptr<Service>> Service::open(Parts parts) {
  auto impl = std::make_unique<Impl>(parts);
  impl->ground.attend = std::bind_front(&Courier::attend, &impl->courier);
  TRY(impl->courier.start());
  add_event_targets(impl->ground, parts.events.targets, parts.events.formats);
  return std::unique_ptr<Service>(new Service(std::move(impl)));
}

void Service::begin() {
  impl_->courier.begin_rounds();
}

front::Dialect* Service::dialect_for(const http::RequestHead& head, std::string_view signed_for) {
  if (signed_for == "sqs") return &impl_->sqs;
  if (signed_for == "sns") return &impl_->sns;
  if (!signed_for.empty() || head.path != "/") return nullptr;
  if (head.fields.get("x-amz-target").starts_with(kSqsTarget)) return &impl_->sqs;
  const bool is_link = head.query.starts_with("Action=ConfirmSubscription&") ||
                       head.query.starts_with("Action=Unsubscribe&");
  return is_link ? &impl_->sns : nullptr;
}

Reply Service::call_as_owner(std::string service, std::string operation, Json input) {
  const Ground& ground = impl_->ground;
  CO_TRY(settle_types(input));
  Call call{ground, std::move(service)};
  CO_TRY_ASSIGN(call.operation, find_operation(call.service, operation));
  call.input = std::move(input);
  call.caller = access::Caller::root(ground.owner_account);
  call.region = ground.region;
  call.address = impl_->address();
  CO_TRY(co_await call.admit());
  Result<Json> result = co_await call.operation->run(call);
  co_return std::move(result);
}

std::string Service::own_arn(std::string service, std::string name) const {
  const Ground& ground = impl_->ground;
  return Arn{std::move(service), ground.region, ground.owner_account, std::move(name)}.text();
}

async::Task<Status> Service::wipe() {
  CO_TRY(co_await impl_->catalog.wipe());
  CO_TRY(co_await impl_->mailboxes.wipe());
  co_return Status();
}

void Service::stop() {
  impl_->courier.stop();
}

}  // namespace strata::queues
