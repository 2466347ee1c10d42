// Recognizes the path of a certificate, and reads it from the store.
#include "objstore/api/sqs_sns/certificate_protocol.h"

#include "common/base/strings.h"
#include "objstore/api/sqs_sns/query_codec.h"

namespace strata::queues {
namespace {

// No bucket is called _aws. Verifiers expect the file's name to have this form.
constexpr std::string_view kCertificatePathStart = "/_aws/sns/SimpleNotificationService-";

std::string_view certificate_id_in(std::string_view path) {
  return path.substr(kCertificatePathStart.size(), kCertificateIdBytes);
}

class CertificateHandler final : public gateway::Handler {
 public:
  CertificateHandler(gateway::Request& request, MessageSigner& signer)
      : Handler(request, gateway::kSnsApi), signer_(signer) {}

  async::Task<Status> identify() override {
    request_.summary.operation = "SigningCertificate";
    request_.is_public = true;
    co_return Status();
  }

  gateway::ResponseTask run() override {
    std::string id(certificate_id_in(request_.head.path));
    CO_TRY_ASSIGN(auto pem, co_await signer_.certificate(std::move(id)));
    if (!pem) co_return Error(Code::kNotFound, "NotFound", "Certificate does not exist");
    co_return gateway::text_response(200, "text/plain", std::move(*pem));
  }

  [[nodiscard]] gateway::ApiError map_error(const Error& error) const override {
    return to_api_error(false, error);
  }

  [[nodiscard]] gateway::Response render(const gateway::ApiError& error,
                                         const http::Headers& /*headers*/) const override {
    return render_error(false, false, error, request_.id);
  }

 private:
  MessageSigner& signer_;
};

}  // namespace

std::string CertificateProtocol::path_of(std::string_view certificate_id) {
  return std::string(kCertificatePathStart).append(certificate_id).append(".pem");
}

bool CertificateProtocol::serves(const http::RequestHead& head) {
  if (!head.path.starts_with(kCertificatePathStart)) return false;
  const std::string_view id = certificate_id_in(head.path);
  return is_alphanumeric_or(id, "") && head.path == path_of(id) && head.query.empty() &&
         is_one_of(head.method, {"GET", "HEAD"}) && head.headers.find("authorization") == nullptr;
}

std::unique_ptr<gateway::Handler> CertificateProtocol::begin(gateway::Request& request) {
  return std::make_unique<CertificateHandler>(request, signer_);
}

}  // namespace strata::queues
