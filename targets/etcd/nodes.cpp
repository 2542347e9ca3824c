#include "targets/etcd/nodes.hpp"

#include <algorithm>
#include <cassert>

namespace faultline::etcd {

Nodes::Nodes(Environment& environment, NodeId home, const ClientOptions& options)
    : environment_(environment),
      home_(home),
      options_(options),
      next_(static_cast<std::size_t>(home)) {
  LaunchingPower* launching = environment.powers().launching;
  assert(launching != nullptr);
  for (NodeId node = 0; node < environment.size(); ++node) {
    connections_.push_back(std::make_unique<HttpConnection>(*launching, node, options.port));
  }
}

Task<Op> Nodes::carry_out(Op op, HttpRequest request) {
  static const Judge kJudge = etcd::judge;
  go_home();
  const bool is_read = op.f == f::kRead;
  if (options_.serializable && is_read && !options_.stays) {
    const auto turn = static_cast<std::size_t>(environment_.clock().now() / kMillisecond);
    next_ = (next_ + turn) % connections_.size();
  }
  Op done = co_await carry_out(std::move(op), std::move(request), is_read, kJudge);
  co_return done;
}

Task<Op> Nodes::carry_out(Op op, HttpRequest request, bool is_read, const Judge& judge) {
  Clock& clock = environment_.clock();
  const Time deadline = clock.now() + options_.op_timeout;
  Op done = completion(op, OpType::fail, kTimeout);
  for (std::size_t asked = 1; clock.now() < deadline; ++asked) {
    HttpTimeouts timeouts{options_.connect_timeout, deadline - clock.now()};
    if (is_read) timeouts.answer = std::min(timeouts.answer, options_.read_timeout);
    const HttpAnswer answer = co_await connections_[next_]->ask(request, timeouts);
    const Judgement judgement = judge(op, answer);
    done = judgement.completion;
    if (!judgement.ask_again) break;
    co_await go_on(asked, deadline);
  }
  co_return done;
}

Task<HttpAnswer> Nodes::ask_one(HttpRequest request, Time deadline) {
  Clock& clock = environment_.clock();
  HttpAnswer answer;
  answer.kind = HttpAnswer::Kind::refused;
  for (std::size_t asked = 1; clock.now() < deadline; ++asked) {
    const HttpTimeouts timeouts{options_.connect_timeout, deadline - clock.now()};
    answer = co_await connections_[next_]->ask(request, timeouts);
    if (answer.kind == HttpAnswer::Kind::answered) break;
    // One that keeps silent is not asked first again.
    const bool was_sent = answer.kind != HttpAnswer::Kind::refused;
    co_await go_on(was_sent ? 1 : asked, deadline);
    if (was_sent) break;
  }
  co_return answer;
}

Task<HttpAnswer> Nodes::ask_all(HttpRequest request, Time deadline) {
  Clock& clock = environment_.clock();
  HttpAnswer answer;
  for (std::size_t asked = 1; clock.now() < deadline; ++asked) {
    const HttpTimeouts timeouts{options_.connect_timeout,
                                std::min(options_.read_timeout, deadline - clock.now())};
    answer = co_await connections_[next_]->ask(request, timeouts);
    const bool settled =
        answer.kind == HttpAnswer::Kind::answered && (answer.status == 200 || answer.status == 404);
    if (settled) break;
    co_await go_on(asked, deadline);
  }
  co_return answer;
}

Task<HttpAnswer> Nodes::ask_home(HttpRequest request, Time deadline) {
  const Duration left = std::max<Duration>(1, deadline - environment_.clock().now());
  const HttpTimeouts timeouts{options_.connect_timeout, std::min(options_.read_timeout, left)};
  HttpAnswer answer =
      co_await connections_[static_cast<std::size_t>(home_)]->ask(std::move(request), timeouts);
  co_return answer;
}

Task<> Nodes::go_on(std::size_t asked, Time deadline) {
  if (!options_.stays) {
    next_ = (next_ + 1) % connections_.size();
    if (asked % connections_.size() != 0) co_return;
  }
  Clock& clock = environment_.clock();
  const Time wake = clock.now() + options_.retry_interval;
  co_await sleep_until(clock, std::min(wake, deadline));
}

}  // namespace faultline::etcd
