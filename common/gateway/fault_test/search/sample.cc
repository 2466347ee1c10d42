// Describes each request by a few features, and keeps one request for each value of a feature.
#include "common/gateway/fault_test/search/sample.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <tuple>

namespace strata::fault_test {
namespace {

// A feature with more values is a part of the name.
constexpr size_t kFeatureValuesMax = 10;
constexpr size_t kKeptAtEachEnd = 2;

using RequestFeatures = std::array<std::string, 7>;
// For each key and operation, whether there was more than one request.
using KeyUses = std::map<std::string_view, std::map<std::string_view, bool>>;

RequestFeatures features_of(const TraceLine& line, const KeyUses& uses) {
  const std::string& shape = line.shape;
  const size_t name = shape.rfind('/') + 1;
  const std::string folder = shape.substr(0, name);
  const size_t bucket_end = folder.find('/');
  const size_t dot = shape.rfind('.');
  std::string response = std::to_string(line.status);
  for (const FaultKind kind : line.fits) response += codec::json_name(kind);
  std::string use = line.target;
  for (const auto& [operation, again] : uses.at(line.resource)) {
    use += fmt::format(" {} {}", operation, again);
  }
  return {folder.substr(0, bucket_end),
          folder.substr(0, folder.find('/', bucket_end + 1)),
          folder,
          std::to_string(std::ranges::count(folder, '/')),
          dot != std::string::npos && dot >= name ? shape.substr(dot) : "",
          std::move(response),
          std::move(use)};
}

std::set<const TraceLine*> outside_sample_of(std::span<const TraceLine* const> similar,
                                             const KeyUses& uses) {
  std::array<std::map<std::string, const TraceLine*>, std::tuple_size_v<RequestFeatures>> firsts;
  for (const TraceLine* line : similar) {
    const RequestFeatures features = features_of(*line, uses);
    for (size_t i = 0; i < features.size(); ++i) firsts.at(i).emplace(features.at(i), line);
  }
  const auto middle = similar.subspan(kKeptAtEachEnd, similar.size() - 2 * kKeptAtEachEnd);
  std::set<const TraceLine*> outside(middle.begin(), middle.end());
  for (const auto& by_value : firsts) {
    if (by_value.size() > kFeatureValuesMax) continue;
    for (const auto& [value, line] : by_value) outside.erase(line);
  }
  return outside;
}

}  // namespace

std::set<const TraceLine*> outside_sample(std::span<const TraceLine* const> candidates,
                                          const Trace& trace) {
  KeyUses uses;
  for (const TraceLine& line : trace.lines) {
    const auto [use, is_first] = uses[line.resource].try_emplace(line.operation);
    use->second = !is_first;
  }
  std::map<std::tuple<std::string_view, std::string_view, bool>, std::vector<const TraceLine*>>
      by_operation;
  for (const TraceLine* line : candidates) {
    by_operation[{line->api, line->operation, line->condition.empty()}].push_back(line);
  }
  std::set<const TraceLine*> outside;
  for (const auto& [operation, similar] : by_operation) {
    if (similar.size() > kWholeOperationMax) outside.merge(outside_sample_of(similar, uses));
  }
  return outside;
}

}  // namespace strata::fault_test
