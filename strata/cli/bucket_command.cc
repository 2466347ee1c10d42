// strata bucket: create, list and delete buckets, and set their public access.
#include <fmt/format.h>

#include <CLI/CLI.hpp>

#include "common/base/plural.h"
#include "objstore/object/records/names.h"
#include "strata/base/bucket_url.h"
#include "strata/base/control_client.h"
#include "strata/base/terminal.h"
#include "strata/base/time_text.h"
#include "strata/cli/client_command.h"
#include "strata/routes/buckets.h"

namespace strata::app {
namespace {

struct BucketArguments : ClientArguments {
  std::string name;
  bool everybody = false;
  bool write = false;
  bool if_absent = false;
  bool force = false;
};

constexpr const char* kBucketFooter =
    "A bucket is private until a policy allows access. `public` writes such a policy and\n"
    "removes the public access block. For finer control, use the S3 API.\n"
    "Examples:\n"
    "  strata bucket create photos\n"
    "  strata bucket create site --public --if-absent\n"
    "  strata bucket list\n"
    "  strata bucket public photos            everybody may list and read it\n"
    "  strata bucket public inbox --write     and upload and delete, too\n"
    "  strata bucket private photos\n"
    "  strata bucket delete photos --force    with all that is in it";

// Validated here because the name becomes part of a request path.
void read_bucket_name(const std::string& given, std::string& name) {
  const Result<std::string> bucket = bucket_in_url(given, "this command takes a whole bucket");
  if (!bucket.ok()) throw CLI::ValidationError(bucket.error().message);
  if (const Status valid = object::check_bucket_name(*bucket); !valid.ok()) {
    throw CLI::ValidationError(fmt::format("'{}' is {}", *bucket, valid.error().message));
  }
  name = *bucket;
}

void note_if_private(const BucketArguments& arguments) {
  const auto list = call_route(arguments.data, routes::kListBuckets);
  if (!list.ok()) return;
  const auto one = std::ranges::find(list->buckets, arguments.name, &routes::Bucket::name);
  if (one == list->buckets.end() || one->access != "none") return;
  print_note(fmt::format("{0} exists and stays private; to open it: strata bucket public {0}",
                         arguments.name));
}

ExitCode create_bucket(const BucketArguments& arguments) {
  const PublicAccess access = arguments.everybody ? PublicAccess::kRead : PublicAccess::kNone;
  if (arguments.everybody && arguments.if_absent) note_if_private(arguments);
  const routes::NewBucket request{arguments.name, access, arguments.if_absent};
  return call_and_print(arguments, routes::kCreateBucket, request, [](const auto& one) {
    return fmt::format("the bucket {} is {}\n", one.name, one.made ? "made" : "there already");
  });
}

ExitCode list_buckets(const BucketArguments& arguments) {
  return call_and_print(arguments, routes::kListBuckets, {}, [](const auto& list) -> std::string {
    if (list.buckets.empty()) return "no buckets; make one with: strata bucket create NAME\n";
    std::string out =
        fmt::format("{:<40} {:<21} {:<16} {}\n", "NAME", "CREATED", "REGION", "PUBLIC");
    for (const routes::Bucket& one : list.buckets) {
      out += fmt::format("{:<40} {:<21} {:<16} {}\n", one.name, utc_time(one.created_ms),
                         one.region, one.access);
    }
    return out;
  });
}

ExitCode delete_bucket(const BucketArguments& arguments) {
  uint64_t deleted = 0;
  for (bool more = arguments.force; more;) {
    const auto batch = call_route(arguments.data, routes::kEmptyBucket, {arguments.name});
    if (!batch.ok()) return report(batch.error());
    deleted += batch->deleted;
    more = batch->more;
    if (more) print_progress(fmt::format("{} objects and versions deleted", deleted));
  }
  if (arguments.force) end_progress();
  return call_and_print(arguments, routes::kDeleteBucket, {arguments.name}, [&](auto) {
    return lines("the bucket {} is deleted{}\n", arguments.name,
                 deleted == 0
                     ? ""
                     : ", with " + count_of(deleted, "object or version", "objects and versions"));
  });
}

ExitCode set_access(const BucketArguments& arguments, PublicAccess access, std::string_view words) {
  const auto text = [&](auto) { return lines("the bucket {} is {}\n", arguments.name, words); };
  return call_and_print(arguments, routes::kSetBucketAccess, {arguments.name, access}, text);
}

ExitCode make_public(const BucketArguments& arguments) {
  return arguments.write
             ? set_access(arguments, PublicAccess::kWrite, "open: everybody may read and write")
             : set_access(arguments, PublicAccess::kRead, "public: everybody may read");
}

ExitCode make_private(const BucketArguments& arguments) {
  return set_access(arguments, PublicAccess::kNone, "private");
}

CLI::App* add_bucket_action(const CommandGroup<BucketArguments>& group, const char* name,
                            const char* help, ExitCode (*run)(const BucketArguments&)) {
  CLI::App* action = group.add(name, help, run);
  const auto take = [into = group.arguments](const std::string& given) {
    read_bucket_name(given, into->name);
  };
  action->add_option_function<std::string>("NAME", take, "The bucket")->required();
  return action;
}

}  // namespace

void add_bucket_command(CLI::App& program, CommandAction& chosen) {
  const CommandGroup<BucketArguments> group(program, chosen, "bucket",
                                            "Create, list and delete buckets, or make them public",
                                            kBucketFooter);
  CLI::App* create =
      add_bucket_action(group, "create", "Create a bucket in the owner's account", create_bucket);
  create->add_flag("--public", group.arguments->everybody, "Everybody may list and read it");
  create->add_flag("--if-absent", group.arguments->if_absent, "Succeed if it already exists");
  group.add("list", "List the buckets of all accounts", list_buckets);
  CLI::App* remove =
      add_bucket_action(group, "delete", "Delete a bucket that is empty", delete_bucket);
  remove->add_flag("--force", group.arguments->force,
                   "First delete its objects and their versions; locked objects stay");
  CLI::App* open =
      add_bucket_action(group, "public", "Let everybody list and read the bucket", make_public);
  open->add_flag("--write", group.arguments->write, "Let everybody upload and delete, too");
  (void)add_bucket_action(group, "private", "Undo `public`", make_private);
}

}  // namespace strata::app
