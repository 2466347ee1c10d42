// Compute Engine's API: what it understands, and what it does, without a network.
#include <gtest/gtest.h>

#include "blockdev/api/gce/disk_types.h"
#include "blockdev/api/gce/gce_errors.h"
#include "blockdev/api/gce/gce_filter.h"
#include "blockdev/api/gce/gce_methods.h"
#include "blockdev/api/gce/gce_names.h"
#include "blockdev/api/resources/cloud_errors.h"
#include "tests/unit/disks/cloud_fixture.h"

namespace strata::cloud {
namespace {

using nlohmann::json;

constexpr const char* kZonePath = "/compute/v1/projects/p/zones/us-central1-a";

class GoogleDisks : public CloudDisks {
 protected:
  // The answer, or {"reason": ...}.
  json ask(std::string_view verb, const std::string& path, const json& body = json::object(),
           const std::string& query = "") {
    const auto route = find_gce_method(verb, path);
    if (!route.ok()) return {{"reason", std::string(route.error().reason)}};
    const auto parameters = gateway::Parameters::parse(query);
    if (const Status fits = check_gce_request(*route->method, *parameters, body); !fits.ok()) {
      return {{"reason", std::string(fits.error().reason)}};
    }
    const std::string address = "http://here";
    const GceCall call{ground_, *route->method, address, route->project, route->names,
                       body,    *parameters,    caller_, facts_,         summary_};
    const auto done = route->method->run(call);
    if (!done.ok()) return {{"reason", std::string(done.error().reason)}};
    return *done;
  }
  json insert(const std::string& name, json more = json::object(),
              const std::string& path = kZonePath, const std::string& query = "") {
    more["name"] = name;
    if (!more.contains("type")) more["type"] = "zones/us-central1-a/diskTypes/pd-balanced";
    if (!more.contains("sizeGb")) more["sizeGb"] = "10";
    return ask("POST", path + "/disks", more, query);
  }
  std::vector<std::string> names(const std::string& path, const std::string& query = "") {
    std::vector<std::string> out;
    const json answer = ask("GET", path, json::object(), query);
    for (const json& one : answer["items"]) out.push_back(one["name"]);
    return out;
  }

