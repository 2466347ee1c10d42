// SavedStates: named states of the object store, to which it can return. A state shares the blobs
// of the store. docs/internals/saved-states.md has the design.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/result.h"

namespace strata::states {

inline constexpr size_t kStatesMax = 1000;
inline constexpr size_t kNameBytesMax = 128;
// The rows, keys and attachments of all states together, which stay in memory.
inline constexpr uint64_t kMemoryBytesMax = 512 * kMiB;

struct StateInfo {
  std::string name{};
  int64_t saved_ms = 0;  // by the real clock
  uint64_t buckets = 0;
  uint64_t objects = 0;  // with older versions and delete markers
  uint64_t bytes = 0;    // of the blobs, shared or not
  std::string damage{};  // why it cannot be restored, if that is known
};

// Takes the next bytes of a stream.
using WriteBytes = std::function<Status(Bytes bytes)>;
// Fills the whole buffer with the next bytes of a stream, or fails.
using ReadBytes = std::function<Status(MutableBytes buffer)>;
// May refuse a stream that has been read and verified to its end.
using AcceptAttachment = std::function<Status(const std::string& attachment)>;

// A name has letters, digits, '.', '_' and '-', and does not begin with '.'; any other is
// kInvalidArgument. An unknown name is kNotFound, and a limit above is kTooLarge.
//
// Thread rule: any thread outside the event loops and the pool. Calls block, and run one at a time.
// The callbacks of a stream may run on the pool.
class SavedStates {
 public:
  virtual ~SavedStates() = default;

  // Saves the present state atomically, in place of any with this name. The attachment is the
  // caller's part of the state.
  [[nodiscard]] virtual Result<StateInfo> save(const std::string& name, std::string attachment) = 0;
  // Checks that the state can be restored, and returns its attachment. Changes nothing.
  [[nodiscard]] virtual Result<std::string> prepare(const std::string& name) = 0;
  // Call it while no request, delivery or background worker runs. It is not atomic: after an error
  // or a crash the store needs another restore, or a wipe.
  [[nodiscard]] virtual Result<StateInfo> restore(const std::string& name) = 0;
  // Frees the blobs that only this state refers to.
  [[nodiscard]] virtual Status remove(const std::string& name) = 0;
  // Sorted by name.
  [[nodiscard]] virtual std::vector<StateInfo> list() = 0;

  // Writes the state, with its blobs and its attachment.
  [[nodiscard]] virtual Status write(const std::string& name, const WriteBytes& out) = 0;
  // Reads exactly what write() wrote on any server, and saves it under the name without restoring
  // it. A bad stream is kInvalidArgument, and changes nothing.
  [[nodiscard]] virtual Result<StateInfo> read(const std::string& name, const ReadBytes& in,
                                               const AcceptAttachment& accept) = 0;
};

}  // namespace strata::states
