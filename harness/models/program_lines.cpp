// Talks to a model's program through its standard input and output.
#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <thread>
#include <utility>

#include "checkers/model.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/tools/interruption.hpp"
#include "harness/core/tools/trimmed.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/environments/linux/boost_process.hpp"
#include "harness/environments/linux/find_program.hpp"
#include "harness/environments/linux/pipe.hpp"
#include "harness/environments/linux/start_process.hpp"
#include "harness/models/model_lines.hpp"

namespace faultline {
namespace {

constexpr std::size_t kLongestAnswer = std::size_t{64} << 20;

class ProgramLines final : public ModelLines {
 public:
  ProgramLines(std::vector<std::string> command, std::chrono::seconds patience)
      : command_(std::move(command)), patience_(patience) {}
  ProgramLines(const ProgramLines&) = delete;
  ProgramLines& operator=(const ProgramLines&) = delete;
  ~ProgramLines() override {
    pass_on_errors();
    end();
  }

  std::string first_line() override {
    constexpr int kMillisecondsForLateLine = 2;
    if (pid_ != 0 && std::exchange(was_asked_, false)) refuse_stray_line(kMillisecondsForLateLine);
    pass_on_errors();
    if (pid_ != 0 && has_ended()) end();
    if (pid_ == 0) {
      if (first_line_.empty() && !failure_.empty()) throw ModelError(failure_);
      first_line_.clear();
      start();
      first_line_ = exchange("");
    }
    return first_line_;
  }

  std::string answer(const std::string& question) override {
    if (pid_ == 0) throw ModelError(failure_);
    refuse_stray_line(0);
    was_asked_ = true;
    return exchange(question + '\n');
  }

 private:
  void start() {
    const std::string program = local::find_program(command_.front());
    if (program.empty()) fail(fmt::format("needs the program {}", printable(command_.front())));
    // The pipe of its input keeps both ends here, so that no write can raise SIGPIPE.
    input_ = require(local::open_pipe());
    local::Pipe output = require(local::open_pipe());
    errors_ = local::FileDescriptor(::memfd_create("errors", MFD_CLOEXEC));
    errors_passed_ = 0;
    const auto prepare = [&](auto&) {
      ::prctl(PR_SET_PDEATHSIG, SIGKILL);
      ::setpgid(0, 0);
      ::dup2(input_.from.get(), STDIN_FILENO);
      ::dup2(output.to.get(), STDOUT_FILENO);
      ::dup2(errors_.get(), STDERR_FILENO);
    };
    std::error_code failed;
    bp::child child(bp::exe = program,
                    bp::args = std::vector<std::string>(command_.begin() + 1, command_.end()),
                    bp::env["PYTHONUNBUFFERED"] = "1", bp::extend::on_exec_setup = prepare, failed);
    if (failed || !child.valid()) fail("cannot be started: " + failed.message());
    pid_ = child.id();
    child.detach();
    output_ = std::move(output.from);
    local::unblock(input_.to);
    received_.clear();
  }

  bool has_ended() const {
    siginfo_t end{};
    return ::waitid(P_PID, static_cast<id_t>(pid_), &end, WEXITED | WNOHANG | WNOWAIT) != 0 ||
           end.si_pid == pid_;
  }

  // Returns the status of the program.
  int end() {
    int status = 0;
    if (pid_ == 0) return status;
    ::kill(-pid_, SIGKILL);
    ::waitpid(std::exchange(pid_, 0), &status, 0);
    return status;
  }

  [[noreturn]] void fail(std::string what) {
    end();
    failure_ = std::move(what);
    throw ModelError(failure_);
  }

  // The errors of a program that has failed are quoted in the verdict instead.
  void pass_on_errors() {
    for (ssize_t size = 1; pid_ != 0 && size > 0; errors_passed_ += std::max<ssize_t>(size, 0)) {
      size = ::pread(errors_.get(), buffer_.data(), buffer_.size(), errors_passed_);
      if (size > 0) (void)std::fwrite(buffer_.data(), 1, static_cast<std::size_t>(size), stderr);
    }
  }

