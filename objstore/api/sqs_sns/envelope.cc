// Signs envelopes as SNS does: over the names and values of their members, sorted, one a line.
#include "objstore/api/sqs_sns/envelope.h"

#include <nlohmann/json.hpp>

#include "common/base/codec/http_date.h"
#include "common/base/codec/text.h"
#include "objstore/api/sqs_sns/certificate_protocol.h"

namespace strata::queues {

nlohmann::json SignedEnvelope::around(const std::string& text, const Subscriber& subscriber) const {
  nlohmann::json out = members;
  out["Message"] = text;
  out["SigningCertURL"] = subscriber.address + certificate_path;
  return out;
}

async::Task<Result<SignedEnvelope>> sign_envelope(const Deps& deps, const Resource& topic,
                                                  Texts members) {
  members["TopicArn"] = topic.arn;
  members["Timestamp"] = codec::format_iso8601(deps.clock.wall_now());
  std::string version = text_at(topic.attributes, "SignatureVersion");
  SignedEnvelope made;
  if (deps.rules.strict || !version.empty()) {
    std::string text;
    for (const auto& one : members)
      text.append(one.first).append("\n").append(one.second).append("\n");
    const auto hash =
        version == "2" ? crypto::SignatureHash::kSha256 : crypto::SignatureHash::kSha1;
    Result<MessageSigner::Signed> tried = co_await deps.signer.sign(text, hash);
    // Some systems, such as RHEL 9, forbid signatures with SHA-1.
    if (!tried.ok() && tried.error().code == Code::kInternal && version.empty()) {
      version = "2";
      tried = co_await deps.signer.sign(std::move(text), crypto::SignatureHash::kSha256);
    }
    CO_TRY_ASSIGN(const MessageSigner::Signed done, std::move(tried));
    members["Signature"] = codec::to_base64(done.signature);
    made.certificate_path = CertificateProtocol::path_of(done.certificate_id);
  } else {
    // Parsers require these members.
    members["Signature"] = codec::to_base64("not signed");
    made.certificate_path = "/not-signed.pem";
  }
  members["SignatureVersion"] = version.empty() ? "1" : version;
  members.erase("Message");
  made.members = std::move(members);
  co_return std::move(made);
}

}  // namespace strata::queues
