// Fans messages out from an SNS topic to its subscribers.
#pragma once

#include <span>

#include "objstore/api/sqs_sns/deps.h"

namespace strata::queues {

struct Publication {
  Message message{};
  std::string subject{};
  Texts bodies{};  // per-protocol overrides of the message body
};

// On success the messages are stored for every subscriber whose filter they pass. If one queue is
// full and no dead-letter queue stands in, it fails before any subscriber gets them. All arguments
// outlive the task.
[[nodiscard]] async::Task<Status> fan_out(const Deps& deps, const Resource& topic,
                                          std::span<const Publication> publications);

// The POST that asks an HTTP subscriber to confirm. As in all posts, `system` holds the headers.
// All arguments outlive the task.
[[nodiscard]] async::Task<Result<Message>> confirmation_post(const Deps& deps,
                                                             const Resource& topic,
                                                             const Subscriber& subscriber);

// Builds the queue message for a body that comes from a topic or a bucket.
[[nodiscard]] Message for_queue(const Deps& deps, const Resource& queue, std::string body,
                                std::string sender);

}  // namespace strata::queues
