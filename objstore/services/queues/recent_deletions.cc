// Stores the time of each deletion under the queue's ARN.
#include "objstore/services/queues/recent_deletions.h"

#include "common/base/parse.h"

namespace strata::queues {

bool is_within_a_minute(const io::Clock& clock, int64_t then_ms) {
  constexpr int64_t kWaitMs = 60'000;
  const int64_t now_ms = clock.wall_now().time_since_epoch().count();
  // A peer's clock may be a little ahead. A clock that was set back must not prolong the wait.
  return then_ms > now_ms - kWaitMs && then_ms < now_ms + kWaitMs;
}

bool RecentDeletions::is_recent(const std::string& value) const {
  return is_within_a_minute(clock_, parse_i64(value).value_or(0));
}

async::Task<Status> RecentDeletions::add(std::string arn) {
  return rows_->update(std::move(arn), [this](records::Value& value) -> Result<bool> {
    value = std::to_string(clock_.wall_now().time_since_epoch().count());
    return true;
  });
}

async::Task<Result<bool>> RecentDeletions::has(std::string arn) {
  records::RecordStore& named = *rows_;
  CO_TRY_ASSIGN(const records::Value value, co_await named.get(std::move(arn)));
  co_return value.has_value() && is_recent(*value);
}

async::Task<Status> RecentDeletions::remove(bool keeps_recent) {
  const async::KeyMutex::Guard alone = co_await removing_.lock("");
  std::function<bool(const std::string&)> keeps;
  if (keeps_recent) keeps = std::bind_front(&RecentDeletions::is_recent, this);
  CO_TRY(co_await remove_named_rows(*rows_, std::move(keeps)));
  co_return Status();
}

}  // namespace strata::queues
