// The text of a blob id, and the coordinator of a store without peers.
#include "objstore/store/store.h"

#include "common/base/codec/text.h"

namespace strata::store {
namespace {

class NoPeers final : public Coordinator {
 public:
  void subscribe(std::string /*topic*/, Handler /*handler*/) override {}
  async::Task<Status> call(std::string /*topic*/, std::string /*text*/) override {
    co_return Status();
  }
  async::Task<Result<std::unique_ptr<Lease>>> lease(std::string /*name*/) override {
    co_return std::unique_ptr<Lease>();
  }
};

}  // namespace

Coordinator& Store::peers() noexcept {
  static NoPeers none;
  Coordinator* const others = coordinator();
  return others != nullptr ? *others : none;
}

std::string BlobId::to_hex() const {
  return codec::to_hex(Bytes(bytes));
}

}  // namespace strata::store
