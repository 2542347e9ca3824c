// ContainersEnvironment: what is done to the containers, and what they do by themselves.
#include <fmt/format.h>

#include <cerrno>
#include <csignal>
#include <utility>

#include "harness/core/tools/assertion_files.hpp"
#include "harness/core/tools/exit_status.hpp"
#include "harness/core/tools/log_note.hpp"
#include "harness/core/tools/run_command.hpp"
#include "harness/environments/containers/containers_environment.hpp"
#include "harness/environments/containers/disconnection.hpp"

namespace faultline::containers {
namespace {

constexpr Duration kCommandTimeout = 30 * kSecond;

// What the tool said, if it could say something.
Error failure(const Finished& run) {
  return Error{run.errors.empty() ? fmt::format("status {}", run.status) : run.errors};
}

}  // namespace

Task<Result<void>> ContainersEnvironment::tell(std::vector<std::string> arguments) {
  Result<void> done;  // named: g++ 12 takes the temporary for uninitialized
  ProgramStart start;
  start.argv = std::move(arguments);
  start.argv.insert(start.argv.begin(), tool_);
  const Result<Finished> run = co_await run_command(*this, clock_, start, kCommandTimeout);
  if (!run) {
    done = run.error();
  } else if (run->status != 0) {
    done = failure(*run);
  }
  co_return done;
}

void ContainersEnvironment::change(NodeId node, const char* command, const std::string& done) {
  note(node, done);
  changes_->add(node, [this, node, command] { return tell({command, at(node).current.id}); });
}

bool ContainersEnvironment::kill(NodeId node) {
  Node& killed = at(node);
  if (!killed.is_alive()) return false;
  if (killed.before.removes_itself) {
    changes_->add(node, []() -> Task<Result<void>> {
      Result<void> refused = Error{"it was started with --rm, and would be gone if it were killed"};
      co_return refused;
    });
    return false;
  }
  killed.is_wanted_up = killed.is_up = killed.is_paused = false;
  change(node, "kill", LogNote::killed());
  return true;
}

bool ContainersEnvironment::start(NodeId node) {
  Node& started = at(node);
  if (started.is_alive() && started.is_up) return false;  // else the last start failed
  started.is_wanted_up = true;
  started.death.clear();
  const Container& container = started.current;  // Its program may empty the files when it starts.
  if (!container.assertion_file.empty() || !container.shared_assertion_file.empty()) {
    changes_->add(node, [this, node] { return keep_assertions(node); });
  }
  change(node, "start", LogNote::starting());
  changes_->add(node, [this, node] { return look(node); });
  return true;
}

bool ContainersEnvironment::pause(NodeId node) {
  if (!at(node).is_alive() || std::exchange(at(node).is_paused, true)) return false;
  change(node, "pause", "paused");
  return true;
}

bool ContainersEnvironment::resume(NodeId node) {
  if (!at(node).is_paused) return false;
  note(node, "resumed");
  changes_->add(node, [this, node] { return unpause(node); });
  return true;
}

// It counts as paused until that is done, so that it can be asked for again.
Task<Result<void>> ContainersEnvironment::unpause(NodeId node) {
  std::vector<std::string> arguments = {"unpause", at(node).current.id};
  Result<void> done = co_await tell(std::move(arguments));
  if (!done) {
    const Result<void> looked = co_await look(node);
    if (looked && !at(node).now.paused) done = looked;  // somebody else has done it
  }
  if (done) at(node).is_paused = false;
  co_return done;
}

// Never fails: the copies say what is missing.
Task<Result<void>> ContainersEnvironment::keep_assertions(NodeId node) {
  Result<void> done;  // named: g++ 12 takes the temporary for uninitialized
  const Container& container = at(node).current;
  const std::vector<std::string> files{container.assertion_file, container.shared_assertion_file};
  const std::string id = container.id;
  for (const std::string& file : files) {
    if (file.empty()) continue;
    const std::string copy = fmt::format("{}/.copied-assertions.{}.{}", scratch_, ++copies_,
                                         &file == &files.back() ? kSharedAssertionFile : "own");
    std::vector<std::string> arguments = {"cp", fmt::format("{}:{}", id, file), copy};
    const Result<void> copied = co_await tell(std::move(arguments));
    if (copied) {
      at(node).assertions.files.push_back(copy);
    } else if (!says_no_such_file(copied.error().message)) {
      at(node).assertions.missing = copied.error().message;
    }
  }
  co_return done;
}

Task<AssertionCopyingPower::Copies> ContainersEnvironment::copy_assertions(NodeId node) {
  (void)co_await keep_assertions(node);
  co_return std::exchange(at(node).assertions, {});
}

void ContainersEnvironment::cut(const Grudge& links) {
  if (links_) {
    links_->cut(links);
  } else {
    disconnect(links);
  }
}

void ContainersEnvironment::impair(const Links& links, const LinkFault& fault) {
  if (links_) return links_->impair(links, fault);
  changes_->add(0, []() -> Task<Result<void>> {
    Result<void> refused = Error{"packets can be delayed and lost only as root"};
    co_return refused;
  });
}

void ContainersEnvironment::disconnect(const Grudge& links) {
  const std::set<NodeId> away = nodes_to_disconnect(links);
  for (NodeId node = 0; node < nodes_; ++node) {
    changes_->add(node,
                  [this, node, leaves = away.contains(node)] { return disconnect(node, leaves); });
  }
  if (cuts_no_more(away, links, nodes_)) return;
  changes_->add(*away.begin(), []() -> Task<Result<void>> {
    Result<void> told = Error{"without root, it could be cut off only from everybody"};
    co_return told;
  });
}

Task<Result<void>> ContainersEnvironment::disconnect(NodeId node, bool away) {
  Result<void> done;  // named: as above
  if (at(node).is_away == away) co_return done;
  note(node, away ? "taken out of its networks" : "put back into its networks");
  const Container& container = at(node).current;
  if (!away) done = co_await look(node);  // it may be back in some
  if (!done) co_return done;
  for (const Attachment& each : container.attachments) {
    if (!away && at(node).now.in(each.network) != nullptr) continue;
    std::vector<std::string> arguments = {"network", "disconnect", each.network, container.id};
    if (!away) arguments = connecting(each, container.id);
    Result<void> told = co_await tell(std::move(arguments));
    if (!told) done = told;
  }
  at(node).is_away = away || !done;
  if (!away && at(node).is_up) {
    Result<void> looked = co_await look(node);
    if (done) done = looked;
  }
  co_return done;
}

Task<Result<void>> ContainersEnvironment::look(NodeId node) {
  Result<void> done;  // named: as above
  ProgramStart start;
  start.argv = {tool_, "inspect", "--type", "container", at(node).current.id};
  const Result<Finished> run = co_await run_command(*this, clock_, start, kCommandTimeout);
  at(node).looked_at = clock_.now();
  if (!run) {
    done = run.error();
    co_return done;
  }
  const auto found = parse_containers(run->output);
  if (found && !found->empty()) {
    learn(node, found->front());
  } else if (run->errors.find("o such ") != std::string::npos) {
    if (at(node).death.empty()) note(node, "somebody has removed it");
    at(node).death = "was removed";
    at(node).is_up = false;
  } else {
    done = failure(*run);
  }
  co_return done;
}

void ContainersEnvironment::learn(NodeId node, const Container& now) {
  Node& known = at(node);
  const bool runs = now.running && !now.is_restarting;
  const bool is_new_life = runs && now.pid != known.now.pid;
  known.now = now;
  known.is_up = runs;
  const Attachment* const end = now.in(network_);
  if (end != nullptr && !end->address.empty()) known.address = end->address;
  if (is_new_life) {
    if (!known.death.empty()) note(node, "it runs again, and we did not start it");
    known.death.clear();
    known.is_paused = now.paused;
    note(node, LogNote::started(", at " + known.address));
    if (links_) links_->refresh(node);
  } else if (!runs && known.is_alive()) {
    ProgramEnd how = ProgramEnd::of_shell(now.exit_code);
    how.lacked_memory = now.lacked_memory;
    known.death = how.text();
    known.is_paused = false;
    note(node, LogNote::ended(known.death));
  }
}

bool ContainersEnvironment::may_have_changed(NodeId node) const {
  const Node& known = at(node);
  if (!known.is_wanted_up || !changes_->is_idle(node)) return false;
  if (clock_.now() < known.looked_at + kSecond) return false;
  return !known.is_up || (::kill(known.now.pid, 0) != 0 && errno == ESRCH);
}

Task<> ContainersEnvironment::watch() {
  constexpr Duration kInterval = 250 * kMillisecond;
  for (;;) {
    tell_guardian_that_we_live();
    for (NodeId node = 0; node < nodes_; ++node) {
      if (!may_have_changed(node)) continue;
      changes_->add(node, [this, node]() -> Task<Result<void>> {
        Result<void> looked = co_await look(node);
        if (!looked) note(node, "it cannot be looked at: " + looked.error().message);
        looked = Result<void>();  // it was not asked for
        co_return looked;
      });
    }
    co_await sleep_until(clock_, clock_.now() + kInterval);
  }
}

}  // namespace faultline::containers
