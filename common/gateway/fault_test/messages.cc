// Compares the requests of a trace with points.
#include "common/gateway/fault_test/messages.h"

#include <fmt/format.h>

#include "common/auth/access/pattern.h"

namespace strata::fault_test {

std::string operation_key(const Point& point) {
  return fmt::format("{} {}{}", point.api, point.operation, point.conditional ? "+if" : "");
}

std::string operation_key(const TraceLine& line) {
  return operation_key(Point{line.api, line.operation, !line.condition.empty(), {}});
}

bool is_in_series(const TraceLine& line, const Point& point) {
  return line.api == point.api && line.operation == point.operation &&
         line.condition.empty() != point.conditional &&
         access::glob_matches(point.pattern, line.shape);
}

}  // namespace strata::fault_test