  // A trace of Python ends with the error, and one of Go or Node.js begins with it.
  std::string its_errors() const {
    constexpr off_t kMostRead = 1 << 12;
    constexpr std::size_t kMostShown = 700;
    const off_t size = std::max<off_t>(::lseek(errors_.get(), 0, SEEK_END), 0);
    std::string text(static_cast<std::size_t>(std::min(size, kMostRead)), ' ');
    if (::pread(errors_.get(), text.data(), text.size(), size - std::ssize(text)) <= 0) return "";
    std::ranges::replace(text, '\n', ' ');
    const auto are_blanks = [](char a, char b) { return a == ' ' && b == ' '; };
    text.erase(std::unique(text.begin(), text.end(), are_blanks), text.end());
    return ": " + printable(shorten(std::string(trimmed(text)), kMostShown));
  }

  [[noreturn]] void fail_at_end() {
    constexpr int kLooks = 500;
    for (int i = 0; i < kLooks && !has_ended(); ++i)
      std::this_thread::sleep_for(std::chrono::milliseconds(2));
    const std::string how = has_ended() ? local::describe_end(end()) : "closed its output";
    fail(how + its_errors());
  }

  // A further line would make every later answer that of the wrong question.
  void refuse_stray_line(int milliseconds) {
    pollfd output{output_.get(), POLLIN, 0};
    if (!received_.empty() ||
        (::poll(&output, 1, milliseconds) > 0 && (output.revents & POLLIN) != 0))
      fail("printed a line that nobody asked for; use standard error for other output");
  }

  std::string exchange(std::string_view question) {
    constexpr int kLookMilliseconds = 100;
    const auto deadline = std::chrono::steady_clock::now() + patience_;
    const char* const awaited = question.empty() ? "its first line" : "an answer";
    std::size_t end = std::string::npos;
    while (end == std::string::npos) {
      const ssize_t sent =
          question.empty() ? 0 : ::write(input_.to.get(), question.data(), question.size());
      if (sent > 0) question.remove_prefix(static_cast<std::size_t>(sent));
      std::array<pollfd, 2> ends{{{output_.get(), POLLIN, 0}, {input_.to.get(), POLLOUT, 0}}};
      ::poll(ends.data(), question.empty() ? 1 : 2, kLookMilliseconds);
      if (ends[0].revents != 0) {
        end = receive();
      } else if (has_ended()) {
        fail_at_end();
      } else if (interrupted()) {
        fail("was interrupted");
      }
      if (end != std::string::npos || std::chrono::steady_clock::now() < deadline) continue;
      fail(fmt::format("did not print {} within {} s; it must flush each line{}", awaited,
                       patience_.count(), its_errors()));
    }
    std::string line = received_.substr(0, end);
    received_.erase(0, end + 1);
    return line;
  }

  // Returns where the first line ends, if it is complete.
  std::size_t receive() {
    const ssize_t size = ::read(output_.get(), buffer_.data(), buffer_.size());
    if (size == 0) fail_at_end();
    const std::size_t before = received_.size();
    if (size > 0) received_.append(buffer_.data(), static_cast<std::size_t>(size));
    if (received_.size() > kLongestAnswer) fail("printed a line of more than 64 MiB");
    return received_.find('\n', before);
  }

  const std::vector<std::string> command_;
  const std::chrono::seconds patience_;
  pid_t pid_ = 0;
  bool was_asked_ = false;  // since first_line()
  local::Pipe input_;
  local::FileDescriptor output_;
  local::FileDescriptor errors_;
  off_t errors_passed_ = 0;
  std::array<char, 1 << 16> buffer_{};
  std::string received_;
  std::string first_line_;
  std::string failure_;
};

}  // namespace

std::unique_ptr<ModelLines> lines_of_program(std::vector<std::string> command,
                                             std::chrono::seconds patience) {
  return std::make_unique<ProgramLines>(std::move(command), patience);
}

std::vector<std::string> command_of_model(const std::string& typed) {
  std::error_code ignored;
  if (std::filesystem::is_regular_file(typed, ignored)) {
    const std::string path = std::filesystem::absolute(typed).string();
    if (typed.ends_with(".py") && ::access(path.c_str(), X_OK) != 0) return {"python3", path};
    if (::access(path.c_str(), X_OK) == 0) return {path};
    throw UsageError(fmt::format(
        "--model {}: it cannot be run; use chmod +x, or give the whole command in quotes",
        printable(typed)));
  }
  if (trimmed(typed).find(' ') != std::string::npos) return {"sh", "-c", "exec " + typed};
  if (typed.find_first_of("./") == std::string::npos) return {};
  throw UsageError(fmt::format("--model {}: there is no such file", printable(typed)));
}

}  // namespace faultline
