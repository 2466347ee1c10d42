// Translates the command lines of Azurite and fake-gcs-server into this program's options.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/result.h"
#include "strata/options/credentials.h"
#include "strata/serve/serve.h"

namespace strata::app {

struct EmulatorCommand {
  ServeArguments arguments;
  bool in_memory = false;  // nothing is kept: the data goes into a temporary folder
};

using GetVariable = std::function<const char*(const char*)>;

// words: what follows the program's name. kInvalidArgument for a flag that the emulator does not
// have, and for one that asks for what this program cannot do.
[[nodiscard]] Result<EmulatorCommand> translate_azurite(const std::vector<std::string>& words,
                                                        const GetVariable& variable);
[[nodiscard]] Result<EmulatorCommand> translate_azurite_blob(const std::vector<std::string>& words,
                                                             const GetVariable& variable);
[[nodiscard]] Result<EmulatorCommand> translate_fake_gcs(const std::vector<std::string>& words,
                                                         const GetVariable& variable);

// Lets local clients do without a key what the emulator lets them, unless the user chose otherwise.
// linked: a link with the emulator's name started the program.
void trust_emulator_clients(ServeOptions& options, const Credentials& credentials, bool linked);

// Whether the word is one of fake-gcs-server's flags, with which its containers' commands begin.
[[nodiscard]] bool is_fake_gcs_flag(std::string_view word);

}  // namespace strata::app
