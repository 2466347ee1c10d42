// Wildcard matching of EC2 filters, and page tokens.
#include "blockdev/api/ec2/ec2_filters.h"

#include <algorithm>

#include "blockdev/api/ec2/ec2_responses.h"
#include "blockdev/api/resources/cloud_errors.h"
#include "common/base/codec/text.h"
#include "common/base/parse.h"
#include "common/base/strings.h"

namespace strata::cloud {
namespace {

constexpr size_t kEc2FiltersMax = 200;
constexpr size_t kFilterValuesMax = 200;
constexpr size_t kPageMax = 1000;
constexpr std::string_view kTagFilter = "tag:";

// Wildcard matching. It backtracks only to the last star, so it takes O(pattern * value) time.
bool pattern_fits(std::string_view pattern, std::string_view value) {
  size_t at = 0;
  size_t after_star = std::string_view::npos;
  size_t star_took = 0;
  for (size_t done = 0; done < value.size();) {
    const bool more = at < pattern.size();
    const size_t escaped = more && pattern[at] == '\\' && at + 1 < pattern.size() ? 1 : 0;
    if (more && pattern[at] == '*') {
      after_star = ++at;
      star_took = done;
    } else if (more && (pattern[at] == '?' || pattern[at + escaped] == value[done])) {
      at += escaped + 1;
      ++done;
    } else if (after_star != std::string_view::npos) {
      at = after_star;
      done = ++star_took;
    } else {
      return false;
    }
  }
  return pattern.find_first_not_of('*', at) == std::string_view::npos;
}

bool any_matches(const std::vector<std::string>& wanted, std::string_view value) {
  return std::ranges::any_of(wanted,
                             [&](const std::string& one) { return pattern_fits(one, value); });
}

// Matches booleans in any letter case, because Python clients send "True".
bool any_is_flag(const std::vector<std::string>& wanted, std::string_view value) {
  return (value == "true" || value == "false") &&
         std::ranges::any_of(wanted,
                             [&](const std::string& one) { return ascii_iequals(one, value); });
}

}  // namespace

void FilterAttributes::add_time(std::string_view name, int64_t time_ms) {
  constexpr int64_t kSecondMs = 1000;
  add(name, ec2_time(time_ms));
  add(name, ec2_time(time_ms - time_ms % kSecondMs));
}

Result<Ec2Filters> Ec2Filters::parse(const Ec2Call& call, std::string_view known) {
  Ec2Filters out;
  std::vector<std::string> items = call.items("Filter", ".Name");
  // One EC2 action names the list "Filters" instead of "Filter".
  for (std::string& item : call.items("Filters", ".Name")) items.push_back(std::move(item));
  if (items.size() > kEc2FiltersMax) {
    return cloud::error("FilterLimitExceeded", "A call has at most 200 filters.");
  }
  for (const std::string& item : items) {
    const std::string name = call.text(item + ".Name");
    if (!name.starts_with(kTagFilter) && !is_one_of(name, {"tag-key", "tag-value"}) &&
        !has_word(known, name)) {
      return cloud::error(cloud::kValue, "The filter '" + name.substr(0, 64) + "' is invalid");
    }
    Filter filter{name, call.list(item + ".Value")};
    if (filter.values.empty() || filter.values.size() > kFilterValuesMax) {
      return cloud::error(cloud::kValue, "A filter has from 1 to 200 values.");
    }
    out.filters_.push_back(std::move(filter));
  }
  return out;
}

bool Ec2Filters::matches_all(const FilterAttributes& attributes) const {
  return std::ranges::all_of(filters_, [&](const Filter& filter) {
    if (filter.name.starts_with(kTagFilter)) {
      if (attributes.tags == nullptr) return false;
      const auto tag = attributes.tags->find(filter.name.substr(kTagFilter.size()));
      return tag != attributes.tags->end() && any_matches(filter.values, tag->second);
    }
    if (filter.name == "tag-key" || filter.name == "tag-value") {
      return attributes.tags != nullptr &&
             std::ranges::any_of(*attributes.tags, [&](const auto& tag) {
               return any_matches(filter.values, filter.name == "tag-key" ? tag.first : tag.second);
             });
    }
    return std::ranges::any_of(attributes.values, [&](const auto& attribute) {
      return attribute.first == filter.name && (any_matches(filter.values, attribute.second) ||
                                                any_is_flag(filter.values, attribute.second));
    });
  });
}

Result<Ec2Page> page_of_list(const Ec2Call& call, const std::vector<std::string>& ids,
                             uint64_t size_min) {
  TRY_ASSIGN(const auto wanted, call.number("MaxResults"));
  if (wanted && *wanted < size_min) {
    return cloud::error(cloud::kValue, "Value (" + std::to_string(*wanted) +
                                           ") for parameter maxResults is invalid. Expecting a "
                                           "value greater than 5.");
  }
  Ec2Page page;
  if (const std::string token = call.text("NextToken"); !token.empty()) {
    const auto after = codec::from_base64(token);
    if (!after) return cloud::error(cloud::kValue, "Unable to parse pagination token");
    page.begin = static_cast<size_t>(std::ranges::upper_bound(ids, *after) - ids.begin());
  }
  const size_t most = wanted > 0U ? std::min<size_t>(*wanted, kPageMax) : kPageMax;
  page.end = std::min(ids.size(), page.begin + most);
  if (page.end < ids.size()) page.next = codec::to_base64(ids[page.end - 1]);
  return page;
}

}  // namespace strata::cloud
