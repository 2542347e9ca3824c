#include "harness/scenario/player/stage.hpp"

#include <algorithm>

#include "harness/core/tools/all_of.hpp"

namespace faultline::scenario {
namespace {

struct Stateful final : Generator {
  std::function<Next(const Context&)> ask;
  std::function<void(const Context&, const Op&)> see;

  Next next(const Gen& self, const Context& context) const override {
    Next upcoming = ask(context);
    if (upcoming.kind != Next::Kind::done) upcoming.rest = self;
    return upcoming;
  }
  Gen update(const Gen& self, const Context& context, const Op& event) const override {
    if (see) see(context, event);
    return self;
  }
};

}  // namespace

Gen stateful(std::function<Next(const Context&)> next,
             std::function<void(const Context&, const Op&)> update) {
  auto generator = std::make_shared<Stateful>();
  generator->ask = std::move(next);
  generator->see = std::move(update);
  return generator;
}

void Stage::start(Task<> task) {
  is_busy_ = true;
  detail::start(setup_.executor, run(std::move(task)));
}

Task<> Stage::run(Task<> task) {
  try {
    co_await sleep(0);
    co_await std::move(task);
  } catch (...) {
    failure_ = std::current_exception();
  }
  is_busy_ = false;
}

Next Stage::next(const Context& context) {
  const auto is_due = [&context](const Waiter& waiter) {
    return waiter.deadline <= context.time || (waiter.condition && waiter.condition());
  };
  is_asked_ = true;
  for (auto due = waiters_.end();
       (due = std::ranges::find_if(waiters_, is_due)) != waiters_.end();) {
    const std::function<void()> resume = std::move(due->resume);
    waiters_.erase(due);
    resume();
  }
  is_asked_ = false;
  if (failure_) std::rethrow_exception(failure_);
  if (!is_busy_) return Next::finished();
  Time wake = context.time + 60 * kSecond;  // The interpreter must never wait for nothing.
  for (Request& request : requests_) {
    if (request.invocation) continue;
    request.invocation = request.make(context);
    if (!request.invocation) continue;
    request.invocation->time = context.time;
    return Next::emit(*request.invocation, nullptr);
  }
  for (const Waiter& waiter : waiters_) wake = std::min(wake, waiter.deadline);
  return Next::wait(nullptr, wake);
}

void Stage::see(const Op& op) {
  if (op.type == OpType::invoke) return;
  for (Request& request : requests_) {
    if (request.invocation && request.invocation->process == op.process && !request.completion)
      request.completion = op;
  }
}

Task<> Stage::wait(std::function<bool()> condition, Time deadline) {
  const auto enlist = [&](std::function<void()> resume) {
    waiters_.push_back({std::move(condition), deadline, std::move(resume)});
    if (!is_asked_) setup_.wake();
  };
  co_await suspend<>(enlist);
}

Task<> Stage::sleep(Duration duration) {
  return wait(nullptr, now() + duration);
}

Task<bool> Stage::until(std::function<bool()> condition, Duration patience) {
  co_await wait(condition, now() + patience);
  const bool holds = condition();
  co_await sleep(kMoment);
  co_return holds;
}

Task<std::optional<Stage::Performed>> Stage::perform(Maker make, Time deadline) {
  const auto request = requests_.insert(requests_.end(), {std::move(make)});
  const std::function<bool()> is_done = [request] { return request->completion.has_value(); };
  co_await wait(is_done, deadline);
  std::optional<Performed> performed;
  if (request->invocation) {
    co_await wait(is_done, kNever);
    performed = {*request->invocation, *request->completion};
  }
  requests_.erase(request);
  co_return performed;
}

Task<> Stage::await_nemesis() {
  return wait([this] { return injections_ == 0; }, kNever);
}

Task<Op> Stage::inject(Op op) {
  op.process = kNemesis;
  const Maker make = [op](const Context& context) {
    return context.is_free(kNemesis) ? std::optional(op) : std::nullopt;
  };
  ++injections_;
  const std::optional<Performed> performed = co_await perform(make, kNever);
  --injections_;
  co_await wait(nullptr, 0);  // Others that wait for the nemesis get their turn first.
  co_return performed->completion;
}

Task<bool> Stage::send(Maker make) {
  const auto request = requests_.insert(requests_.end(), {std::move(make)});
  co_await sleep(kMoment);
  const bool has_begun = request->invocation.has_value();
  requests_.erase(request);
  co_return has_begun;
}

Task<std::optional<Stage::Performed>> Stage::call(Maker make, Duration patience) {
  co_await sleep(kMoment);
  std::optional<Performed> performed = co_await perform(std::move(make), now() + patience);
  co_await sleep(kMoment);
  co_return performed;
}

}  // namespace faultline::scenario
