// Contents: what a server or a folder holds, in the form in which fault-test compares two runs.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "common/base/digest/checksum.h"
#include "common/gateway/route.h"

namespace strata::fault_test {

enum class ItemKind : uint8_t {
  kBucket,
  kObject,
  kVersion,
  kUpload,
  kQueue,
  kTopic,
  kMessage,
  kFile,
  kOutput,
};
JSON_NAMES(ItemKind, "bucket", "object", "old version", "open upload", "queue", "topic", "message",
           "file", "output")

inline constexpr size_t kItemsMax = 50'000;  // of a server, and of a folder
inline constexpr uint64_t kItemReadBytesMax = kGiB;
inline constexpr size_t kItemTextBytesMax = 2 * kKiB;
inline constexpr size_t kLogTextBytesMax = 256 * kKiB;

struct Item {
  ItemKind kind = ItemKind::kObject;
  // BUCKET/KEY, a path, or a message's queue. Versions, uploads and messages may share a name.
  std::string name{};
  uint64_t bytes = 0;
  std::string digest{};  // of the content; empty: it has none, or was not read
  std::string text{};    // the content, if that is a short text
  std::map<std::string, std::string> metadata{};
  uint64_t stamp = 0;  // changes when the item is written again; means nothing in another run
  JSON_FIELDS(Item, kind, name, omit_empty(bytes), omit_empty(digest), omit_empty(text),
              omit_empty(metadata), omit_empty(stamp))
};

struct Contents {
  std::vector<Item> items{};
  std::map<std::string, std::string> left_out{};  // what was not read, and why
  JSON_FIELDS(Contents, items, left_out)
};

// Whether it is an output or a file named *.log. These are compared line by line.
[[nodiscard]] bool is_log(const Item& item);
// "object shop/ann".
[[nodiscard]] std::string label_of(const Item& item);

// Sets an item's size, digest and text from the pieces of its content.
class ContentReader {
 public:
  // The item has its kind and name, and outlives this.
  explicit ContentReader(Item& item) : item_(item) {}
  void add(std::string_view piece);
  void finish();

 private:
  Item& item_;
  digest::Xxh3 hash_;
  uint64_t bytes_ = 0;
  std::string text_;
};
void set_content(Item& item, std::string_view content);

// kTooLarge past kItemsMax.
inline constexpr gateway::Route<gateway::Empty, Contents> kGetContents{
    {"getContents", "GET", "/v1/trial/contents", "List what is stored, with digests",
     gateway::Channel::kSocket}};

}  // namespace strata::fault_test
