// Records a request in its trial, and gives it the trial's fault if it is the chosen one.
#include "common/gateway/fault_test/trial_plan.h"

#include <fmt/format.h>

#include "common/gateway/fault_test/buffered_body.h"
#include "common/gateway/fault_test/key_shape.h"
#include "common/gateway/fault_test/request_names.h"
#include "common/gateway/faults/fault_plan.h"
#include "common/gateway/faults/shaped_body.h"
#include "common/gateway/protocol.h"
#include "common/net/http/on_socket.h"

namespace strata::fault_test {
namespace {

using gateway::Response;
using Turn = Trial::Turn;

constexpr std::chrono::milliseconds kHoldStep{1};
constexpr std::chrono::milliseconds kSilenceStep{50};
// In case the runner has gone.
constexpr std::chrono::hours kHoldMax{1};
// What the journal shows in place of a rule's id.
constexpr std::string_view kJournalRule = "fault-test";

class TrialPlan final : public gateway::FaultPlan {
 public:
  TrialPlan(std::shared_ptr<Trial> trial, faults::Emulator& emulator, http::Exchange& exchange,
            async::ByteSource& body, bool within)
      : trial_(std::move(trial)),
        fault_(trial_->spec().fault),
        emulator_(emulator),
        exchange_(exchange),
        within_(within),
        usual_(emulator.plan_for(exchange, body, within)),
        rules_(usual_.get()),
        body_(usual_ ? &usual_->body() : &body) {
    if (fault_ && lands_late(*fault_)) body_ = &buffered_.emplace(*body_);
  }
  ~TrialPlan() override {
    leave();
    trial_->activity().end(activity_key_);
  }
  TrialPlan(const TrialPlan&) = delete;
  TrialPlan& operator=(const TrialPlan&) = delete;

  [[nodiscard]] async::ByteSource& body() noexcept override { return *body_; }

  [[nodiscard]] async::Task<std::optional<Response>> before(
      gateway::Request& request, const gateway::Handler& handler) override {
    if (!request.summary.api->for_operators && trial_->is_subject_at(descriptor())) {
      const bool goes_on = co_await arrive(request);
      if (!goes_on) {
        exchange_.reset();
        co_return Response();
      }
    }
    if (rules_ == nullptr) co_return std::nullopt;
    std::optional<Response> instead = co_await rules_->before(request, handler);
    co_return std::move(instead);
  }

  [[nodiscard]] async::Task<void> after(Response& response) override {
    if (rules_ != nullptr) co_await rules_->after(response);
    if (line_.number == 0) co_return;
    const bool kills_now = chosen_ && fault_ == FaultKind::kKillAfter;
    if (kills_now) exchange_.reset();  // the client learns of it only when the handler ends
    if (chosen_ && fault_ == FaultKind::kStallInBody) chosen_ = stall_in_body(response);
    complete_line(response);
    if (kills_now) (void)co_await hold();
    leave();
  }

  [[nodiscard]] std::optional<gateway::ApiError> error_of_key(std::string_view key) override {
    trial_->note_change(line_, fmt::format("{}/{}", line_.resource, key), true);
    return rules_ != nullptr ? rules_->error_of_key(key) : std::nullopt;
  }
  [[nodiscard]] std::optional<size_t> entries_of_page(bool may_be_empty) override {
    return rules_ != nullptr ? rules_->entries_of_page(may_be_empty) : std::nullopt;
  }
  void page_listed(size_t entries) override { page_entries_ = entries; }

 private:
  [[nodiscard]] int descriptor() const {
    const auto* const socket = dynamic_cast<const http::OnSocket*>(&exchange_);
    return socket != nullptr ? socket->descriptor() : -1;
  }

