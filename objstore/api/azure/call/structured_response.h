// Encodes downloads as structured messages (XSM/1.0), with a CRC-64 after each segment and one at
// the end. transfer_body.cc describes the format and decodes it.
#pragma once

#include "common/gateway/response.h"

namespace strata::azure {

// Wraps the response's stream, whose length must be known, and sets the matching headers. The data
// is streamed, not buffered.
void make_structured(gateway::Response& response);

}  // namespace strata::azure
