// Derives outcomes from statuses.
#include "common/gateway/cost/outcome.h"

namespace strata::cost {

Outcome outcome_of(const http::ExchangeRecord& record) noexcept {
  const int status = record.status;
  if (status >= 200 && status < 400 && status != 307) return Outcome::kDone;
  if (status < 400 || status >= 500 || status == 401 || status == 408 || status == 429) {
    return Outcome::kUnbilled;
  }
  const http::Summary& summary = record.summary;
  if (status == 403) return summary.caller.empty() ? Outcome::kUnbilled : Outcome::kMissed;
  const bool no_object = status == 404 && summary.resource.find('/') != std::string::npos &&
                         summary.error != "NoSuchBucket" && summary.error != "ContainerNotFound" &&
                         summary.error != "NoSuchUpload";
  return no_object || status == 412 || status == 416 ? Outcome::kMissed : Outcome::kInvalid;
}

}  // namespace strata::cost
