// A topic with a subscriber whose queue is full.
#include "objstore/api/sqs_sns/fan_out.h"

#include <gtest/gtest.h>

#include "objstore/api/sqs_sns/event_targets.h"
#include "objstore/object/outbox.h"
#include "objstore/services/events/hub.h"
#include "tests/support/manual_clock.h"
#include "tests/support/memory_store.h"

namespace strata::tests {
namespace {

class FullSubscriber : public ::testing::Test {
 protected:
  void SetUp() override {
    for (const char* const name : {"full", "other", "dead"})
      put({.arn = arn_of(name), .queue_id = name});
    for (const char* const name : {"full", "other"}) {
      topic_.subscribers.push_back(
          {.arn = topic_.arn + ":" + name, .protocol = "sqs", .endpoint = arn_of(name)});
    }
    add_messages("full", 2);
  }

  template <typename T>
  T run(async::Task<T> task) {
    return async::run_until_complete(*loop_, std::move(task)).value();
  }

  static std::string arn_of(const char* queue) {
    return std::string("arn:aws:sqs:us-east-1:000000000000:") + queue;
  }

  void put(const queues::Resource& resource) {
    const auto replace = [&resource](std::optional<queues::Resource>& stored) {
      stored = resource;
      return Status();
    };
    ASSERT_TRUE(run(catalog_.update(resource.arn, replace)).ok());
  }

  void add_messages(const char* queue, size_t count) {
    const std::vector<queues::Message> some(count);
    ASSERT_TRUE(run(messages_.send(queue, some)).ok());
  }

  uint64_t messages_in(const char* queue) { return run(messages_.count(queue)).value().visible; }

  Status publish_with_dead_letters_to(const char* queue) {
    topic_.subscribers.front().attributes["RedrivePolicy"] =
        R"({"deadLetterTargetArn":")" + arn_of(queue) + R"("})";
    const std::vector<queues::Publication> one(1);
    return run(queues::fan_out(deps_, topic_, one));
  }

  io::ManualClock clock_;
  SeededRandom random_{1};
  testing::MemoryStore store_;
  queues::Catalog catalog_{store_};
  queues::MessageStore messages_{store_, clock_, {.messages = 2}};
  object::Outbox outbox_{store_, clock_};
  events::Hub hub_{outbox_};
  encryption::Vault vault_{nullptr, random_};
  async::BlockingPool pool_{"signer", 1};
  queues::MessageSigner signer_{store_, pool_};
  queues::RecentDeletions deletions_{store_, clock_};
  queues::Deps deps_{catalog_,    messages_,      hub_,   clock_, random_, "000000000000",
                     "us-east-1", store_.peers(), vault_, {},     signer_, deletions_};
  queues::Resource topic_{.arn = "arn:aws:sns:us-east-1:000000000000:topic"};
  std::unique_ptr<async::EventLoop> loop_ = async::EventLoop::create().value();
};

TEST_F(FullSubscriber, has_its_messages_sent_to_its_dead_letter_queue) {
  EXPECT_TRUE(publish_with_dead_letters_to("dead").ok());
  EXPECT_EQ(messages_in("dead"), 1U);
  EXPECT_EQ(messages_in("other"), 1U);
}

TEST_F(FullSubscriber, loses_nothing_if_that_queue_is_full_or_missing) {
  add_messages("dead", 2);
  for (const char* const queue : {"dead", "missing"}) {
    EXPECT_EQ(publish_with_dead_letters_to(queue).error().reason, queues::kQueueFull);
  }
  EXPECT_EQ(messages_in("other"), 0U);
}

TEST_F(FullSubscriber, refuses_only_the_events_that_pass_its_filter) {
  topic_.subscribers.front().attributes = {{"FilterPolicy", R"({"key":["wanted"]})"},
                                           {"FilterPolicyScope", "MessageBody"}};
  put(topic_);
  hub_.formats.add(events::PayloadFormat::kAws, [](const events::Event& event, const auto&) {
    return events::Payload{R"({"key":")" + event.object.key + R"("})"};
  });
  queues::add_event_targets(deps_);
  const auto target = hub_.targets.find("sns:" + topic_.arn).value();
  std::vector<events::Notice> notices(2);
  notices.front().event.object.key = "wanted";
  EXPECT_EQ(run(target->deliver(notices)).blame, events::Blame::kRequest);
  EXPECT_EQ(run(target->deliver(std::span(notices).last(1))).taken, 1U);
  EXPECT_EQ(messages_in("other"), 1U);
}

}  // namespace
}  // namespace strata::tests
