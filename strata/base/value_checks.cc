// Adds validators to a command's options when its parsing begins.
#include "strata/base/value_checks.h"

#include <CLI/CLI.hpp>

#include "common/base/parse.h"
#include "common/base/strings.h"

namespace strata::app {
namespace {

std::string refuse_empty_value(const std::string& text) {
  return text.empty() ? "it is empty; is a variable not set?" : "";
}

std::string read_as_decimal(std::string& text) {
  if (trim(text).starts_with('-')) return "it cannot be negative";
  if (const std::optional<uint64_t> number = parse_u64(text)) text = std::to_string(*number);
  return {};
}

// CLI11's own message prints the largest double, with its 309 digits.
CLI::Validator short_range_check(bool positive) {
  const auto check = [positive](std::string& text) -> std::string {
    if (positive) return CLI::PositiveNumber(text).empty() ? "" : "write a whole number from 1";
    return CLI::NonNegativeNumber(text).empty() ? "" : "write a whole number from 0";
  };
  return CLI::Validator(check, "");
}

}  // namespace

void check_values(CLI::App& command, std::string may_be_empty) {
  command.preparse_callback([&command, exempt = std::move(may_be_empty)](size_t /*arguments*/) {
    for (CLI::Option* option : command.get_options()) {
      if (option->get_expected_min() == 0 && !option->get_positional()) continue;  // a flag
      const std::string type = option->get_type_name();
      if (type.ends_with(":POSITIVE") || type.ends_with(":NONNEGATIVE")) {
        option->transform(short_range_check(type.ends_with(":POSITIVE")));
      }
      if (type.starts_with("UINT")) {
        option->transform(CLI::Validator(read_as_decimal, ""));
      }
      if (!has_word(exempt, option->get_name())) {
        option->transform(CLI::Validator(refuse_empty_value, ""));
      }
    }
  });
}

}  // namespace strata::app
