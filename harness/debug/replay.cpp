#include "harness/debug/replay.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/wait.h>

#include <array>
#include <csignal>
#include <filesystem>
#include <utility>

#include "harness/core/errors.hpp"
#include "harness/environments/linux/pipe.hpp"
#include "harness/environments/linux/system_failure.hpp"
#include "harness/session/virtual_stop.hpp"
#include "harness/store/source.hpp"

namespace faultline::debug {
namespace {

std::string text_of_file(const std::filesystem::path& path) {
  const auto source = Source::open(path);
  return source ? std::string(source->text()) : "";
}

// Ctrl-C is meant for the debugger, so this process leaves the terminal.
[[noreturn]] void carry_out(const Recording& recording, const RunDirectory& run,
                            local::Channel& channel, pid_t parent) {
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (::getppid() != parent) ::_exit(EXIT_FAILURE);
  ::setsid();
  const FileDescriptor nothing(::open("/dev/null", O_RDWR | O_CLOEXEC));
  for (const int standard : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO})
    ::dup2(nothing.get(), standard);
  debug_virtual_runs(channel.fd());
  try {
    record_into(run, recording.recorded.plan, recording.how.given());
  } catch (const std::exception& e) {
    (void)channel.send({{"is", "failed"}, {"why", e.what()}});
  }
  ::_exit(EXIT_SUCCESS);
}

}  // namespace

Replay::Replay(const Recording& recording, Checkpoints& checkpoints, const std::vector<Time>& saves,
               Time latest)
    : recording_(recording),
      run_(begin_run(recording.recorded.plan, recording.scratch, recording.how.given(),
                     recording.how.start)) {
  auto [ours, theirs] = require(local::Channel::make_pair());
  local::Pipe alive = require(local::open_pipe());
  const pid_t parent = ::getpid();
  child_ = ::fork();
  if (child_ < 0) throw SystemError(local::system_failure("fork").message);
  if (child_ == 0) {
    ours.release();
    const Checkpoints::Use use(checkpoints, saves, SharedPast{recording.recorded.plan, latest});
    carry_out(recording, run_, theirs, parent);
  }
  alive.to.close();
  child_alive_ = std::move(alive.from);
  channel_.emplace(std::move(ours));
  try {
    await({}).at("stretch").get_to(first_);
  } catch (...) {
    end();
    throw;
  }
}

Replay::~Replay() {
  end();
}

// The child puts the world back among the checkpoints, so it must end by itself. A world that is
// under way does so when it reads this.
void Replay::end() {
  (void)channel_->send({{"do", "leave"}});
  channel_.reset();
  while (child_ > 0 && ::waitpid(child_, nullptr, 0) < 0 && errno == EINTR) continue;
  std::error_code ignored;
  std::filesystem::remove_all(run_.path(), ignored);
}

nlohmann::json Replay::await(const Interruption& interruption) {
  std::array<pollfd, 3> sources{{{channel_->fd(), POLLIN, 0},
                                 {child_alive_.get(), POLLIN, 0},
                                 {interruption.descriptor, POLLIN, 0}}};
  for (;;) {
    if (::poll(sources.data(), sources.size(), -1) < 0) continue;
    if (sources[0].revents != 0) break;
    if (sources[1].revents != 0) throw SystemError("the replay has ended too early");
    if (!interruption.is_wanted()) continue;
    (void)channel_->send({{"do", "interrupt"}});
    sources[2].fd = -1;
  }
  const auto message = channel_->receive();
  if (!message) throw SystemError("the replay has ended too early");
  if (message->body.value("is", "") == "failed")
    throw SystemError(message->body.at("why").get<std::string>());
  return message->body;
}

inspection::Stop Replay::travel(const inspection::Trip& trip, const Interruption& interruption) {
  require(channel_->send({{"do", "go"}, {"trip", trip}}));
  const nlohmann::json said = await(interruption);
  // A run begins again if it meets a new loop that counts, or if a checkpoint is of no use.
  if (said.at("is") == "begun") {
    if (position_.exists()) travel({.until = std::exchange(position_, {})});
    return travel(trip, interruption);
  }
  auto stop = said.at("stop").get<inspection::Stop>();
  position_ = stop.position;
  is_over_ = stop.reason == inspection::Stop::Reason::over;
  while (is_over_ && ::waitpid(child_, nullptr, 0) < 0 && errno == EINTR) continue;
  if (is_over_) child_ = 0;
  return stop;
}

local::Message Replay::ask(const nlohmann::json& question) {
  require(channel_->send(question));
  return require(channel_->receive());
}

// The last line of a run that was interrupted says so. `export` may have left out the logs.
std::string Replay::differing_file() const {
  const auto without_last_line = [](std::string text) {
    text.resize(text.rfind('\n', text.empty() ? 0 : text.size() - 2) + 1);
    return text;
  };
  const std::string recorded =
      recording_.was_interrupted ? without_last_line(recording_.history) : recording_.history;
  const std::string now = text_of_file(run_.file(kHistoryFile));
  const bool is_same = (recording_.was_interrupted ? now.starts_with(recorded) : now == recorded) ||
                       (!is_over_ && recorded.starts_with(now));
  if (!is_same) return std::string(kHistoryFile);
  if (!is_over_ || recording_.was_interrupted) return "";
  for (NodeId node = 0; node < recording_.recorded.plan.nodes; ++node) {
    std::string name = node_name(node) + ".log";
    const auto stored = recording_.recorded.run.file(name);
    if (exists(stored) && text_of_file(stored) != text_of_file(run_.file(name))) return name;
  }
  return "";
}

}  // namespace faultline::debug
