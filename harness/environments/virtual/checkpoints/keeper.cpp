#include "harness/environments/virtual/checkpoints/keeper.hpp"

#include <fmt/format.h>
#include <sys/time.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <cstdlib>
#include <optional>
#include <stdexcept>
#include <utility>

#include "harness/core/errors.hpp"
#include "harness/environments/virtual/checkpoints/checkpoint.hpp"
#include "harness/environments/virtual/checkpoints/must.hpp"
#include "harness/environments/virtual/checkpoints/process_numbers.hpp"

namespace faultline::virtual_time {
namespace {

Duration real_time() {
  return std::chrono::nanoseconds(std::chrono::steady_clock::now().time_since_epoch()).count();
}

// Holds back the watchdog's alarm, which would interrupt the copying of files.
class HeldAlarm {
 public:
  HeldAlarm() {
    sigset_t alarm;
    ::sigemptyset(&alarm);
    ::sigaddset(&alarm, SIGALRM);
    ::sigprocmask(SIG_BLOCK, &alarm, &before_);
  }
  ~HeldAlarm() { ::sigprocmask(SIG_SETMASK, &before_, nullptr); }
  HeldAlarm(const HeldAlarm&) = delete;
  HeldAlarm& operator=(const HeldAlarm&) = delete;

 private:
  sigset_t before_{};
};

// A strike names its call stack. Each run would read the symbols for that again.
void read_code_of_nodes(Supervisor& supervisor) {
  if (!supervisor.points) return;
  for (const auto& thread : supervisor.processes.threads) {
    if (!thread->ended && thread->process->host->node != kClients)
      supervisor.code.call_stack(*thread, true);
  }
}

Order order_from(const nlohmann::json& json) {
  return {json.at("directory"), json.at("given"), json.at("points"),
          json.at("saves"),     json.at("room"),  json.at("trial")};
}

}  // namespace

void to_json(nlohmann::json& json, const Order& order) {
  json = {{"directory", order.directory}, {"given", order.given}, {"points", order.has_points},
          {"saves", order.saves},         {"room", order.room},   {"trial", order.trial}};
}

CheckpointPower::Crossing Keeper::offer() {
  const bool is_wanted =
      run_.wish == Supervisor::Wish::go_on && std::ranges::count(run_.order.saves, moment_) > 0;
  const bool is_other_run = is_wanted && save();
  if (is_other_run && supervisor_.onlooker != nullptr) supervisor_.onlooker->begin_other_run();
  // A start that runs share counts its points, since any of them may need those.
  if (!run_.order.has_points) supervisor_.stop_counting_points();
  const std::vector<Time>& saves = run_.order.saves;
  const auto next = std::ranges::upper_bound(saves, std::max(moment_, supervisor_.run_time()));
  moment_ = next == saves.end() ? kNever : *next;
  return {is_other_run, moment_};
}

bool Keeper::save() {
  const HeldAlarm held;
  read_code_of_nodes(supervisor_);
  Time begin = real_time();
  std::optional<Checkpoint> checkpoint;
  std::uint64_t bytes = 0;
  try {
    bytes = checkpoint.emplace(supervisor_).bytes();
    if (bytes > run_.order.room) {
      if (moment_ != 0) return false;  // The earlier checkpoints have to do.
      throw std::runtime_error(
          fmt::format("the cluster takes {} MB, and --checkpoint-memory leaves {} MB for each job",
                      bytes >> 20, run_.order.room >> 20));
    }
  } catch (const std::exception& e) {
    (void)run_.channel.send({{"is", "refused"}, {"why", e.what()}});
    return false;
  }
  try {
    const Duration cpu = supervisor_.cpu_time();
    checkpoint->freeze(run_.order.given);
    run_.order.room -= bytes;
    auto [ours, theirs] = require(local::Channel::make_pair());
    require(run_.channel.send(
        {{"is", "saved"}, {"moment", moment_}, {"bytes", bytes}, {"took", real_time() - begin}},
        {theirs.fd()}));
    theirs.release();
    const bool is_other_run = keep(*checkpoint, std::move(ours));
    supervisor_.tally.cpu = is_other_run ? 0 : cpu;  // All processes are new from here on.
    begin = real_time();
    checkpoint->restore(run_.order.directory);
    require(run_.channel.send({{"is", "restored"}, {"took", real_time() - begin}}));
    return is_other_run;
  } catch (const std::exception& e) {
    give_up(e.what());
  }
}

bool Keeper::keep(const Checkpoint& checkpoint, local::Channel orders) {
  constexpr itimerval kNoAlarm{};
  ::setitimer(ITIMER_REAL, &kNoAlarm, nullptr);
  for (bool is_other_run = false;; is_other_run = true) {
    give_next(first_hidden_number());
    if (must(::fork(), "fork") == 0) return is_other_run;
    run_.channel.release();
    auto message = orders.receive();
    if (!message) break;
    run_ = {order_from(message->body), local::Channel(std::move(message->files.at(0)))};
  }
  checkpoint.discard();
  while (::getpid() == 1) ::pause();  // The whole world would end with it.
  ::_exit(EXIT_SUCCESS);
}

void Keeper::give_up(const std::string& why) {
  (void)run_.channel.send({{"is", "lost"}, {"why", why}});
  ::_exit(EXIT_FAILURE);
}

}  // namespace faultline::virtual_time
