// Bucket configurations with a fixed value. Get returns that value, and Put accepts only that
// value.

#include "common/base/parse.h"
#include "objstore/api/s3/call/operations.h"
#include "objstore/api/s3/call/xml_request.h"
#include "objstore/api/s3/request/errors.h"
#include "objstore/api/s3/request/limits.h"

namespace strata::s3 {

namespace {

constexpr size_t kDefaultsElementsMax = 64;

async::Task<Result<codec::XmlElement>> read_configuration(const Call& call, std::string_view root) {
  CO_TRY_ASSIGN(const std::string document,
                co_await read_document(call, kConfigurationXmlBytesMax));
  co_return parse_root(document, root, kConfigurationXmlBytesMax, kDefaultsElementsMax);
}

}  // namespace

ResponseTask get_bucket_default_storage_class(const Call& /*call*/) {
  codec::XmlWriter xml = s3_document("DefaultStorageClassConfiguration");
  xml.element("DefaultStorageClass", "STANDARD");
  co_return xml_response(200, xml.finish());
}

ResponseTask put_bucket_default_storage_class(const Call& call) {
  CO_TRY_ASSIGN(const codec::XmlElement root,
                co_await read_configuration(call, "DefaultStorageClassConfiguration"));
  const std::string_view name = trim(root.child_text("DefaultStorageClass"));
  if (root.children.size() != 1) co_return malformed();
  if (name == "INTELLIGENT_TIERING") co_return not_implemented("this DefaultStorageClass");
  if (name != "STANDARD") co_return malformed();
  co_return empty_response(200);
}

}  // namespace strata::s3
