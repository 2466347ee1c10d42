// Writes a table as CSV.
#include "common/base/codec/http_date.h"
#include "common/base/table/table.h"

namespace strata::table {
namespace {

std::string csv_text(const Cell& cell, Type type) {
  if (is_null(cell)) return {};
  if (type == Type::kText) return std::get<std::string>(cell);
  const int64_t number = std::get<int64_t>(cell);
  if (type == Type::kBoolean) return number != 0 ? "true" : "false";
  if (type == Type::kInteger) return std::to_string(number);
  return codec::format_iso8601(codec::Time(std::chrono::milliseconds(number)));
}

}  // namespace

std::string to_csv(const Table& table) {
  std::string out;
  for (size_t row = 0; row < table.front().cells.size(); ++row) {
    for (const Column& column : table) {
      out += '"';
      for (const char c : csv_text(column.cells[row], column.type)) out.append(c == '"' ? 2 : 1, c);
      out += "\",";
    }
    out.back() = '\n';
  }
  return out;
}

}  // namespace strata::table
