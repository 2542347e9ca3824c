#include "harness/environments/ssh/remote_program.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <array>
#include <utility>

#include "harness/environments/linux/system_failure.hpp"
#include "harness/environments/ssh/remote_words.hpp"

namespace faultline::ssh {
namespace {

constexpr int kLostStatus = 255;  // as the command ssh has it
constexpr std::size_t kMostLastLines = 5;

}  // namespace

struct RemoteProgram::State {
  Log log;
  local::FileDescriptor from;  // of the pipe by which its output is read
  local::FileDescriptor to;
  std::string unread;  // what the pipe has no room for yet
  std::string begun;   // a line of its errors without an end
  std::deque<std::string> last_lines;
  std::optional<int> status;

  void pass_on() {
    const ssize_t written = ::write(to.get(), unread.data(), unread.size());
    if (written > 0) unread.erase(0, static_cast<std::size_t>(written));
    if (unread.empty() && status) to.close();
  }

  void take_errors(std::string_view bytes) {
    begun += bytes;
    for (std::size_t end = 0; (end = begun.find('\n')) != std::string::npos;) {
      add_line(begun.substr(0, end));
      begun.erase(0, end + 1);
    }
  }

  void add_line(std::string line) {
    log(line);
    last_lines.push_back(std::move(line));
    if (last_lines.size() > kMostLastLines) last_lines.pop_front();
  }

  void end(const Result<int>& how) {
    if (!begun.empty()) add_line(std::exchange(begun, {}));
    if (!how) add_line(how.error().message);
    status = how ? *how : kLostStatus;
    pass_on();
  }
};

Result<std::unique_ptr<RunningProgram>> RemoteProgram::start(Connection& connection,
                                                             const std::vector<std::string>& argv,
                                                             Log log) {
  std::array<int, 2> ends{};
  if (::pipe2(ends.data(), O_CLOEXEC | O_NONBLOCK) != 0) return local::system_failure("a pipe");
  const auto state = std::make_shared<State>();
  state->log = std::move(log);
  state->from = local::FileDescriptor(ends[0]);
  state->to = local::FileDescriptor(ends[1]);
  OrderEvents events;
  events.output = [state](std::string_view bytes) {
    state->unread += bytes;
    state->pass_on();
  };
  events.errors = [state](std::string_view bytes) { state->take_errors(bytes); };
  events.ended = [state](const Result<int>& how) { state->end(how); };
  auto order = std::make_shared<Order>(command_for(argv), std::move(events));
  connection.carry_out(order);
  return std::unique_ptr<RunningProgram>(new RemoteProgram(connection, std::move(order), state));
}

RemoteProgram::RemoteProgram(Connection& connection, std::shared_ptr<Order> order,
                             std::shared_ptr<State> state)
    : connection_(connection),
      connection_life_(connection.life()),
      order_(std::move(order)),
      state_(std::move(state)) {}

RemoteProgram::~RemoteProgram() {
  if (!state_->status && !connection_life_.expired()) connection_.drop(*order_);
}

bool RemoteProgram::send(std::string_view bytes) {
  if (state_->status) return false;
  connection_.add_input(*order_, bytes);
  return true;
}

bool RemoteProgram::has_read() const {
  return order_->unsent() == 0;
}

void RemoteProgram::close_input() {
  connection_.end_input(*order_);
}

int RemoteProgram::output() const {
  return state_->from.get();
}

std::optional<RunningProgram::End> RemoteProgram::ended() {
  if (!state_->unread.empty()) state_->pass_on();
  if (!state_->status || !state_->unread.empty()) return std::nullopt;
  End end;
  end.status = *state_->status;
  for (const std::string& line : state_->last_lines) {
    end.last_lines += (end.last_lines.empty() ? "" : "\n") + line;
  }
  return end;
}

void RemoteProgram::note(std::string_view line) {
  state_->log(line);
}

}  // namespace faultline::ssh
