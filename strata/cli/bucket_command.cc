// strata bucket: create, list and delete buckets, and set their public access.
#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <nlohmann/json.hpp>

#include "common/base/codec/json.h"
#include "objstore/object/records/names.h"
#include "strata/base/control_client.h"
#include "strata/base/control_paths.h"
#include "strata/base/terminal.h"
#include "strata/base/time_text.h"
#include "strata/cli/client_command.h"

namespace strata::app {
namespace {

struct BucketArguments {
  std::string data;
  std::string name;
  bool everybody = false;
  bool write = false;
  bool if_absent = false;
  bool force = false;
  bool json = false;
};
using SharedBucketArguments = std::shared_ptr<BucketArguments>;

constexpr const char* kBucketFooter =
    "A bucket is its owner's alone until a policy says otherwise. `public` writes that policy and\n"
    "takes the public access block away; everything finer is S3's own calls.\n"
    "Examples:\n"
    "  strata bucket create photos\n"
    "  strata bucket create site --public --if-absent\n"
    "  strata bucket public photos            everybody may list and read it\n"
    "  strata bucket public inbox --write     and upload and delete, too\n"
    "  strata bucket private photos\n"
    "  strata bucket delete photos --force    with all that is in it";

// Validated here because the name becomes part of a request path.
std::string check_bucket(const std::string& name) {
  const Status checked = object::check_bucket_name(name);
  return checked.ok() ? std::string() : checked.error().message;
}

std::string bucket_target(const BucketArguments& arguments, const char* rest = "") {
  return fmt::format("{}/{}{}", kBucketsPath, arguments.name, rest);
}

ExitCode create_bucket(const BucketArguments& arguments) {
  nlohmann::json request = {{"name", arguments.name}, {"if_absent", arguments.if_absent}};
  if (arguments.everybody) request["access"] = "read";
  return call_and_print(arguments.data, "POST", kBucketsPath, codec::dump_json(request), false,
                        [](const nlohmann::json& response) {
                          return fmt::format(
                              "the bucket {} is {}\n", response.value("name", ""),
                              response.value("made", true) ? "made" : "there already");
                        });
}

std::string buckets_text(const nlohmann::json& response) {
  const nlohmann::json buckets = response.value("buckets", nlohmann::json::array());
  if (buckets.empty()) return "no buckets; make one with: strata bucket create NAME\n";
  std::string out = fmt::format("{:<40} {:<21} {:<16} {}\n", "NAME", "CREATED", "REGION", "PUBLIC");
  for (const nlohmann::json& bucket : buckets) {
    out += fmt::format("{:<40} {:<21} {:<16} {}\n", bucket.value("name", ""),
                       utc_time(bucket.value("created_ms", int64_t{0})), bucket.value("region", ""),
                       bucket.value("access", ""));
  }
  return out;
}

ExitCode list_buckets(const BucketArguments& arguments) {
  return call_and_print(arguments.data, "GET", kBucketsPath, "", arguments.json, buckets_text);
}

// Repeats the request until the bucket is empty; each request deletes one batch.
Result<uint64_t> empty_bucket(const BucketArguments& arguments) {
  const std::string data = arguments.data;
  uint64_t deleted = 0;
  for (bool more = true; more;) {
    TRY_ASSIGN(const nlohmann::json response,
               call_server(data, "POST", bucket_target(arguments, "/empty"), ""));
    TRY_ASSIGN(const uint64_t count, codec::json_u64(response, "deleted"));
    TRY_ASSIGN(more, codec::json_flag(response, "more"));
    deleted += count;
    if (more) print_progress(fmt::format("{} objects and versions deleted", deleted));
  }
  end_progress();
  return deleted;
}

ExitCode delete_bucket(const BucketArguments& arguments) {
  uint64_t objects = 0;
  if (arguments.force) {
    const Result<uint64_t> emptied = empty_bucket(arguments);
    if (!emptied.ok()) return report(emptied.error());
    objects = *emptied;
  }
  const Result<nlohmann::json> response =
      call_server(arguments.data, "DELETE", bucket_target(arguments), "");
  if (!response.ok()) return report(response.error());
  const std::string with =
      objects == 0 ? std::string() : fmt::format(", with {} objects and versions", objects);
  print(lines("the bucket {} is deleted{}\n", arguments.name, with));
  return ExitCode::kOk;
}

ExitCode request_bucket_access(const BucketArguments& arguments, const char* access,
                               std::string_view words) {
  const nlohmann::json request = {{"access", access}};
  return call_and_print(arguments.data, "POST", bucket_target(arguments, "/access"),
                        codec::dump_json(request), false, [&](const nlohmann::json&) {
                          return fmt::format("the bucket {} is {}\n", arguments.name, words);
                        });
}

ExitCode make_public(const BucketArguments& arguments) {
  return arguments.write
             ? request_bucket_access(arguments, "write", "open: everybody may read and write")
             : request_bucket_access(arguments, "read", "public: everybody may read");
}

ExitCode make_private(const BucketArguments& arguments) {
  return request_bucket_access(arguments, "none", "private");
}

CLI::App* add_bucket_action(CLI::App& command, const char* name, const char* help,
                            const SharedBucketArguments& arguments, CommandAction& chosen,
                            ExitCode (*run)(const BucketArguments&)) {
  CLI::App* action = add_action(command, name, help, arguments, chosen, run);
  action->add_option("NAME", arguments->name, "The bucket")
      ->required()
      ->check(CLI::Validator(check_bucket, "", "name"));
  return action;
}

}  // namespace

void add_bucket_command(CLI::App& program, CommandAction& chosen) {
  CLI::App* command = program.add_subcommand(
      "bucket", "Buckets: make, list, delete, open to everybody; without a client of S3");
  command->require_subcommand(1);
  command->footer(kBucketFooter);
  const auto arguments = std::make_shared<BucketArguments>();
  CLI::App* create =
      add_bucket_action(*command, "create", "Make a bucket of the server's own account", arguments,
                        chosen, create_bucket);
  create->add_flag("--public", arguments->everybody, "Everybody may list and read it");
  create->add_flag("--if-absent", arguments->if_absent, "Succeed if it is there");
  CLI::App* list = add_action(*command, "list", "List the buckets of all accounts", arguments,
                              chosen, list_buckets);
  add_json_flag(*list, arguments);
  CLI::App* remove = add_bucket_action(*command, "delete", "Delete a bucket that is empty",
                                       arguments, chosen, delete_bucket);
  remove->add_flag("--force", arguments->force,
                   "Delete first what is in it, old versions too; locked objects stay");
  CLI::App* open = add_bucket_action(*command, "public", "Let everybody list and read the bucket",
                                     arguments, chosen, make_public);
  open->add_flag("--write", arguments->write, "And upload and delete");
  (void)add_bucket_action(*command, "private", "Take that back", arguments, chosen, make_private);
}

}  // namespace strata::app
