// AwsRules: where SQS and SNS can follow AWS although local programs rely on something else.
#pragma once

namespace strata::queues {

struct AwsRules {
  bool strict = false;                // refuses what only AWS refuses, and signs for all topics
  bool waits_after_purge = false;     // 60 s until the next purge
  bool waits_after_deletion = false;  // 60 s until a queue's name is free again
  bool omits_empty_lists = false;     // in the result of SendMessageBatch
};

}  // namespace strata::queues
