// Stores the test event for a subscription.
#include "objstore/services/events/hub.h"

#include "objstore/object/outbox.h"

namespace strata::events {

async::Task<Status> Hub::send_test(object::BucketInfo bucket, Subscription subscription,
                                   const object::CauseSource* cause) {
  return outbox.commit_test(std::move(bucket), std::move(subscription), cause);
}

}  // namespace strata::events
