// `strata drive salvage`: the one action of `strata drive` that needs no server.
#pragma once

#include "strata/base/verbs.h"

namespace strata::roof {

void add_salvage_action(CLI::App& drive_verb, VerbAction& chosen);

}  // namespace strata::roof
