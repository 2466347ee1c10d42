// What the listings share: what a client wants listed, and the tokens of pages.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/base/result.h"
#include "common/front/parameters.h"
#include "objstore/gcs/call/call.h"
#include "objstore/gcs/object/glob.h"
#include "objstore/gcs/request/json.h"
#include "objstore/object/records/types.h"

namespace strata::gcs {

struct ListWish {
  std::string prefix;
  std::string delimiter;
  std::string start;  // included
  std::string end;    // not included; empty: none
  Glob glob;
  size_t most = object::kListKeysMax;
  bool trailing = false;  // objects that are a common prefix themselves are listed too

  // Whether offsets and glob let the name through; prefix and delimiter are the store's to see to.
  [[nodiscard]] bool takes(std::string_view name) const;
};
[[nodiscard]] Result<ListWish> parse_wish(const front::Parameters& query);

// Where the page before ended: the last name, and of versions the version after it.
struct PageStart {
  std::string name;
  std::string version;
};
[[nodiscard]] std::string page_token(std::string_view name, std::string_view version = {});
[[nodiscard]] Result<PageStart> page_start(const front::Parameters& query);

// What begins every page; the list of items comes after it.
void write_page_head(JsonText& out, std::string_view next_token,
                     const std::vector<std::string>& prefixes);

// list_versions.cc: all versions, and what was removed and is kept for a while. Both outlive the
// task.
[[nodiscard]] AnswerTask list_all_versions(const Call& call, const ListWish& wish, PageStart start);
[[nodiscard]] AnswerTask list_soft_deleted(const Call& call, const ListWish& wish, PageStart start);

}  // namespace strata::gcs
