// EC2, EBS and Compute Engine in the pipeline, with a signature that the test decides on.
#include <nlohmann/json.hpp>

#include "blockdev/api/ebs/ebs_protocol.h"
#include "blockdev/api/ec2/ec2_protocol.h"
#include "blockdev/api/gce/gce_protocol.h"
#include "common/base/codec/text.h"
#include "common/gateway/pipeline.h"
#include "common/runtime/async/loop_threads.h"
#include "tests/unit/disks/cloud_fixture.h"

namespace strata::cloud {
namespace {

class NoBuckets final : public BucketFiles {
 public:
  [[nodiscard]] Status check(const access::Caller&, const access::RequestInfo&, std::string_view,
                             const BucketFile&) const override {
    return none_;
  }
  Result<std::unique_ptr<image::ImageFile>> open(const BucketFile&) const override { return none_; }
  Status write(const std::string&, const BucketFile&, image::ImageWriter&, const std::atomic<bool>&,
               std::atomic<uint64_t>&) const override {
    return none_;
  }

 private:
  const Error none_{Code::kNotFound, "there are no buckets"};
};

class CloudDialects : public CloudDisks {
 protected:
  using Headers = std::vector<std::pair<std::string, std::string>>;

  gateway::Response ask(gateway::Protocol& dialect, const char* method, const std::string& target,
                        const std::string& body = "", const Headers& headers = {}) {
    http::RequestHead head;
    head.method = method;
    head.set_target(target);
    for (const auto& [name, value] : headers) head.headers.add(name, value);
    async::MemorySource source(as_bytes(body));
    const gateway::Pipeline pipeline(dialect);
    summary_ = {};
    const gateway::Request outer{pipeline, head, source, id_, summary_};
    return loops_->run(pipeline.handle_nested(outer, head, source, summary_));
  }

  const std::string id_ = "0123456789ABCDEF";
  http::Summary summary_;
  Result<gateway::Sender> sender_ = gateway::Sender{access::Caller::root(kOwner), "us-east-1"};
  std::unique_ptr<async::LoopThreads> loops_ = async::LoopThreads::start(1).value();
  async::BlockingPool pool_{"test", 1};
  const ApiDeps wiring_{[this](const http::RequestHead&, std::string_view) { return sender_; },
                        pool_, clock_};
  CloudImages images_{snapshots_.deps(), snapshots_};
  NoBuckets buckets_;
  std::unique_ptr<ImageTasks> tasks_ = ImageTasks::open(snapshots_, buckets_).value();
  Ec2Protocol ec2_{volumes_, snapshots_, images_, *tasks_, wiring_};
  EbsProtocol ebs_{snapshots_, wiring_};
  GceProtocol gce_{volumes_, snapshots_, images_, "us-east-1", wiring_};
};

TEST_F(CloudDialects, nothing_is_said_of_a_call_before_its_signature_holds) {
  const gateway::Response unknown = ask(ec2_, "POST", "/", "Action=Nothing");
  EXPECT_EQ(summary_.error, "InvalidAction");
  EXPECT_EQ(summary_.operation, "EC2");
  EXPECT_EQ(unknown.head.headers.get("x-amzn-requestid"), id_);
  EXPECT_EQ(unknown.head.headers.get("x-amz-request-id"), id_);
  EXPECT_EQ(ask(ebs_, "GET", "/nothing").head.status, 404);
  EXPECT_EQ(summary_.operation, "EBS");
  sender_ = Error(Code::kUnauthenticated, "InvalidAccessKeyId", "");
  EXPECT_EQ(ask(ec2_, "POST", "/", "Action=Nothing").head.status, 401);
  EXPECT_EQ(summary_.operation, "ServiceCall");
  EXPECT_EQ(ask(ebs_, "GET", "/nothing").head.headers.get("x-amzn-errortype"),
            "UnrecognizedClientException");
}

TEST_F(CloudDialects, a_condition_is_not_dropped) {
  const std::string remove = "Action=DeleteVolume&VolumeId=" + create("").value().id;
  EXPECT_EQ(ask(ec2_, "POST", "/?DryRun=true", remove).head.status, 412);
  EXPECT_EQ(ask(ec2_, "POST", "/?DryRun=true", remove + "&DryRun=false").head.status, 400);
  EXPECT_EQ(ask(ec2_, "POST", "/", remove, {{"if-match", "\"1\""}}).head.status, 400);
  EXPECT_EQ(catalog().keys().size(), 1U);
  EXPECT_EQ(ask(ec2_, "POST", "/?Action=DeleteVolume", remove).head.status, 200);
  EXPECT_EQ(summary_.operation, "DeleteVolume");
  EXPECT_TRUE(catalog().keys().empty());
}

TEST_F(CloudDialects, a_block_comes_back_in_one_piece) {
  using nlohmann::json;
  const std::string id =
      json::parse(ask(ebs_, "POST", "/snapshots", R"({"VolumeSize":1})").body).at("SnapshotId");
  const std::string blocks = "/snapshots/" + id + "/blocks";
  const std::string block(repository::kChunkBytes, 'x');
  const repository::ChunkId chunk = repository::chunk_id(as_bytes(block));
  const Headers told = {{"x-amz-data-length", std::to_string(block.size())},
                        {"x-amz-checksum", codec::to_base64(as_text(chunk.hash))},
                        {"x-amz-checksum-algorithm", "SHA256"}};
  ASSERT_EQ(ask(ebs_, "PUT", blocks + "/3", block, told).head.status, 201);
  ASSERT_EQ(
      ask(ebs_, "POST", "/snapshots/completion/" + id, "", {{"x-amz-changedblockscount", "1"}})
          .head.status,
      202);
  const std::string token =
      json::parse(ask(ebs_, "GET", blocks).body).at("Blocks").at(0).at("BlockToken");
  const gateway::Response got =
      ask(ebs_, "GET", blocks + "/3?blockToken=" + codec::uri_encode(token, true));
  ASSERT_TRUE(got.stream) << got.body;
  EXPECT_EQ(got.length, block.size());
  EXPECT_TRUE(as_text(loops_->run(got.stream->next()).value()) == block);
  EXPECT_TRUE(got.stream->ended());
}

TEST_F(CloudDialects, each_call_of_a_batch_needs_a_caller_and_is_recorded) {
  const std::string body =
      "--b\r\nContent-Type: application/http\r\nContent-ID: <1>\r\n\r\n"
      "GET /compute/v1/projects/p/zones/us-central1-a/disks HTTP/1.1\r\n\r\n\r\n--b--\r\n";
  const Headers type = {{"content-type", "multipart/mixed; boundary=b"}};
  EXPECT_NE(ask(gce_, "POST", "/batch/compute/v1", body, type).body.find("<response-1>"),
            std::string::npos);
  EXPECT_EQ(summary_.operation, "batch");
  ASSERT_EQ(summary_.parts.size(), 1U);
  EXPECT_EQ(summary_.parts[0].summary.operation, "disks.list");
  EXPECT_EQ(summary_.parts[0].status, 200);
  sender_ = gateway::Sender{access::Caller::anonymous()};
  EXPECT_EQ(ask(gce_, "POST", "/batch/compute/v1", body, type).head.status, 200);
  EXPECT_EQ(summary_.parts.at(0).status, 401);
}

}  // namespace
}  // namespace strata::cloud
