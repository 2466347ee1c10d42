// Filtering and pagination for EC2's Describe calls.
//
// A filter matches if one of its values matches one of the resource's; * and ? are wildcards unless
// escaped by a backslash. All filters must match. Source: EC2 API reference, "Filter".
// Thread rule: plain data.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "blockdev/api/ec2/ec2_call.h"
#include "blockdev/api/ec2/ec2_responses.h"
#include "blockdev/api/ec2/filter_names.h"

namespace strata::cloud {

// The filterable attributes of one resource.
struct FilterAttributes {
  std::vector<std::pair<std::string_view, std::string>> values;
  const CloudTags* tags = nullptr;

  void add(std::string_view name, std::string_view value) { values.emplace_back(name, value); }
  void add_flag(std::string_view name, bool value) { add(name, value ? "true" : "false"); }
  // Matches with its milliseconds, and as the whole second that programs often write.
  void add_time(std::string_view name, int64_t time_ms);
};

class Ec2Filters {
 public:
  // known: one of filter_names.h. Other names are InvalidParameterValue.
  [[nodiscard]] static Result<Ec2Filters> parse(const Ec2Call& call, std::string_view known);
  [[nodiscard]] bool matches_all(const FilterAttributes& attributes) const;

 private:
  struct Filter {
    std::string name;
    std::vector<std::string> values;
  };
  std::vector<Filter> filters_;
};

// The range of a list that MaxResults and NextToken select.
struct Ec2Page {
  size_t begin = 0;
  size_t end = 0;
  std::string next;  // the next token; empty at the end
};
// The least MaxResults of most calls, and of the others, where 0 means the default.
inline constexpr uint64_t kEc2PageMin = 5;
inline constexpr uint64_t kAnyPageSize = 0;
// ids: of all resources, ascending.
[[nodiscard]] Result<Ec2Page> page_of_list(const Ec2Call& call, const std::vector<std::string>& ids,
                                           uint64_t size_min = kEc2PageMin);

// Writes the requested page of `all` as the element `set`, and the next token. key: gives the text
// by which `all` ascends.
template <typename T, typename Key, typename Write>
[[nodiscard]] Status write_page(const Ec2Call& call, const char* set, const std::vector<T>& all,
                                Key key, const Write& write, uint64_t size_min = kEc2PageMin) {
  std::vector<std::string> keys;
  keys.reserve(all.size());
  for (const T& one : all) keys.push_back(std::invoke(key, one));
  TRY_ASSIGN(const Ec2Page page, page_of_list(call, keys, size_min));
  call.xml.open(set);
  for (size_t i = page.begin; i < page.end; ++i) write(call, all[i]);
  call.xml.close();
  write_next_token(call.xml, page.next);
  return {};
}

// Wraps what `write` writes in an element "item".
template <typename Write>
[[nodiscard]] auto as_item(Write write) {
  return [write](const Ec2Call& call, const auto& one) {
    call.xml.open("item");
    write(call, one);
    call.xml.close();
  };
}

}  // namespace strata::cloud
