// ARN parsing, UUIDs and common errors for SQS and SNS.
#include "objstore/api/sqs_sns/deps.h"

#include <fmt/format.h>

#include "common/base/codec/text.h"
#include "common/base/moto_mode.h"
#include "common/base/parse.h"
#include "common/base/strings.h"

namespace strata::queues {

std::string Deps::new_uuid() const {
  return codec::make_uuid(random);
}

std::string Deps::now_seconds() const {
  return std::to_string(clock.wall_now().time_since_epoch().count() / 1000);
}

bool is_plain_name(std::string_view name, size_t length_max) {
  return !name.empty() && name.size() <= length_max && is_alphanumeric_or(name, "-_");
}

std::string_view partition_of(std::string_view region) {
  constexpr std::pair<std::string_view, std::string_view> kByPrefix[] = {{"cn-", "aws-cn"},
                                                                         {"us-gov-", "aws-us-gov"},
                                                                         {"us-iso-", "aws-iso"},
                                                                         {"us-isob-", "aws-iso-b"},
                                                                         {"eusc-", "aws-eusc"}};
  if (!moto_mode::is_on()) return "aws";
  for (const auto& [prefix, partition] : kByPrefix) {
    if (region.starts_with(prefix)) return partition;
  }
  return "aws";
}

std::string_view service_in_arn(std::string_view text) {
  if (take_until(text, ':') != "arn" || take_until(text, ':').empty()) return {};
  return take_until(text, ':');
}

std::optional<Arn> Arn::parse(std::string_view text, std::string_view service) {
  if (text.ends_with(':') || take_until(text, ':') != "arn") return std::nullopt;
  const std::string_view partition = take_until(text, ':');
  if (take_until(text, ':') != service) return std::nullopt;
  Arn arn{.service = std::string(service)};
  for (std::string* const part : {&arn.region, &arn.account, &arn.name, &arn.subscription}) {
    *part = take_until(text, ':');
  }
  if (partition != "aws" && partition != partition_of(arn.region)) return std::nullopt;
  const bool of_topic = service == "sns";
  const bool good = text.empty() && is_plain_name(arn.region, 64) && arn.account.size() == 12 &&
                    parse_u64(arn.account) && is_plain_name(arn.name, of_topic ? 256 : 80) &&
                    (arn.subscription.empty() || (of_topic && is_plain_name(arn.subscription, 36)));
  return good ? std::optional(std::move(arn)) : std::nullopt;
}

std::string Arn::text() const {
  return fmt::format("arn:{}:{}:{}:{}:{}", partition_of(region), service, region, account, name);
}

Error refusal(std::string_view code, std::string message) {
  return {Code::kInvalidArgument, code, std::move(message)};
}

Error bad_parameter(std::string message) {
  return refusal(kBadParameter, std::move(message));
}

Error resource_not_found(std::string_view arn) {
  if (service_in_arn(arn) == "sns") return {Code::kNotFound, "NotFound", "Topic does not exist"};
  return {Code::kNotFound, "QueueDoesNotExist", "The specified queue does not exist."};
}

std::string clipped(std::string_view text) {
  return std::string(text.substr(0, 128));
}

}  // namespace strata::queues
