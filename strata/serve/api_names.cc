// Collects operation names from each API's routing table.
#include "strata/serve/api_names.h"

#include "blockdev/api/ebs/ebs_operations.h"
#include "blockdev/api/ec2/ec2_operations.h"
#include "blockdev/api/gce/gce_methods.h"
#include "objstore/api/azure/operation_table.h"
#include "objstore/api/gcs/operation_table.h"
#include "objstore/api/s3/control_protocol.h"
#include "objstore/api/s3/operation_table.h"
#include "objstore/api/sqs_sns/operation_table.h"
#include "objstore/services/iam/operation_table.h"

namespace strata::app {
namespace {

// names: additional operations that are not in the table.
template <typename Table>
std::vector<std::string_view> names_in(const Table& table,
                                       std::vector<std::string_view> names = {}) {
  for (const auto& row : table) names.push_back(row.name);
  return names;
}

std::vector<std::string_view> query_calls_of(iam::QueryService service) {
  std::vector<std::string_view> names;
  for (const iam::QueryOperation& row : iam::query_operations()) {
    if (row.service == service) names.push_back(row.name);
  }
  return names;
}

}  // namespace

std::vector<faults::ApiNames> api_names() {
  return {{"s3", names_in(s3::operations(), names_in(s3::control_operations(), {"OptionsObject"}))},
          {"gcs", names_in(gcs::operations(), {"batch", "preflight"})},
          {"azure", names_in(azure::operations(), {"Blob Batch", "Preflight Blob Request"})},
          {"website", {"Website"}},
          {"iam", query_calls_of(iam::QueryService::kIam)},
          {"sts", query_calls_of(iam::QueryService::kSts)},
          {"sqs", names_in(queues::operations("sqs"))},
          {"sns", names_in(queues::operations("sns"))},
          {"ec2", names_in(cloud::ec2_operations())},
          {"ebs", names_in(cloud::ebs_operations())},
          {"gce", names_in(cloud::gce_methods(), {"batch"})}};
}

}  // namespace strata::app
