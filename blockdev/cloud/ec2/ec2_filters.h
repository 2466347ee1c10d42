// Filters and pages of the calls that describe something.
//
// A filter holds if one of its values is one of the thing's, where * and ? stand for anything; all
// filters have to hold. Source: EC2 API reference, "Filter". Thread rule: plain data.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "blockdev/cloud/ec2/ec2_call.h"

namespace strata::cloud {

// What filters can ask about one thing.
struct Ec2Facts {
  std::vector<std::pair<std::string_view, std::string>> values;
  const CloudTags* tags = nullptr;
};

class Ec2Filters {
 public:
  // known: the names that there are, besides those of tags. Others are InvalidParameterValue.
  [[nodiscard]] static Result<Ec2Filters> parse(const Ec2Call& call,
                                                std::span<const std::string_view> known);
  [[nodiscard]] bool hold(const Ec2Facts& facts) const;

 private:
  struct Filter {
    std::string name;
    std::vector<std::string> values;
  };
  std::vector<Filter> filters_;
};

// What the call's MaxResults and NextToken leave of a list.
struct Ec2Page {
  size_t begin = 0;
  size_t end = 0;
  std::string next;  // the next token; empty at the end
};
// ids: of all things, ascending.
[[nodiscard]] Result<Ec2Page> page_of_list(const Ec2Call& call,
                                           const std::vector<std::string>& ids);

}  // namespace strata::cloud
