// The decompression loop of GunzipBody.
#include "objstore/api/gcs/call/gunzip_body.h"

#include "objstore/api/gcs/request/errors.h"

namespace strata::gcs {

async::Task<Result<Bytes>> GunzipBody::next() {
  for (;;) {
    CO_TRY_ASSIGN(const Bytes text, gunzip_.next(input_));
    if (!text.empty()) co_return text;
    CO_TRY_ASSIGN(input_, co_await packed_.next());
    if (!input_.empty()) continue;
    if (gunzip_.complete()) co_return Bytes();
    co_return invalid("What is said to be gzip ends too early.");
  }
}

}  // namespace strata::gcs
