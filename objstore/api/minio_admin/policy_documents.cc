// Rewrites the parts of a statement that MinIO accepts and IAM refuses or reads differently.
#include "objstore/api/minio_admin/policy_documents.h"

#include <algorithm>
#include <set>

#include "common/base/strings.h"

namespace strata::minio_admin {
namespace {

using Tree = nlohmann::ordered_json;

constexpr size_t kDocumentBytesMax = 20 * kKiB;  // MinIO's limit
constexpr std::string_view kS3Arn = "arn:aws:s3:::";

// Empty for other types, which IAM's parser refuses afterwards.
std::string text_of(const Tree& value) {
  return value.is_string() ? value.get<std::string>() : std::string();
}

bool takes_no_resource(const Tree& action) {
  const std::string name = text_of(action);
  return name.starts_with("admin:") || name.starts_with("kms:") || name.starts_with("sts:");
}

// On MinIO, "BUCKET/*" also matches the bucket itself.
void add_buckets(Tree& resources) {
  std::set<std::string> missing;
  for (const Tree& resource : resources) {
    const std::string arn = text_of(resource);
    if (arn.starts_with(kS3Arn) && arn.ends_with("/*") && arn.find('/') == arn.size() - 2) {
      missing.insert(arn.substr(0, arn.size() - 2));
    }
  }
  for (const Tree& resource : resources) missing.erase(text_of(resource));
  for (const std::string& arn : missing) resources.push_back(arn);
}

void translate_statement(Tree& statement, std::set<std::string>& sids) {
  statement.erase("Principal");
  const std::string sid = text_of(statement.value("Sid", Tree()));
  if (sid.empty() || !is_alphanumeric_or(sid, "") || !sids.insert(sid).second) {
    statement.erase("Sid");
  }
  for (const std::string name : {"Action", "NotAction", "Resource", "NotResource"}) {
    if (!statement.contains(name)) continue;
    Tree& list = statement[name];
    if (!list.is_array()) list = Tree::array({list});
    if (name.ends_with("Resource")) add_buckets(list);
  }
  const Tree actions = statement.value("Action", Tree());
  if (!statement.contains("Resource") && !statement.contains("NotResource") && !actions.empty() &&
      std::all_of(actions.begin(), actions.end(), takes_no_resource)) {
    statement["Resource"] = Tree::array({"*"});
  }
}

Result<iam::Document> translate_document(std::string_view text) {
  TRY(check_quota(text.size(), kDocumentBytesMax, "bytes in a policy"));
  TRY_ASSIGN(Tree policy, codec::parse_ordered_json(text, kBodyLimits));
  if (policy.contains("Statement")) {
    policy.erase("ID");
    std::set<std::string> sids;
    Tree& statements = policy["Statement"];
    if (!statements.is_array()) statements = Tree::array({statements});
    for (Tree& statement : statements) {
      if (statement.is_object()) translate_statement(statement, sids);
    }
  }
  return iam::read_document(policy.dump(), access::PolicyKind::kIdentity);
}

}  // namespace

Result<iam::Document> translate_policy(std::string_view text) {
  Result<iam::Document> document = translate_document(text);
  if (!document.ok()) return bad_request(code::kMalformedPolicy, document.error().message);
  return document;
}

}  // namespace strata::minio_admin
