#include "blockdev/cloud/gce/gce_operations.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "blockdev/cloud/gce/gce_names.h"
#include "common/base/bytes.h"
#include "common/codec/text.h"

namespace strata::cloud {

GceOperation GceOperations::add(GceOperation operation) {
  std::array<std::byte, 8> raw;
  random_.fill(raw);
  const std::string digits = codec::to_hex(Bytes(raw));
  operation.name = fmt::format("operation-{}-{}", operation.begun_ms, digits);
  operation.id = google_number(digits);
  const std::lock_guard lock(mutex_);
  operations_.push_back(operation);
  if (operations_.size() > kGceOperationsMax) operations_.pop_front();
  return operation;
}

std::vector<GceOperation> GceOperations::list(const std::string& account,
                                              const std::string& project) const {
  std::vector<GceOperation> out;
  const std::lock_guard lock(mutex_);
  for (const GceOperation& one : operations_) {
    if (one.account == account && one.project == project) out.push_back(one);
  }
  return out;
}

std::optional<GceOperation> GceOperations::find_request(const std::string& account,
                                                        const std::string& request) const {
  const std::lock_guard lock(mutex_);
  for (auto one = operations_.rbegin(); one != operations_.rend(); ++one) {
    if (one->account == account && one->request == request) return *one;
  }
  return std::nullopt;
}

void GceOperations::update(const GceOperation& operation) {
  const std::lock_guard lock(mutex_);
  const auto found = std::ranges::find(operations_, operation.name, &GceOperation::name);
  if (found != operations_.end()) *found = operation;
}

bool GceOperations::remove(const std::string& name) {
  const std::lock_guard lock(mutex_);
  return std::erase_if(operations_, [&](const GceOperation& one) { return one.name == name; }) > 0;
}

}  // namespace strata::cloud
