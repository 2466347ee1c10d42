// Where a bucket's access logs go.
//
// Source: Amazon S3 API reference, PutBucketLogging. Thread rule: plain data.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/base/codec/xml.h"
#include "common/base/result.h"

namespace strata::bucket_config {

enum class LogKeys : uint8_t { kSimple, kByEventTime, kByDeliveryTime };

// The texts are not checked. A grantee with neither id nor URI was named by an email address.
struct LogGrant {
  std::string id{};
  std::string uri{};
  std::string permission{};
};

struct Logging {
  std::string bucket{};
  std::string prefix{};
  LogKeys keys = LogKeys::kSimple;
  std::vector<LogGrant> grants{};
  std::string set_by{};  // see kSetByElement
};

// Checks a client's BucketLoggingStatus. A root without children turns logging off.
[[nodiscard]] Result<codec::XmlElement> parse_logging(std::string_view xml);
[[nodiscard]] Logging logging_of(const codec::XmlElement& root);
// The same for a stored document. kCorrupt.
[[nodiscard]] Result<Logging> read_logging(std::string_view stored);
// The document for a client.
[[nodiscard]] std::string render_logging(const codec::XmlElement& root);

}  // namespace strata::bucket_config
