// Collects content headers, locks and user metadata.
#include "objstore/services/notifications/minio_metadata.h"

#include "common/base/codec/http_date.h"

namespace strata::notifications {

std::string capitalised(std::string name) {
  for (size_t i = 0; i < name.size(); ++i) {
    const bool first = i == 0 || name[i - 1] == '-';
    if (first && name[i] >= 'a' && name[i] <= 'z') name[i] = static_cast<char>(name[i] - 'a' + 'A');
  }
  return name;
}

std::vector<std::pair<std::string, std::string>> minio_headers(const object::ObjectInfo& info) {
  const object::Attributes& stored = info.attributes;
  std::vector<std::pair<std::string, std::string>> headers;
  const auto add = [&headers](const char* name, const std::string& value) {
    if (!value.empty()) headers.emplace_back(name, value);
  };
  add("content-type", stored.content_type.empty() ? "binary/octet-stream" : stored.content_type);
  add("cache-control", stored.cache_control);
  add("content-disposition", stored.content_disposition);
  add("content-encoding", stored.content_encoding);
  add("content-language", stored.content_language);
  add("expires", stored.expires);
  if (stored.storage_class != "STANDARD") add("x-amz-storage-class", stored.storage_class);
  if (const auto& retention = info.extras.retention) {
    const bool compliance = retention->mode == object::RetentionMode::kCompliance;
    add("x-amz-object-lock-mode", compliance ? "COMPLIANCE" : "GOVERNANCE");
    add("x-amz-object-lock-retain-until-date", codec::format_iso8601(retention->until));
  }
  if (const auto& hold = info.extras.legal_hold) {
    add("x-amz-object-lock-legal-hold", *hold ? "ON" : "OFF");
  }
  for (const auto& [name, value] : stored.user_metadata) {
    headers.emplace_back(capitalised("x-amz-meta-" + name), value);
  }
  return headers;
}

}  // namespace strata::notifications