  // False if the request is dropped.
  [[nodiscard]] async::Task<bool> arrive(gateway::Request& request) {
    request_ = &request;
    traits_ = gateway::traits_of(request.summary, request.head.method);
    line_ = {.api = std::string(request.summary.api->name),
             .operation = std::string(request.summary.operation),
             .resource = resource_of(request, traits_.kind),
             .condition = std::string(condition_of(request.head)),
             .writes = !traits_.is_read_only()};
    line_.shape = key_shape(line_.resource);
    line_.copy = trial_->sender_at(descriptor());
    if (!within_) {
      const bool admitted = co_await wait_for_turn(false);
      if (!admitted) co_return false;
    }
    if (is_poll(line_)) trial_->before_poll(line_, attempt_of(request.head));
    const Trial::Choice choice =
        trial_->choose(line_, identity_of(request), attempt_of(request.head));
    line_.retry = choice == Trial::Choice::kRetry;
    line_.second = choice == Trial::Choice::kSecondFault;
    if (line_.second) fault_ = trial_->spec().then->kind;
    chosen_ = line_.second || choice == Trial::Choice::kFault;
    activity_key_ = &request.summary;
    trial_->activity().begin(activity_key_, line_, chosen_ ? fault_ : std::nullopt);
    if (choice == Trial::Choice::kIgnore) co_return true;
    // Not for every write: SQS's ReceiveMessage may wait for 20 s.
    if (chosen_ || (line_.writes && request.summary.api->has_buckets)) {
      entered_ = true;
      trial_->enter();
    }
    bool goes_on = true;
    if (chosen_ && fault_) goes_on = co_await begin_fault(*fault_);
    if (line_.number == 0) line_.number = trial_->add(line_);
    co_return goes_on;
  }

  // False if the request is dropped.
  [[nodiscard]] async::Task<bool> begin_fault(FaultKind kind) {
    line_.note = codec::json_name(kind);
    if (kind == FaultKind::kBurstAfterBody || kind == FaultKind::kStall) co_await discard_body();
    if (kind == FaultKind::kStall) {
      line_.number = trial_->add(line_);
      (void)co_await stay_silent();
      co_return false;
    }
    if (const FaultTraits& traits = traits_of(kind); traits.effect) {
      use_rule(*traits.effect, traits.error);
      co_return true;
    }
    if (kind == FaultKind::kKillAfter || kind == FaultKind::kStallInBody) co_return true;
    if (buffered_) {
      chosen_ = co_await buffered_->receive(kLateBodyBytesMax);
      if (!chosen_) co_return true;
      line_.note = fmt::format("request {} is done now", trial_->add(line_));
    }
    const bool goes_on = co_await hold();
    co_return goes_on;
  }

  [[nodiscard]] async::Task<void> discard_body() {
    async::ByteSource& source = *body_;
    while (true) {
      const Result<Bytes> piece = co_await source.next();
      if (!piece.ok() || piece->empty()) co_return;
    }
  }

  // Waits until the client hangs up or the workload ends, and then fails.
  [[nodiscard]] async::Task<Status> stay_silent() {
    trial_->begin_stall();
    bool client_waits = true;
    while (client_waits && !trial_->is_paused()) {
      client_waits = co_await faults::hold(exchange_, kSilenceStep, true);
    }
    trial_->end_stall();
    co_return Error(Code::kClosed, "a fault test stalled the request until it was given up");
  }

  // False if the response has no body to stall in.
  [[nodiscard]] bool stall_in_body(Response& response) {
    const uint64_t length = response.stream ? response.length.value_or(2) : response.body.size();
    if (exchange_.responded() || response.head.status >= 300 || length < 2) return false;
    faults::shape_response(response, exchange_).interrupt_at(length / 2, [this] {
      return stay_silent();
    });
    return true;
  }

  void use_rule(faults::Effect effect, const faults::NamedError& error) {
    faults::FaultRule rule{{}, effect};
    if (!error.code.empty()) rule.error = error;
    rule.odds.times = 1;
    faults::Faults& list = own_rule_.emplace(gateway::OperationList());
    CHECK(list.add({{std::move(rule), faults::Origin()}}).ok(), "an empty list takes a rule");
    own_plan_ = faults::make_fault_plan({list, emulator_.profiles, exchange_, *body_, within_});
    rules_ = own_plan_.get();
  }

