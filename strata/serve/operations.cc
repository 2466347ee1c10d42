// Collects the rows of each API's table, and prints them for `strata operations`.
#include "strata/serve/operations.h"

#include <fmt/ranges.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <memory>
#include <nlohmann/json.hpp>
#include <set>

#include "blockdev/api/ebs/ebs_operations.h"
#include "blockdev/api/ec2/ec2_operations.h"
#include "blockdev/api/gce/gce_methods.h"
#include "common/gateway/faults/fault_rule.h"
#include "objstore/api/azure/operation_table.h"
#include "objstore/api/gcs/operation_table.h"
#include "objstore/api/minio_admin/operation_table.h"
#include "objstore/api/s3/control_protocol.h"
#include "objstore/api/s3/operation_table.h"
#include "objstore/api/sqs_sns/operation_table.h"
#include "objstore/api/website/website_protocol.h"
#include "objstore/services/iam/operation_table.h"
#include "strata/base/commands.h"
#include "strata/base/terminal.h"

namespace strata::app {
namespace {

gateway::OperationShape shape_by_method(std::string_view method, bool bucket, bool key,
                                        bool put_has_response) {
  const bool bodiless = method == "HEAD" || method == "DELETE";
  const bool puts = method == "PUT" || method == "PATCH";
  return {bucket, key, !bodiless && method != "GET", !bodiless && (!puts || put_has_response)};
}

gateway::OperationShape shape_of(const gateway::Operation& /*row*/) {
  return {};
}

gateway::OperationShape shape_of(const s3::OperationInfo& row) {
  const bool copies = (row.special_faults & gateway::kErrorIn200) != 0;
  return shape_by_method(row.method, row.level != s3::Level::kService,
                         row.level == s3::Level::kObject || row.is(s3::Trait::kForm), copies);
}

gateway::OperationShape shape_of(const gcs::OperationInfo& row) {
  const auto names = std::ranges::count(row.pattern, '*');
  const bool reads = row.is_read_only();  // a write may have names in its query or body
  return shape_by_method(row.method, names > 0 || !reads, names > 1 || !reads, true);
}

gateway::OperationShape shape_of(const azure::OperationInfo& row) {
  const bool any = row.is(azure::Trait::kAnyLevel);
  return shape_by_method(row.method, any || row.level != azure::Level::kService,
                         any || row.level == azure::Level::kBlob, false);
}

// only_api: empty for all.
ExitCode print_operations(std::string_view only_api, bool as_json) {
  static constexpr std::string_view kLayout = "{:<8} {:<48} {:<7} {:<15} {:<44} {}\n";
  std::string text =
      fmt::format(kLayout, "API", "OPERATION", "KIND", "PRICE", "PERMISSION", "NOTES");
  nlohmann::json list = nlohmann::json::array();
  std::set<std::string> seen;  // rows that differ only in their route are shown once
  for (const auto& [api, row, served, shape] : all_operations()) {
    if (!only_api.empty() && api->name != only_api) continue;
    const std::vector<std::string_view> effects = faults::special_effects(*api, *row);
    std::vector<std::string_view> notes = effects;
    if (!row->is_idempotent()) notes.push_back(faults::kNonIdempotent);
    if (!served) notes.emplace_back("refused");
    const std::string line = fmt::format(kLayout, api->name, row->name, gateway::name_of(row->kind),
                                         gateway::name_of(api->price_of(*row)),
                                         api->action_of(*row), fmt::join(notes, " "));
    if (!seen.insert(line).second) continue;
    text.append(line, 0, line.find_last_not_of(" \n") + 1).append("\n");
    list.push_back({{"api", api->name},
                    {"name", row->name},
                    {"kind", gateway::name_of(row->kind)},
                    {"price_class", gateway::name_of(api->price_of(*row))},
                    {"permission", api->action_of(*row)},
                    {"idempotent", row->is_idempotent()},
                    {"faults", effects},
                    {"served", served}});
  }
  as_json ? print_exact(nlohmann::json{{"operations", std::move(list)}}.dump() + "\n")
          : print(text);
  return ExitCode::kOk;
}

}  // namespace

gateway::OperationList all_operations() {
  gateway::OperationList all;
  // unrouted: the rows that a handler recognizes before it consults its table.
  const auto add = [&all](const gateway::Api& api, auto table, auto handler,
                          std::initializer_list<const gateway::Operation*> unrouted = {}) {
    for (const auto& row : table)
      all.push_back({&api, &row, row.*handler != nullptr, shape_of(row)});
    for (const gateway::Operation* row : unrouted) all.push_back({&api, row});
  };
  add(gateway::kS3Api, s3::operations(), &s3::OperationInfo::handler, {&s3::kPreflightRow});
  add(gateway::kS3Api, s3::control_operations(), &s3::OperationInfo::handler);
  add(gateway::kGcsApi, gcs::operations(), &gcs::OperationInfo::handler,
      {&gcs::kBatchRow, &gcs::kPreflightRow});
  add(gateway::kAzureApi, azure::operations(), &azure::OperationInfo::handler,
      {&azure::kBatchRow, &azure::kPreflightRow});
  all.push_back({&gateway::kWebsiteApi, &website::kWebsiteRow});
  for (const iam::QueryOperation& row : iam::query_operations()) all.push_back({&row.api(), &row});
  for (const auto& row : minio_admin::admin_routes()) all.push_back({&gateway::kIamApi, &row});
  for (const gateway::Api* api : {&gateway::kSqsApi, &gateway::kSnsApi}) {
    add(*api, queues::operations(api->name), &queues::Operation::run);
  }
  add(gateway::kEc2Api, cloud::ec2_operations(), &cloud::Ec2Operation::run);
  add(gateway::kEbsApi, cloud::ebs_operations(), &cloud::EbsOperation::run);
  add(gateway::kGceApi, cloud::gce_methods(), &cloud::GceMethod::run, {&cloud::kGceBatchRow});
  return all;
}

void add_operations_command(CLI::App& program, CommandAction& chosen) {
  CLI::App* command =
      program.add_subcommand("operations", "List the operations of the clouds' APIs");
  command->footer("It needs no server.\nExamples:\n  strata operations --api sqs");
  const std::vector<std::string_view> names = gateway::api_names();
  const auto api = std::make_shared<std::string>();
  command->add_option("--api", *api, "Only this API")
      ->check(CLI::IsMember(std::vector<std::string>(names.begin(), names.end())));
  const CLI::Option* const json_flag = command->add_flag("--json")->description("Print JSON");
  command->callback([&chosen, api, json_flag] {
    chosen = [api, as_json = json_flag->count() > 0] { return print_operations(*api, as_json); };
  });
}

}  // namespace strata::app
