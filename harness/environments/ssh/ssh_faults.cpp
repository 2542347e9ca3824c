// SshEnvironment: the programs on the machines, and what machines do by themselves.
#include <fmt/format.h>

#include <algorithm>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <charconv>
#include <filesystem>
#include <iterator>
#include <string_view>
#include <utility>

#include "harness/core/tools/exit_status.hpp"
#include "harness/core/tools/log_note.hpp"
#include "harness/core/tools/run_command.hpp"
#include "harness/core/tools/shell_wrapper.hpp"
#include "harness/environments/ssh/remote_program.hpp"
#include "harness/environments/ssh/remote_words.hpp"
#include "harness/environments/ssh/ssh_environment.hpp"

namespace faultline::ssh {
namespace {

constexpr Duration kBeatInterval = kSecond / 2;
constexpr Duration kPackTimeout = 120 * kSecond;  // for a folder,
constexpr Duration kUploadTimeout = 120 * kSecond;

std::string describe_status(const std::string& text) {
  int status = 0;
  std::from_chars(text.data(), text.data() + text.size(), status);
  return describe_exit_status(status);
}

}  // namespace

void SshEnvironment::change(NodeId node, const char* what) {
  note(node, what);
  changes_->add(node, [this, node, what, life = at(node).life]() -> Task<Result<void>> {
    Result<void> done;  // named: g++ 12 takes the temporary for uninitialized
    const auto said = co_await at(node).machine->tell(argv_of(what));
    if (!said) done = said.error();
    // So that it can be asked for again.
    if (!said && what == std::string_view("resume") && life == at(node).life) {
      at(node).is_paused = true;
    }
    co_return done;
  });
}

bool SshEnvironment::kill(NodeId node) {
  Node& killed = at(node);
  if (!killed.is_alive()) return false;
  killed.is_wanted_up = killed.is_paused = false;
  change(node, "kill");
  return true;
}

bool SshEnvironment::start(NodeId node) {
  if (at(node).argv.empty() || at(node).is_alive()) return false;
  const Result<void> launched = launch(node, at(node).argv);
  return launched.has_value();
}

bool SshEnvironment::pause(NodeId node) {
  if (!at(node).is_alive() || std::exchange(at(node).is_paused, true)) return false;
  change(node, "pause");
  return true;
}

bool SshEnvironment::resume(NodeId node) {
  if (!at(node).is_alive() || !std::exchange(at(node).is_paused, false)) return false;
  change(node, "resume");
  return true;
}

Result<void> SshEnvironment::bring(const std::vector<std::string>& folders) {
  for (const std::string& folder : folders) {
    const auto is_same = [&](const auto& each) { return each.first == folder; };
    if (std::ranges::any_of(brought_, is_same)) continue;
    const std::string name = fmt::format("files{}", brought_.size());
    brought_.emplace_back(folder, folder_ + "/" + name);
    asio::co_spawn(loop_, pack(folder, name), asio::detached);
    for (NodeId node = 0; node < size(); ++node) {
      changes_->add(node, [this, node, name] { return unpack(node, name); });
    }
  }
  return {};
}

// Once for all machines; the file is there when it is whole.
Task<> SshEnvironment::pack(std::string folder, std::string name) {
  ProgramStart tar;
  tar.argv = {"sh", "-c", R"(tar -C "$0" -cf "$1.part" . && mv "$1.part" "$1.tar")",
              std::filesystem::absolute(folder).string(), scratch_ + "/" + name};
  Result<Finished> packed = Error{};
  try {
    packed = co_await run_command(*this, clock_, tar, kPackTimeout);
  } catch (const local::GuardianGone& gone) {  // nobody awaits this task, so nobody else would hear
    packed = Error{gone.what()};
  }
  if (packed && packed->status == 0) co_return;
  lost_ = fmt::format("{} cannot be packed for the machines: {}", folder,
                      packed ? packed->errors : packed.error().message);
}

Task<Result<void>> SshEnvironment::unpack(NodeId node, std::string name) {
  Result<void> done;  // named: as above
  const std::string packed = fmt::format("{}/{}.tar", scratch_, name);
  while (!std::filesystem::exists(packed)) {
    if (!lost_.empty()) {
      done = Error{lost_};
      co_return done;
    }
    co_await sleep_until(clock_, clock_.now() + 10 * kMillisecond);
  }
  Machine& machine = *at(node).machine;
  const std::string to = fmt::format("{}/{}.tar", folder_, name);
  done = co_await machine.connection().put(packed, to, 0644, kUploadTimeout);
  if (!done) co_return done;
  const auto unpacked = co_await machine.tell(argv_of("unpack", name));
  if (!unpacked) done = unpacked.error();
  co_return done;
}

std::string SshEnvironment::told_there(std::string word) const {
  for (const auto& [here, there] : brought_) {
    for (std::size_t at = 0; (at = word.find(here, at)) != std::string::npos;) {
      const std::size_t end = at + here.size();
      const bool is_whole = end == word.size() || word[end] == '/';
      if (is_whole) word.replace(at, here.size(), there);
      at += is_whole ? there.size() : 1;
    }
  }
  return word;
}

Result<void> SshEnvironment::launch(NodeId node, std::vector<std::string> argv) {
  Node& launched = at(node);
  for (std::string& word : argv) word = told_there(std::move(word));
  note(node, LogNote::starting(" " + unwrapped_text(argv)));
  launched.argv = std::move(argv);
  launched.is_wanted_up = true;
  launched.is_paused = false;
  launched.death.clear();
  ++launched.life;
  changes_->add(node, [this, node] { return start_program(node); });
  return {};
}

Task<Result<void>> SshEnvironment::start_program(NodeId node) {
  Result<void> done;  // named: as above
  std::vector<std::string> words = at(node).argv;
  words.insert(words.begin(), "start");
  const auto started = co_await at(node).machine->tell(std::move(words));
  if (!started) {
    done = Error{"it cannot be started: " + started.error().message};
    at(node).death = fmt::format("did not start ({})", started.error().message);
  }
  co_return done;
}

std::string SshEnvironment::death(NodeId node) {
  if (!lost_.empty()) throw EnvironmentLost(lost_);
  return at(node).death;
}

// Looks after a machine, as long as there is one.
Task<> SshEnvironment::tend(NodeId node) {
  while (!has_ended_) {
    const std::uint64_t life = at(node).life;
    const bool is_quiet = changes_->is_idle(node);
    const RemoteResult<std::string> said = co_await at(node).machine->beat();
    if (has_ended_) break;
    const bool is_of_this_life = is_quiet && changes_->is_idle(node) && life == at(node).life;
    learn(node, said, is_of_this_life);
    if (said && *said == "gone") co_await begin_again(node);
    co_await sleep_until(clock_, clock_.now() + kBeatInterval);
  }
}

Task<> SshEnvironment::tend_guardian() {
  while (!has_ended_) {
    try {
      guardian_->beat();
    } catch (const local::GuardianGone& gone) {
      lost_ = gone.what();
      break;
    }
    co_await sleep_until(clock_, clock_.now() + kBeatInterval);
  }
}

void SshEnvironment::learn(NodeId node, const RemoteResult<std::string>& said, bool of_this_life) {
  Node& known = at(node);
  if (said && *said == "undone") {
    lost_ = fmt::format(
        "{}: the folder of this run is gone there, and with it the data of the node: the machine "
        "had not heard of us for {} s and undid everything, or somebody removed it",
        name(node), kSilence / kSecond);
    known.is_clean = true;
    return;
  }
  // However alive the connection seems, it is of no use.
  if (!said && said.error().cause == Failure::Cause::no_answer) {
    known.machine->connection().give_up();
  }
  if (said.has_value() != known.is_in_reach) {
    known.is_in_reach = said.has_value();
    note(node, said ? "in reach again" : "out of reach: " + said.error().message);
    known.why_away = said ? "" : said.error().message;
    if (said) renew_links(node);
  }
  if (!said || said->empty() || *said == "gone" || !of_this_life || !known.is_alive()) return;
  known.death = describe_status(*said);
  known.is_paused = false;
  note(node, LogNote::ended(known.death));
}

// The watchdog does not run any more, though the folder is there: so nothing else does.
Task<> SshEnvironment::begin_again(NodeId node) {
  note(node, "the machine was started anew");
  if (at(node).is_alive()) at(node).death = "ended as its machine restarted";
  const Result<void> begun = co_await at(node).machine->begin();
  if (!begun) note(node, "it cannot be made ready again: " + begun.error().message);
  if (begun) renew_links(node);
}

void SshEnvironment::renew_links(NodeId node) {
  if (!links_) return;  // there are none yet
  changes_->add(
      node, [this, node] { return at(node).machine->run_as_root(remote::healing_script(rules_)); });
  links_->refresh(node);
}

Result<std::unique_ptr<RunningProgram>> SshEnvironment::start(const ProgramStart& start) {
  if (start.host == kClients) return programs_->start(start);
  std::shared_ptr<const local::LimitedLog> log;
  if (!start.log.empty()) {
    std::shared_ptr<const local::LimitedLog>& known = logs_[start.log];
    if (!known) {
      auto opened = local::LimitedLog::open(fmt::format("{}/{}", directory_, start.log));
      if (!opened) return opened.error();
      known = std::make_shared<local::LimitedLog>(std::move(*opened));
    }
    log = known;
  }
  std::vector<std::string> argv = {"sh", folder_ + "/node.sh", "run", "env"};
  for (const auto& [name, value] : start.environment) {
    argv.push_back(name + "=" + told_there(value));
  }
  for (const std::string& word : start.argv) argv.push_back(told_there(word));
  const std::string label = start.label.empty() ? "" : start.label + ": ";
  return RemoteProgram::start(at(start.host).machine->connection(), argv,
                              [log, label](std::string_view line) {
                                if (log) log->append(fmt::format("{}{}\n", label, line));
                              });
}

Task<Result<void>> SshEnvironment::run(NodeId node, std::string script) {
  return at(node).machine->run_as_root(std::move(script));
}

}  // namespace faultline::ssh
