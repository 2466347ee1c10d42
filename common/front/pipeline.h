// Pipeline: the way of every request of every API.
//
//   identify -> admit -> authenticate -> rules -> authorize -> run -> send -> record
//
// The API's Steps identify, authenticate, authorize and run. What they found goes into the
// exchange's summary, from which the listener's Traffic makes the one record.
//
// Thread rule: as http::Handler, on any number of loops at once.
#pragma once

#include <functional>
#include <utility>

#include "common/front/dialect.h"
#include "common/front/rules.h"

namespace strata::front {

// Holds a request back, or refuses it, while the keys and rules that this server knows may be out
// of date. Not asked for requests that watch or control the server. Empty: they never are.
using Admit = std::function<async::Task<Status>()>;

class Pipeline final : public http::Handler {
 public:
  // Both outlive this; the rules may be null.
  explicit Pipeline(Dialect& dialect, Rules* rules = nullptr, Admit admit = {})
      : dialect_(dialect), rules_(rules), admit_(std::move(admit)) {}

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
  Dialect& dialect_;
  Rules* const rules_;
  const Admit admit_;
};

}  // namespace strata::front
