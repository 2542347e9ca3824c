#include "targets/maelstrom/caller.hpp"

#include <functional>
#include <utility>

namespace faultline::maelstrom {

// For the answer to the message `id`. Whoever resumes takes the function first: what goes on then
// may ask the next question at once.
struct Caller::Waiting {
  using Resume = std::function<void(std::optional<Message>)>;

  void end(std::int64_t of, std::optional<Message> answer) {
    if (of != id || !resume) return;
    const Resume go_on = std::exchange(resume, nullptr);
    go_on(std::move(answer));
  }

  // A timer for each request would wake the controller twice as often. So there is one, which is
  // set again if it rings before the present request's deadline.
  static void watch(const std::shared_ptr<Waiting>& self, Clock& clock) {
    if (self->rings <= self->deadline) return;
    self->rings = self->deadline;
    clock.call_at(self->rings, [self, &clock] {
      self->rings = kNever;
      if (!self->resume) return;
      if (clock.now() < self->deadline) return watch(self, clock);
      self->end(self->id, std::nullopt);
    });
  }

  std::int64_t id = 0;
  Time deadline = 0;
  Time rings = kNever;
  Resume resume;
};

Caller::Caller(std::shared_ptr<Network> network, Clock& clock)
    : network_(std::move(network)),
      clock_(clock),
      name_(network_->next_client()),
      waiting_(std::make_shared<Waiting>()) {
  network_->add(name_, [waiting = waiting_](const Message& message) {
    const auto id = number_in(message.body, "in_reply_to");
    if (id) waiting->end(*id, message);
  });
}

Caller::~Caller() {
  network_->remove(name_);
}

Task<std::optional<Message>> Caller::call(std::string node, Json body, Duration timeout) {
  const std::int64_t id = ++last_id_;
  body["msg_id"] = id;
  const Time deadline = clock_.now() + timeout;
  const auto waiting = waiting_;
  auto start = [this, waiting, id, deadline, &node, &body](Waiting::Resume resume) {
    waiting->id = id;
    waiting->resume = std::move(resume);
    waiting->deadline = deadline;
    Waiting::watch(waiting, clock_);
    network_->send(make_message(name_, node, std::move(body)));
  };
  std::optional<Message> answer = co_await suspend<std::optional<Message>>(start);
  co_return answer;
}

void Caller::give_up() {
  waiting_->end(waiting_->id, std::nullopt);
}

}  // namespace faultline::maelstrom