  // False if the request is dropped.
  [[nodiscard]] async::Task<bool> hold() {
    held_ = true;
    trial_->hold();
    if (buffered_) exchange_.disconnect();  // only now: the retry must find the hold
    const bool goes_on = co_await wait_for_turn(true);
    co_return goes_on;
  }

  [[nodiscard]] async::Task<bool> wait_for_turn(bool is_held) {
    const Deadline end = Deadline::after(kHoldMax);
    while (!end.passed(std::chrono::steady_clock::now())) {
      const Turn turn = is_held ? trial_->held_turn() : trial_->admit(line_.writes);
      if (turn != Turn::kWait) co_return turn == Turn::kGo;
      const bool waited = co_await faults::hold(exchange_, kHoldStep);
      if (!waited) break;
    }
    co_return false;
  }

  [[nodiscard]] bool has_fired() const {
    if (!chosen_ || !own_rule_) return chosen_;
    // Between some names, no marker fits.
    if (fault_ == FaultKind::kEmptyPage && page_entries_ > 0) return false;
    return own_rule_->list()->front()->trigger.hits() > 0;
  }

  void complete_line(const Response& response) {
    http::Summary& summary = request_->summary;
    if (has_fired()) {
      summary.rule = kJournalRule;
    } else {
      line_.note.clear();
    }
    // Google's uploads may name their key only in the body.
    line_.resource = resource_of(*request_, traits_.kind);
    const bool landed = buffered_ && held_ && trial_->held_turn() == Turn::kGo;
    line_.status = exchange_.responded() && !landed && !within_ ? 0 : response.head.status;
    line_.error = summary.error;
    const bool succeeded = line_.status != 0 && line_.status < 400;
    if (succeeded && line_.writes && summary.api->has_buckets) {
      trial_->note_change(line_, line_.resource, traits_.kind == gateway::OperationKind::kDelete);
    }
    if (!chosen_) {
      const http::RequestHead& head = request_->head;
      line_.fits =
          fitting_faults({.api = *summary.api,
                          .operation = traits_,
                          .conditional = !line_.condition.empty(),
                          .in_batch = within_,
                          .request_bytes = head.content_length.value_or(head.chunked ? 1 : 0),
                          .succeeded = succeeded,
                          .response_bytes = response.stream ? response.length.value_or(UINT64_MAX)
                                                            : response.body.size(),
                          .page_entries = page_entries_});
    }
    if (trial_->spec().of_service && is_poll(line_)) keep_faults_of_poll();
    trial_->complete(line_);
  }

  // A service's last long poll ends only with the run, and a poll that lands late does nothing.
  void keep_faults_of_poll() {
    if (trial_->activity().find(activity_key_)->waits_idly) line_.fits.clear();
    std::erase_if(line_.fits, lands_late);
  }

  void leave() {
    if (std::exchange(entered_, false)) trial_->leave(held_);
  }

  const std::shared_ptr<Trial> trial_;
  std::optional<FaultKind> fault_;  // the trial's first, unless this request gets its second
  faults::Emulator& emulator_;
  http::Exchange& exchange_;
  const bool within_;
  const std::unique_ptr<gateway::FaultPlan> usual_;  // of the user's rules; may be null
  gateway::FaultPlan* rules_;                        // usual_, or own_plan_
  async::ByteSource* body_;
  std::optional<BufferedBody> buffered_;  // in the trial of a late write
  std::optional<faults::Faults> own_rule_;
  std::unique_ptr<gateway::FaultPlan> own_plan_;
  gateway::Request* request_ = nullptr;
  Activity::Key activity_key_ = nullptr;
  gateway::OperationTraits traits_;
  TraceLine line_;  // its number is 0 unless it is in the trace
  size_t page_entries_ = 0;
  bool chosen_ = false;
  bool entered_ = false;
  bool held_ = false;
};

}  // namespace

std::unique_ptr<gateway::FaultPlan> make_trial_plan(std::shared_ptr<Trial> trial,
                                                    faults::Emulator& emulator,
                                                    http::Exchange& exchange,
                                                    async::ByteSource& body, bool within) {
  return std::make_unique<TrialPlan>(std::move(trial), emulator, exchange, body, within);
}

}  // namespace strata::fault_test
