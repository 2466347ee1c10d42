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

}  // namespace

void check_values(CLI::App& command, std::string may_be_empty) {
  command.preparse_callback([&command, exempt = std::move(may_be_empty)](size_t /*arguments*/) {
    for (CLI::Option* option : command.get_options()) {
      if (option->get_expected_min() == 0 && !option->get_positional()) continue;  // a flag
      if (option->get_type_name().starts_with("UINT")) {
        option->transform(CLI::Validator(read_as_decimal, ""));
      }
      if (!has_word(exempt, option->get_name())) {
        option->transform(CLI::Validator(refuse_empty_value, ""));
      }
    }
  });
}

}  // namespace strata::app