  CloudImages images_{snapshots_.deps(), snapshots_};
  GceOperations operations_{snapshots_.deps()};
  const GceDeps ground_{volumes_, snapshots_, images_, operations_, "us-east-1", "us-east1-b"};
  access::Caller caller_ = access::Caller::root(kOwner);
  access::RequestInfo facts_;
  http::Summary summary_;
};

TEST_F(GoogleDisks, names_count_in_their_project_and_zone) {
  EXPECT_EQ(insert("data")["status"], "DONE");
  EXPECT_EQ(insert("data")["reason"], gce::kAlreadyExists);
  EXPECT_EQ(insert("data", {}, "/compute/v1/projects/p/zones/us-central1-b")["status"], "DONE");
  EXPECT_EQ(insert("data", {}, "/compute/v1/projects/q/zones/us-central1-a")["status"], "DONE");
  EXPECT_EQ(names(std::string(kZonePath) + "/disks"), std::vector<std::string>{"data"});
  EXPECT_EQ(ask("DELETE", std::string(kZonePath) + "/disks/data")["status"], "DONE");
  EXPECT_EQ(ask("GET", std::string(kZonePath) + "/disks/data")["reason"], gce::kNotFound);
  EXPECT_EQ(ask("GET", "/compute/v1/projects/q/zones/us-central1-a/disks/data")["name"], "data");
}

TEST_F(GoogleDisks, volumes_of_others_are_in_the_servers_zone) {
  ASSERT_TRUE(catalog().create("db", kMiB).ok());
  CloudVolumeSpec wish;
  wish.type.gib = 1;
  const std::string id = volumes_.create(kOwner, wish)->id;
  const std::string home = "/compute/v1/projects/any/zones/us-east1-b/disks";
  EXPECT_EQ(names(home), (std::vector<std::string>{"db", id}));
  EXPECT_EQ(ask("GET", home + "/" + id)["type"],
            "http://here/compute/v1/projects/any/zones/us-east1-b/diskTypes/gp2");
  // One that this API makes elsewhere may have the name, and each keeps its own.
  EXPECT_EQ(insert("db")["status"], "DONE");
  EXPECT_EQ(ask("GET", home + "/db")["sizeGb"], "1");
  EXPECT_EQ(ask("GET", std::string(kZonePath) + "/disks/db")["sizeGb"], "10");
  EXPECT_EQ(type_values(volumes_.list(kOwner)->front().info).type.substr(0, 2), "gp");
}

TEST_F(GoogleDisks, the_same_request_gives_the_same_disk_after_a_restart) {
  const std::string once = "requestId=11111111-2222-3333-4444-555555555555";
  const json first = insert("data", {}, kZonePath, once);
  ASSERT_EQ(first["status"], "DONE") << first;
  // Nothing is remembered of the operation.
  ASSERT_TRUE(operations_.remove(first["name"]).ok());
  EXPECT_EQ(insert("data", {}, kZonePath, once)["targetId"], first["targetId"]);
  EXPECT_EQ(insert("data", {{"sizeGb", "20"}}, kZonePath, once)["reason"],
            cloud::kIdempotencyMismatch);
}

TEST_F(GoogleDisks, labels_change_only_for_those_who_know_them) {
  insert("data", {{"labels", {{"team", "blue"}}}});
  const std::string disk = std::string(kZonePath) + "/disks/data";
  const json before = ask("GET", disk);
  const json labels = {{"team", "red"}};
  const json known = {{"labels", labels}, {"labelFingerprint", before["labelFingerprint"]}};
  EXPECT_EQ(ask("POST", disk + "/setLabels", {{"labels", labels}})["reason"],
            gce::kConditionNotMet);
  EXPECT_EQ(ask("POST", disk + "/setLabels", known)["status"], "DONE");
  EXPECT_EQ(ask("POST", disk + "/setLabels", known)["reason"], gce::kConditionNotMet);
  EXPECT_EQ(ask("GET", disk)["labels"], labels);
}

TEST_F(GoogleDisks, a_snapshot_is_done_when_its_operation_is) {
  insert("data", {{"type", "local"}, {"sizeGb", 1}});
  const std::string disk = std::string(kZonePath) + "/disks/data";
  json operation = ask("POST", disk + "/createSnapshot", {{"name", "s1"}});
  const std::string path = std::string(kZonePath) + "/operations/";
  while (operation["status"] == "RUNNING") {
    operation = ask("POST", path + operation["name"].get<std::string>() + "/wait");
  }
  ASSERT_EQ(operation["status"], "DONE") << operation;
  EXPECT_FALSE(operation.contains("error")) << operation;
  const json snapshot = ask("GET", "/compute/v1/projects/p/global/snapshots/s1");
  EXPECT_EQ(snapshot["status"], "READY");
  EXPECT_EQ(snapshot["sourceDisk"], "http://here" + disk);
  EXPECT_EQ(insert("copy", {{"type", "local"},
                            {"sourceSnapshot", "global/snapshots/s1"},
                            {"sizeGb", nullptr}})["status"],
            "DONE");
  EXPECT_EQ(ask("GET", std::string(kZonePath) + "/disks/copy")["sourceSnapshot"],
            "http://here/compute/v1/projects/p/global/snapshots/s1");
}

TEST_F(GoogleDisks, an_image_keeps_its_data_when_its_source_is_gone) {
  insert("data", {{"type", "local"}, {"sizeGb", 1}});
  const std::string disk = std::string(kZonePath) + "/disks/data";
  const std::string images = "/compute/v1/projects/p/global/images";
  EXPECT_EQ(ask("POST", images, {{"name", "v1"}})["reason"], gce::kRequired);
  json made = ask("POST", images, {{"name", "v1"}, {"family", "app"}, {"sourceDisk", disk}});
  ASSERT_TRUE(made.contains("name")) << made;
  const std::string operations = "/compute/v1/projects/p/global/operations/";
  while (made["status"] == "RUNNING") {
    made = ask("POST", operations + made["name"].get<std::string>() + "/wait");
  }
  EXPECT_FALSE(made.contains("error")) << made;
  EXPECT_EQ(ask("POST", images, {{"name", "v1"}, {"sourceDisk", disk}})["reason"],
            gce::kAlreadyExists);
  EXPECT_EQ(ask("DELETE", disk)["status"], "DONE");
  EXPECT_EQ(ask("GET", images + "/family/app")["status"], "READY");
  EXPECT_TRUE(names("/compute/v1/projects/p/global/snapshots").empty());
  const json wish = {{"type", "local"}, {"sizeGb", 2}, {"sourceImage", "global/images/family/app"}};
  EXPECT_EQ(insert("copy", wish)["status"], "DONE");
  EXPECT_EQ(ask("GET", std::string(kZonePath) + "/disks/copy")["sourceImage"],
            "http://here" + images + "/v1");
  EXPECT_EQ(ask("DELETE", std::string(kZonePath) + "/disks/copy")["status"], "DONE");
  EXPECT_EQ(ask("DELETE", images + "/v1")["status"], "DONE");
  EXPECT_EQ(snapshots_.list(kOwner)->size(), 0U) << "the data goes with the image";
}

TEST_F(GoogleDisks, whoever_was_granted_nothing_changes_nothing) {
  ASSERT_EQ(insert("data")["status"], "DONE");
  access::Principal nobody;
  nobody.kind = access::CallerKind::kUser;
  nobody.account = kOwner;
  nobody.arn = "arn:aws:iam::000000000001:user/nobody";
  caller_ = access::Caller::of(std::make_shared<access::Principal>(nobody));
  const std::string disk = std::string(kZonePath) + "/disks/data";
  const json snapshot = {{"name", "s"}, {"sourceDisk", disk}};
  EXPECT_EQ(insert("more")["reason"], cloud::kDenied);
  EXPECT_EQ(ask("DELETE", disk)["reason"], cloud::kDenied);
  EXPECT_EQ(ask("PATCH", disk)["reason"], cloud::kDenied);
  EXPECT_EQ(ask("POST", disk + "/resize", {{"sizeGb", "20"}})["reason"], cloud::kDenied);
  EXPECT_EQ(ask("POST", disk + "/setLabels")["reason"], cloud::kDenied);
  EXPECT_EQ(ask("POST", disk + "/createSnapshot")["reason"], cloud::kDenied);
  EXPECT_EQ(ask("POST", "/compute/v1/projects/p/global/snapshots", snapshot)["reason"],
            cloud::kDenied);
  const json instances = ask("GET", std::string(kZonePath) + "/instances");
  const std::string host =
      std::string(kZonePath) + "/instances/" + instances["items"][0]["name"].get<std::string>();
  EXPECT_EQ(ask("POST", host + "/attachDisk", {{"source", disk}})["reason"], cloud::kDenied);
}

TEST_F(GoogleDisks, lists_come_in_pages_and_filtered) {
  for (const char* name : {"c", "a", "b"}) insert(name, {{"labels", {{"n", name}}}});
  const std::string disks = std::string(kZonePath) + "/disks";
  const json page = ask("GET", disks, json::object(), "maxResults=2");
  EXPECT_EQ(page["items"].size(), 2U);
  const std::string token = page["nextPageToken"];
  EXPECT_EQ(names(disks, "maxResults=2&pageToken=" + token), std::vector<std::string>{"c"});
  EXPECT_EQ(names(disks, "filter=labels.n%3Db"), std::vector<std::string>{"b"});
  EXPECT_EQ(ask("GET", disks, json::object(), "maxResults=501")["reason"], gce::kInvalid);
  EXPECT_EQ(ask("GET", disks, json::object(), "filter=%28")["reason"], gce::kInvalid);
  EXPECT_EQ(ask("GET", disks, json::object(), "colour=red")["reason"], gce::kInvalid);
  EXPECT_EQ(
      ask("GET", "/compute/v1/projects/p/aggregated/disks")["items"]["zones/us-central1-a"]["disks"]
          .size(),
      3U);
}

TEST(GoogleFilters, hold_for_what_they_say) {
  const json disk = {
      {"name", "data-1"}, {"sizeGb", "20"}, {"labels", {{"team", "blue"}}}, {"boot", false}};
  const auto holds = [&](std::string_view text) {
    const auto filter = GceFilter::parse(text);
    return filter.ok() ? (filter->holds(disk) ? "yes" : "no") : "bad";
  };
  for (const char* yes : {"", "name=data-1", "name = \"data-1\"", "sizeGb > 3", "sizeGb<=20",
                          "labels.team:*", "name eq data-.*", "name eq \".*\\bdata\\-1\\b.*\"",
                          "(name ne x) (sizeGb = 20)", "name=x OR sizeGb=20", "NOT name=x",
                          "name=data-1 AND (sizeGb=1 OR boot=false)", "labels.colour != red"}) {
    EXPECT_STREQ(holds(yes), "yes") << yes;
  }
  for (const char* no : {"name=data", "name eq data", "labels.colour:*", "sizeGb<3",
                         "name=data-1 AND sizeGb=3", "name ne data-1", "labels.colour=red"}) {
    EXPECT_STREQ(holds(no), "no") << no;
  }
  for (const char* bad : {"name", "=x", "(name=x", "name=x)", "name eq (", "name eq a{2000}",
                          "name=\"x", "name eq [a", "name eq \\"}) {
    EXPECT_STREQ(holds(bad), "bad") << bad;
  }
}

TEST(FilterPatterns, match_whole_texts_in_bounded_time_and_memory) {
  const auto matches = [](std::string_view pattern, std::string_view text) {
    const auto parsed = GceFilter::parse("name eq \"" + std::string(pattern) + "\"");
    EXPECT_TRUE(parsed.ok()) << pattern;
    return parsed.ok() && parsed->holds({{"name", text}});
  };
  EXPECT_TRUE(matches("a|bc", "bc"));
  EXPECT_FALSE(matches("a|bc", "abc"));
  EXPECT_TRUE(matches("(ab)*c?", "abab"));
  EXPECT_TRUE(matches("a+b", "aaab"));
  EXPECT_FALSE(matches("a+b", "b"));
  EXPECT_TRUE(matches("[a-c\\d]+[^x]", "ab3z"));
  EXPECT_FALSE(matches("[a-c]+", "abd"));
  EXPECT_TRUE(matches("^\\w+\\W\\w+$", "one two"));
  EXPECT_TRUE(matches(".*\\bus\\b.*", "http://x/us-central1"));
  EXPECT_FALSE(matches(".*\\bus\\b.*", "http://x/usual"));
  EXPECT_TRUE(matches("a{2}", "aa"));
  EXPECT_TRUE(matches(std::string(500, '.'), std::string(500, 'a')));
  EXPECT_FALSE(GceFilter::parse(R"(name eq "\pL{1000}")").ok());
  // What takes others years.
  EXPECT_FALSE(matches("(a*)*(a|a)*(a?)*b", std::string(1000, 'a')));
}

TEST(GoogleDiskTypes, have_the_rules_of_google) {
  const auto refused = [](const VolumeTypeSpec& wish) {
    const auto made = google_provision(wish);
    return made.ok() ? std::string() : std::string(made.error().reason);
  };
  EXPECT_EQ(refused({.type = "pd-ssd", .gib = 10}), "");
  EXPECT_EQ(refused({.type = "pd-ssd", .gib = 9}), gce::kInvalid);
  EXPECT_EQ(refused({.type = "pd-ssd", .gib = 10, .iops = 5000}), gce::kInvalid);
  EXPECT_EQ(refused({.type = "pd-nothing", .gib = 10}), gce::kInvalid);
  EXPECT_EQ(refused({.type = "hyperdisk-balanced", .gib = 4, .iops = 2000}), "");
  EXPECT_EQ(refused({.type = "hyperdisk-balanced", .gib = 4, .iops = 3000}), gce::kInvalid);
  EXPECT_EQ(refused({.type = "hyperdisk-balanced", .gib = 100, .iops = 2999}), gce::kInvalid);
  EXPECT_EQ(refused({.type = "hyperdisk-balanced", .gib = 100, .throughput = 901}), gce::kInvalid);
  EXPECT_EQ(refused({.type = "local", .gib = 1}), "");
  const auto usual = google_provision({.type = "hyperdisk-balanced", .gib = 100});
  EXPECT_EQ(usual->iops, 3600U);
  EXPECT_EQ(usual->bytes_per_second, 290 * kMiB);
}

TEST(GoogleNames, are_read_in_every_form) {
  for (const char* text : {"https://www.googleapis.com/compute/v1/projects/p/zones/z/disks/d",
                           "projects/p/zones/z/disks/d"}) {
    const auto read = parse_reference("f", text);
    ASSERT_TRUE(read.ok()) << text;
    EXPECT_EQ(read->project + read->zone + read->kind + read->name, "pzdisksd");
  }
  EXPECT_EQ(parse_reference("f", "zones/z/disks/d")->zone, "z");
  EXPECT_EQ(parse_reference("f", "global/snapshots/s")->name, "s");
  EXPECT_EQ(parse_reference("f", "pd-ssd")->name, "pd-ssd");
  for (const char* bad : {"", "///", "projects/p", "projects/p/disks", "a/b/c/d"}) {
    EXPECT_FALSE(parse_reference("f", bad).ok()) << bad;
  }
  EXPECT_EQ(google_region("us-east-1"), "us-east1");
  EXPECT_EQ(google_region("europe-west4"), "europe-west4");
  EXPECT_EQ(google_region("here"), "us-central1");
  EXPECT_TRUE(is_google_zone("us-central1-a"));
  EXPECT_FALSE(is_google_zone("us-central1"));
}

}  // namespace
}  // namespace strata::cloud
