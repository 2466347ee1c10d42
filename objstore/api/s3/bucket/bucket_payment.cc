// GetBucketRequestPayment and PutBucketRequestPayment. objstore/api/shared/permission.cc enforces
// the setting.
#include "common/base/parse.h"
#include "objstore/api/s3/call/operations.h"
#include "objstore/api/s3/call/xml_request.h"

namespace strata::s3 {

ResponseTask get_bucket_request_payment(const Call& call) {
  codec::XmlWriter xml = s3_document("RequestPaymentConfiguration");
  xml.element("Payer", call.rules.requester_pays ? "Requester" : "BucketOwner");
  co_return xml_response(200, xml.finish());
}

ResponseTask put_bucket_request_payment(const Call& call) {
  constexpr size_t kPaymentElementsMax = 8;
  CO_TRY_ASSIGN(const std::string document,
                co_await read_document(call, kConfigurationXmlBytesMax));
  CO_TRY_ASSIGN(const codec::XmlElement root,
                parse_root(document, "RequestPaymentConfiguration", kConfigurationXmlBytesMax,
                           kPaymentElementsMax));
  const std::string_view payer = trim(root.child_text("Payer"));
  if (root.children.size() != 1 || (payer != "Requester" && payer != "BucketOwner")) {
    co_return malformed();
  }
  std::optional<std::string> kept;
  if (payer == "Requester") kept = payer;
  CO_TRY(co_await call.service.store.set_bucket_setting(
      call.request.bucket(), object::BucketSetting::kRequesterPays, std::move(kept)));
  co_return empty_response(200);
}

}  // namespace strata::s3
