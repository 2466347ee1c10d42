// Blob Batch: up to 256 deletions or changes of tier in one request.
#pragma once

#include <string_view>

#include "common/async/byte_source.h"
#include "common/base/memory_account.h"
#include "common/front/answer.h"
#include "common/http/message.h"

namespace strata::azure {

class AzureHandler;

// Each request in it is answered as if it had come alone, with a signature of its own. InvalidInput
// for what is no batch.
[[nodiscard]] front::AnswerTask answer_batch(AzureHandler& handler, const http::RequestHead& head,
                                             std::string_view peer, async::ByteSource& body,
                                             MemoryAccount* memory);

}  // namespace strata::azure
