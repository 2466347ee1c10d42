// The program's entry point.
#include "strata/command_line.h"
#include "strata/serve/process.h"

int main(int argc, char** argv) {
  strata::app::record_program_start(argc > 0 ? argv[0] : "strata");
  std::vector<std::string> arguments(argv + 1, argv + argc);
  return static_cast<int>(strata::app::run_command_line(std::move(arguments)));
}
