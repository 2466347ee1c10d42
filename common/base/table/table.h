// A table in memory, and its files in CSV, Parquet and ORC. Thread rule: pure functions.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

namespace strata::table {

enum class Type : uint8_t { kText, kBoolean, kInteger, kTime };

// Null, a number or UTF-8 text. A boolean is 0 or 1, and a time is in milliseconds since 1970.
using Cell = std::variant<std::monostate, int64_t, std::string>;

[[nodiscard]] inline bool is_null(const Cell& cell) noexcept {
  return std::holds_alternative<std::monostate>(cell);
}

struct Column {
  std::string_view name{};  // has static storage
  Type type = Type::kText;
  bool required = false;  // no cell is null
  std::vector<Cell> cells{};
};

// At least one column. All have the same length, and less than 2 GiB each.
using Table = std::vector<Column>;

// Without a header line. Every field is quoted, and times are in ISO 8601.
[[nodiscard]] std::string to_csv(const Table& table);

// message: the name of the schema.
[[nodiscard]] std::string to_parquet(const Table& table, std::string_view message);
// "message NAME { required binary key (UTF8); optional int64 size;}"
[[nodiscard]] std::string parquet_schema(const Table& table, std::string_view message);

[[nodiscard]] std::string to_orc(const Table& table);
// "struct<key:string,size:bigint>"
[[nodiscard]] std::string orc_schema(const Table& table);

}  // namespace strata::table
