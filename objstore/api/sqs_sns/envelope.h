// The JSON document around an SNS message, and its signature.
//
// Thread rule: any loop.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include "objstore/api/sqs_sns/deps.h"

namespace strata::queues {

// What all subscribers' copies of a message have in common, except for its text.
struct SignedEnvelope {
  Texts members{};
  std::string certificate_path{};

  // text: the one that was signed.
  [[nodiscard]] nlohmann::json around(const std::string& text, const Subscriber& subscriber) const;
};

// members: Type, MessageId, Message, and those of Subject, SubscribeURL and Token that it has.
// Signing is slow, so without strict checks or a SignatureVersion the signature is a constant.
// References outlive the task.
[[nodiscard]] async::Task<Result<SignedEnvelope>> sign_envelope(const Deps& deps,
                                                                const Resource& topic,
                                                                Texts members);

}  // namespace strata::queues
