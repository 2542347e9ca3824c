// StackLauncher: what Compose does for the services of a stack, in the controller of a virtual
// world. It starts them in order, checks their health, and restarts helpers. On the event loop.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/core/image_power.hpp"
#include "harness/environments/stack/stack.hpp"
#include "harness/environments/virtual/virtual_environment.hpp"

namespace faultline::virtual_time {

class StackLauncher final : public ServicePower, private ProgramPower {
 public:
  // Both must outlive it.
  StackLauncher(const stack::Stack& stack, VirtualEnvironment& environment);

  Result<void> launch(NodeId node, std::vector<std::string> argv) override;
  bool has_own_programs() const override { return true; }
  std::string death(NodeId node) override { return environment_.death(node); }
  std::string address(NodeId node) const override { return environment_.address(node); }
  std::string directory(NodeId node) const override { return environment_.directory(node); }
  Result<int> open_socket() override { return environment_.open_socket(); }

  Task<Result<void>> begin_with(std::vector<std::string> images) override;
  void replace(NodeId node, std::string image) override;

  void set_command(ProgramStart start) override { at(start.host).command = std::move(start); }
  bool restarts(NodeId node) const override;
  Result<void> retry(NodeId node) override { return keep_starting(at(node)); }
  bool is_upgraded(NodeId node) const override { return stack_.find(node)->is_upgraded; }
  bool has_health_check(NodeId node) const override;
  Task<std::string> why_unhealthy(NodeId node) override;
  Task<Result<void>> await_setup() override;
  void sync(NodeId node) override;
  std::string lost_helper() const override { return lost_helper_; }
  ProgramPower& test_commands() override { return *this; }

  // Starts the services in place of begin_with(), and returns those of the candidates that are
  // jobs. A job ends with 0 within a minute of the last start. Until then it neither listens, nor
  // is healthy, nor prints one of the `ready_texts`.
  Task<std::set<std::string>> find_jobs(std::set<std::string> candidates,
                                        std::vector<std::string> ready_texts);

 private:
  struct Member {
    const stack::ServiceHost* host = nullptr;
    std::string image;
    ProgramStart command = {};  // What it lacks comes from the service and the image.
    Time started = kNever;
    bool has_started = false;  // It was started, and its hooks have run.
    bool runs_hooks = false;
    std::string hook_failure = {};
    Time ended = kNever;  // when its end was seen
    std::string end = {};
    int restarts = 0;
    bool has_failed = false;  // as a helper, during the test
    bool is_healthy = false;
    Time next_check = 0;
    int failed_checks = 0;

    bool has_completed() const;
    bool is_restarted() const;  // after the end that it has now
  };

  Result<std::unique_ptr<RunningProgram>> start(const ProgramStart& start) override;

  Member& at(NodeId host) { return members_.at(host); }
  const images::Image& image_of(const Member& member) const;
  stack::Health health_of(const Member& member) const;
  static std::string name_of(const Member& member);
  Error failure_of(const Member& member, const std::string& what);

  Result<void> start_member(Member& member);
  bool may_start(const Member& member) const;
  bool is_up(const Member& member) const;
  bool look_at_end(Member& member);  // Returns true if it has ended just now.
  Result<void> keep_starting(Member& member);
  Task<> run_hooks(Member& member);
  // Runs the command of a field, if there is one. Returns an empty text if it succeeds.
  Task<std::string> why_failed(ProgramStart start, Duration timeout, const char* field);
  Task<Result<void>> check_health(Member& member);
  void watch_helpers();
  bool has_printed(NodeId host, const std::vector<std::string>& texts);

  const stack::Stack& stack_;
  VirtualEnvironment& environment_;
  std::map<NodeId, Member> members_;
  std::string lost_helper_;
  std::size_t commands_ = 0;  // that were started
};

}  // namespace faultline::virtual_time
