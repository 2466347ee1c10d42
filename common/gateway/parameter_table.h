// ParameterTable: what Strata does with each parameter of an API's operations. The tables are the
// files of parameter_tables/, whose README gives their format.
//
// Thread rule: any thread. A table is parsed at its first use and never changes.
#pragma once

#include <array>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/gateway/api.h"

namespace strata::gateway {

enum class ParameterLocation : uint8_t { kQuery, kHeader, kBody };
// How the full name of a parameter begins.
inline constexpr auto kLocationPrefixes =
    std::to_array<std::string_view>({"query:", "header:", "body:"});

struct ParameterUse {
  enum Kind : uint8_t {
    kUnknown,
    kHandled,  // served, refused or harmless
    kIgnored,
    kParent,  // of body members that are listed one by one
  };
  Kind kind = kUnknown;
  std::string_view reason{};  // why it is ignored
};

// The parameters of one operation.
class OperationParameters {
 public:
  [[nodiscard]] ParameterUse find(ParameterLocation location, std::string_view name) const;
  [[nodiscard]] ParameterUse find(std::string_view full_name) const;
  [[nodiscard]] bool ignores_a_header() const noexcept { return ignores_a_header_; }

 private:
  friend class ParameterTable;
  struct Names {
    std::map<std::string, ParameterUse, std::less<>> whole;
    std::vector<std::pair<std::string, ParameterUse>> families;  // by how their names begin
  };
  void add(std::string_view full_name, ParameterUse use);

  std::array<Names, kLocationPrefixes.size()> names_;
  const OperationParameters* common_ = nullptr;  // those of all operations
  bool ignores_a_header_ = false;
  bool query_has_any_case_ = false;
};

class ParameterTable {
 public:
  // Null if the API has no table.
  [[nodiscard]] static const ParameterTable* of(const Api& api);

  // A malformed text is a bug.
  explicit ParameterTable(std::string_view text);
  ParameterTable(const ParameterTable&) = delete;
  ParameterTable& operator=(const ParameterTable&) = delete;

  // Null for an operation that the table exempts.
  [[nodiscard]] const OperationParameters* find(std::string_view operation) const;
  [[nodiscard]] bool is_cloud_header(std::string_view name) const noexcept;
  [[nodiscard]] bool query_is_form() const noexcept { return query_is_form_; }
  [[nodiscard]] bool query_has_headers() const noexcept { return query_has_headers_; }

 private:
  std::map<std::string, std::string, std::less<>> reasons_;
  std::map<std::string, OperationParameters, std::less<>> operations_;
  OperationParameters common_;
  std::vector<std::string> exempt_;
  std::vector<std::string> header_prefixes_;
  bool query_is_form_ = false;
  bool query_has_headers_ = false;
};

// The text of parameter_tables/API.toml; empty if there is none. The build defines this function.
[[nodiscard]] std::string_view parameter_table_text(std::string_view api) noexcept;

}  // namespace strata::gateway
