// Persists a view's member list in the drives' identity files.
//
// Thread rule: one thread at a time, one that may block.
#pragma once

#include "objstore/store/local/core.h"

namespace strata::store::local {

// The view's members as a list for an identity.
[[nodiscard]] drive::Identity identity_of(const Core& core, const View& view,
                                          const drive::Id128& drive);

// Writes the member list to every drive in service of both views. A drive that fails is taken out.
// kIo unless enough drives have the list that every possible start sees it.
[[nodiscard]] Status write_identities(const Core& core, const View& view, const View& before);

// Sets the strays mark on the view's drives in service. Call it before rows can become misplaced.
[[nodiscard]] Status mark_strays(Core& core, const View& view);

}  // namespace strata::store::local
