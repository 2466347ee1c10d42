// Pipeline: the way of every request of every API.
//
//   identify -> authenticate -> rules -> authorize -> run -> send -> record
//
// The API's Steps do the work of the first five. What they found goes into the exchange's summary,
// from which the listener's Traffic makes the one record.
//
// Thread rule: as http::Handler, on any number of loops at once.
#pragma once

#include <functional>

#include "common/front/dialect.h"

namespace strata::front {

// Sees a request whose operation and caller are known, before anything is allowed or done. It may
// hold it back, and an error refuses it in the API's own words. The request outlives the task.
using Rules = std::function<async::Task<Status>(const Request& request)>;

class Pipeline final : public http::Handler {
 public:
  // The dialect outlives this.
  explicit Pipeline(Dialect& dialect, Rules rules = {})
      : dialect_(dialect), rules_(std::move(rules)) {}

  [[nodiscard]] async::Task<void> handle(http::Exchange& exchange) override;
  [[nodiscard]] std::string refusal(int status, std::string_view why, std::string_view request_id,
                                    http::Fields& fields) override;

  // A request that is made within another one, as a part of a batch or by the console. It takes
  // the same steps under the id of the outer one, but its answer is returned and not sent. All
  // outlive the task.
  [[nodiscard]] async::Task<Answer> answer_within(const Request& outer,
                                                  const http::RequestHead& head,
                                                  async::ByteSource& body,
                                                  http::Summary& summary) const;

 private:
  [[nodiscard]] AnswerTask carry(Request& request, Steps& steps) const;

  Dialect& dialect_;
  const Rules rules_;
};

}  // namespace strata::front
