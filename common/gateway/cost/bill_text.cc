// Formats a bill's JSON as text for the command line.
#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/base/codec/http_date.h"
#include "common/base/escape.h"
#include "common/base/parse.h"
#include "common/gateway/cost/bill.h"

namespace strata::cost {
namespace {

constexpr size_t kLabelColumns = 44;

std::string bill_line(std::string_view label, std::string_view amount,
                      const ByCloud<std::string>& cells) {
  return fmt::format("{} {:>11} {:>13} {:>13} {:>13}\n", pad_to_columns(label, kLabelColumns),
                     amount, cells[0], cells[1], cells[2]);
}

// Seven decimals are enough to show the price of a single read.
std::string dollars_line(std::string_view label, std::string_view amount,
                         const nlohmann::json& dollars) {
  ByCloud<std::string> cells;
  for (size_t cloud = 0; cloud < kClouds.size(); ++cloud) {
    const auto value = dollars.at(std::string(kClouds[cloud])).get<double>();
    cells[cloud] = value == 0 ? "0" : fmt::format("{:.{}f}", value, value < 10'000 ? 7 : 2);
  }
  return bill_line(label, amount, cells);
}

std::string heading_line(const nlohmann::json& bill, std::string_view amount) {
  ByCloud<std::string> cells;
  for (size_t cloud = 0; cloud < kClouds.size(); ++cloud) {
    cells[cloud] = bill.at("clouds").at(std::string(kClouds[cloud])).value("name", "");
  }
  return bill_line("", amount, cells);
}

std::string size_in(const nlohmann::json& row, const char* name) {
  return format_size(row.at(name).get<uint64_t>());
}

std::string class_note(const nlohmann::json& row) {
  const std::string storage_class = row.value("storage_class", "");
  return storage_class == kStandardClass ? "" : ", " + storage_class;
}

std::string traffic_text(const nlohmann::json& bill) {
  const std::chrono::milliseconds since(bill.at("since_ms").get<int64_t>());
  const std::chrono::milliseconds now(bill.at("now_ms").get<int64_t>());
  std::string out = fmt::format(
      "Traffic in the {} since {}, in US dollars\n",
      format_duration(std::max(0.0, std::chrono::duration<double>(now - since).count())),
      codec::format_iso8601(io::WallTime(since)));
  out += heading_line(bill, "requests");
  for (const nlohmann::json& bucket : bill.at("buckets")) {
    if (bucket.at("operations").empty()) continue;
    const std::string name = bucket.value("name", "");
    out += (name.empty() ? "(no bucket)" : name) + "\n";
    for (const nlohmann::json& row : bucket.at("operations")) {
      const std::string operation = row.value("operation", "");
      out += dollars_line(fmt::format("  {} {} ({}{})", row.value("api", ""),
                                      operation.empty() ? "unknown" : operation,
                                      row.value("price_class", ""), class_note(row)),
                          row.at("requests").dump(), row.at("cost"));
      if (row.at("bytes_retrieved") == 0) continue;
      out += dollars_line("    retrieval", size_in(row, "bytes_retrieved"), row.at("retrieval"));
    }
  }
  out += dollars_line("Total", "", bill.at("totals").at("traffic"));
  return out + dollars_line("Egress, if the clients are on the internet", "",
                            bill.at("totals").at("egress"));
}

std::string month_text(const nlohmann::json& bill) {
  std::string out = "\nWhat is stored now, in US dollars a month\n" + heading_line(bill, "size");
  for (const nlohmann::json& bucket : bill.at("buckets")) {
    if (!bucket.at("storage").empty()) out += bucket.value("name", "") + "\n";
    for (const nlohmann::json& row : bucket.at("storage")) {
      std::string kind = row.value("kind", "");
      std::ranges::replace(kind, '_', ' ');
      out +=
          dollars_line(fmt::format("  {}{}: {}", kind, class_note(row), row.at("objects").dump()),
                       size_in(row, "bytes"), row.at("month"));
    }
  }
  for (const nlohmann::json& row : bill.at("volumes")) {
    out += dollars_line(fmt::format("volume {} ({})", row.value("name", ""), row.value("type", "")),
                        size_in(row, "size_bytes"), row.at("month"));
  }
  if (const nlohmann::json& snapshots = bill.at("snapshots"); snapshots.at("count") != 0) {
    out += dollars_line("snapshots of volumes: " + snapshots.at("count").dump(),
                        size_in(snapshots, "bytes"), bill.at("totals").at("snapshots_month"));
  }
  return out + dollars_line("Total", "", bill.at("totals").at("month"));
}

}  // namespace

std::string bill_text(const nlohmann::json& bill) {
  std::string out = traffic_text(bill);
  if (bill.contains("volumes")) out += month_text(bill);
  out += "\nList prices, without free tiers, discounts and tax:\n";
  for (const std::string_view name : kClouds) {
    const nlohmann::json& cloud = bill.at("clouds").at(std::string(name));
    out += fmt::format("  {}: {}, {}", cloud.value("name", ""), cloud.value("region", ""),
                       cloud.value("as_of", ""));
    const char* before = ". Not checked on that date: ";
    for (const nlohmann::json& price : cloud.at("unchecked")) {
      out += std::exchange(before, "; ") + price.get<std::string>();
    }
    out += '\n';
  }
  return out;
}

}  // namespace strata::cost
