// A CLI11 formatter that hides the rarely used options.
#include "strata/base/short_help.h"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace strata::app {
namespace {

// Prints one line instead of the further options, unless all help is requested.
class ShortHelp final : public CLI::Formatter {
 public:
  std::string make_help(const CLI::App* app, std::string name,
                        CLI::AppFormatMode mode) const override {
    whole_ = mode == CLI::AppFormatMode::All;
    return CLI::Formatter::make_help(app, std::move(name), mode);
  }
  std::string make_group(std::string group, bool is_positional,
                         std::vector<const CLI::Option*> options) const override {
    if (group == kMoreOptions && !whole_) {
      return fmt::format("\n--help-all shows {} more.\n", options.size());
    }
    return CLI::Formatter::make_group(std::move(group), is_positional, std::move(options));
  }

 private:
  mutable bool whole_ = false;
};

}  // namespace

void shorten_help(CLI::App& command) {
  command.set_help_all_flag("--help-all", "Print this help message with every option and exit");
  command.formatter(std::make_shared<ShortHelp>());
}

}  // namespace strata::app
