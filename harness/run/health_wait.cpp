#include "harness/run/health_wait.hpp"

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "harness/core/disk_power.hpp"

namespace faultline {
namespace {

constexpr Duration kUsualTimeout = 60 * kSecond;  // for a start, as a target folder has it

class HealthWaiter {
 public:
  explicit HealthWaiter(HealthWait wait)
      : wait_(std::move(wait)),
        clock_(wait_.environment.clock()),
        readiness_(wait_.target.readiness(wait_.environment)),
        begin_(clock_.now()),
        timeout_(std::max(wait_.recovery_bound,
                          readiness_ ? readiness_->start_timeout() : kUsualTimeout)),
        nodes_(static_cast<std::size_t>(wait_.environment.size())) {}

  Task<std::vector<DownMark>> run() {
    constexpr Duration kInterval = 250 * kMillisecond;
    std::vector<DownMark> marks;
    while (!wait_.should_stop()) {
      wait_.watch.look_for_deaths();
      for (NodeId node = 0; node < std::ssize(nodes_); ++node) co_await ask(node);
      wait_.watch.look_for_deaths();
      bool is_decided = true;
      for (NodeId node = 0; node < std::ssize(nodes_); ++node) {
        if (!at(node).down && !is_back(node)) at(node).down = give_up(node);
        is_decided = is_decided && (at(node).down || is_back(node));
      }
      if (is_decided && clock_.now() >= wait_.not_before) {
        for (Node& node : nodes_) {
          if (node.down) marks.push_back(std::move(*node.down));
        }
        break;
      }
      const Time next = clock_.now() + kInterval;
      const Time until = is_decided ? std::min(next, wait_.not_before) : next;
      co_await sleep_until(clock_, until);
    }
    co_return marks;
  }

 private:
  struct Node {
    std::optional<Time> ready_life;  // the start of the life in which it was ready
    std::string why;                 // it was not ready when it was last asked
    std::optional<DownMark> down;
  };

  Node& at(NodeId node) { return nodes_[static_cast<std::size_t>(node)]; }

  Task<> ask(NodeId node) {
    const ClusterWatch::Life life = wait_.watch.life(node);
    if (at(node).down || life.is_dead || at(node).ready_life == life.started) co_return;
    std::string why;
    if (readiness_) why = co_await readiness_->why_not_ready(node);
    if (why.empty()) at(node).ready_life = life.started;
    at(node).why = std::move(why);
  }

  bool is_back(NodeId node) {
    constexpr Duration kTrial = 2 * kSecond;
    const ClusterWatch::Life life = wait_.watch.life(node);
    if (life.is_dead || at(node).ready_life != life.started) return false;
    if (life.started == ClusterWatch::kFirstLife) return true;
    const bool is_watched_long =
        (life.has_died || wait_.watches_long) && !wait_.watch.restarts(node);
    return clock_.now() - life.started >= (is_watched_long ? wait_.recovery_bound : kTrial);
  }

  // Returns the mark of a node that is not back, if it has had its time.
  std::optional<DownMark> give_up(NodeId node) {
    constexpr int kMinTries = 3;
    constexpr int kManyTries = 10;
    const ClusterWatch::Life life = wait_.watch.life(node);
    const Time now = clock_.now();
    const Duration patience = wait_.watch.restarts(node) ? timeout_ : wait_.recovery_bound;
    // While other nodes are slow to answer, one that keeps ending may never be seen dead here.
    const bool keeps_ending = life.is_dead
                                  ? life.late_starts >= kMinTries && now >= begin_ + patience
                                  : life.late_starts >= kManyTries && now >= begin_ + 3 * timeout_;
    const bool is_ready = !life.is_dead && at(node).ready_life == life.started;
    const bool is_late = !is_ready && now >= std::max(begin_, life.changed) + timeout_;
    if (!keeps_ending && !is_late) return std::nullopt;
    wait_.watch.give_up(node);
    DownMark mark{node_name(node), life.is_dead || keeps_ending ? "" : at(node).why, begin_, {}};
    if (const auto* disks = dynamic_cast<DiskPower*>(wait_.environment.powers().processes)) {
      mark.lost_files = disks->files_with_lost_writes(node);
    }
    return mark;
  }

  const HealthWait wait_;
  Clock& clock_;
  const std::unique_ptr<ReadinessPower> readiness_;
  const Time begin_;
  const Duration timeout_;
  std::vector<Node> nodes_;
};

}  // namespace

Task<std::vector<DownMark>> await_health(HealthWait wait) {
  HealthWaiter waiter(std::move(wait));
  std::vector<DownMark> marks = co_await waiter.run();
  co_return marks;
}

}  // namespace faultline
