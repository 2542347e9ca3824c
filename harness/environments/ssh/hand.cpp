#include "harness/environments/ssh/hand.hpp"

#include <fmt/format.h>

#include <charconv>
#include <deque>
#include <optional>
#include <string_view>
#include <utility>

#include "harness/core/tools/own_command.hpp"
#include "harness/environments/ssh/remote_words.hpp"

namespace faultline::ssh {
namespace {

// No command of ours prints these.
constexpr std::string_view kEnd = "\n-- faultline has done it: ";
constexpr std::string_view kPrompt = "faultline needs the password of sudo: ";
constexpr std::string_view kReady = "faultline is in\n";

// One command for the shell. What it reads goes along as text that no shell changes.
std::string script_for(const std::vector<std::string>& argv, const std::string& input) {
  std::string command;
  for (const std::string& word : argv) command += shell_word(word) + " ";
  const std::string from =
      input.empty() ? "</dev/null" : fmt::format("<<'{0}'\n{1}\n{0}", "faultline-ends-here", input);
  return fmt::format("{}2>&1 {}\nprintf '\\n%s%s\\n' '{}' $?\n", command, from, kEnd.substr(1));
}

}  // namespace

class Hand::Shell : public std::enable_shared_from_this<Shell> {
 public:
  using Resume = std::function<void(RemoteResult<Finished>)>;

  Shell(Connection& connection, Clock& clock, Rights rights)
      : connection_(connection), clock_(clock), rights_(std::move(rights)) {}

  void add(std::string script, Duration timeout, Resume resume) {
    waiting_.push_back({std::move(script), timeout, std::move(resume)});
    if (waiting_.size() == 1) begin_next();
  }

  void close() {
    drop_shell();
    waiting_.clear();
  }

 private:
  struct Waiting {
    std::string script;
    Duration timeout;
    Resume resume;
  };

  void begin_next() {
    if (waiting_.empty()) return;
    output_.clear();
    if (shell_ == nullptr) open();
    if (is_ready_) connection_.add_input(*shell_, waiting_.front().script);
    const std::uint64_t number = ++begun_;
    const Duration timeout = waiting_.front().timeout;
    clock_.call_at(clock_.now() + timeout, [weak = weak_from_this(), number, timeout] {
      const auto self = weak.lock();
      if (self == nullptr || self->begun_ != number || self->waiting_.empty()) return;
      const std::string why = self->connection_.fault();
      self->drop_shell();
      if (!why.empty()) return self->end(Error{why});
      self->end(Failure(Failure::Cause::no_answer,
                        fmt::format("no answer within {:.3g} s", to_seconds(timeout))));
    });
  }

  void open() {
    // Until sudo has what it asks for, it would read the commands.
    std::vector<std::string> argv = {"sh", "-c", "printf '%s' \"$0\"; exec sh",
                                     std::string(kReady)};
    if (rights_.root) argv.insert(argv.begin(), {"sudo", "-S", "-p", std::string(kPrompt)});
    const std::uint64_t life = ++lives_;
    is_ready_ = has_password_ = false;
    errors_.clear();
    OrderEvents events;
    events.output = [weak = weak_from_this(), life](std::string_view bytes) {
      if (const auto self = weak.lock(); self && self->lives_ == life) self->take(bytes);
    };
    events.errors = [weak = weak_from_this(), life](std::string_view bytes) {
      if (const auto self = weak.lock(); self && self->lives_ == life) self->take_errors(bytes);
    };
    events.ended = [weak = weak_from_this(), life](const RemoteResult<int>& status) {
      if (const auto self = weak.lock(); self && self->lives_ == life) self->ended(status);
    };
    shell_ = std::make_shared<Order>(command_for(argv), std::move(events));
    connection_.carry_out(shell_);
  }

  void drop_shell() {
    ++lives_;
    if (shell_ != nullptr) connection_.drop(*std::exchange(shell_, nullptr));
  }

  void take(std::string_view bytes) {
    if (waiting_.empty()) return;
    if (!is_ready_) {
      output_ += bytes;  // perhaps after what a shell's own files print
      if (!output_.ends_with(kReady)) return;
      is_ready_ = true;
      output_.clear();
      return connection_.add_input(*shell_, waiting_.front().script);
    }
    const std::size_t seen = output_.size() < kEnd.size() ? 0 : output_.size() - kEnd.size();
    output_ += bytes;
    const std::size_t at = output_.find(kEnd, seen);
    if (at == std::string::npos || output_.back() != '\n') return;
    Finished finished;
    const std::string_view status = std::string_view(output_).substr(at + kEnd.size());
    std::from_chars(status.data(), status.data() + status.size(), finished.status);
    finished.output = output_.substr(0, at);
    end(std::move(finished));
  }

  // What sudo says before there is a shell; the shell's own commands have no errors of their own.
  void take_errors(std::string_view bytes) {
    errors_ += bytes;
    const std::size_t asked = errors_.find(kPrompt);
    if (asked == std::string::npos) return;
    errors_.erase(0, asked + kPrompt.size());
    if (!rights_.sudo_password.empty() && !std::exchange(has_password_, true)) {
      return connection_.add_input(*shell_, rights_.sudo_password + "\n");
    }
    const bool is_wrong = !rights_.sudo_password.empty();
    drop_shell();
    end(Error{is_wrong ? "sudo refuses the password"
                       : "sudo asks for a password: put it into the environment variable "
                         "FAULTLINE_SUDO_PASSWORD, or let the user run sudo without one"});
  }

  void ended(const RemoteResult<int>& status) {
    shell_ = nullptr;
    ++lives_;
    if (waiting_.empty()) return;
    std::string why =
        status ? fmt::format("its shell ended with status {}", *status) : status.error().message;
    if (!errors_.empty()) why += ": " + errors_;
    while (why.ends_with('\n')) why.pop_back();
    end(Failure(status ? Failure::Cause::other : status.error().cause, why));
  }

  // Of the first that waits; its owner may add another at once.
  void end(RemoteResult<Finished> how) {
    const Resume resume = std::move(waiting_.front().resume);
    waiting_.pop_front();
    ++begun_;
    begin_next();
    resume(std::move(how));
  }

  Connection& connection_;
  Clock& clock_;
  const Rights rights_;
  std::shared_ptr<Order> shell_;  // null: none is open
  std::uint64_t lives_ = 0;       // of shells
  std::deque<Waiting> waiting_;   // the first is under way
  std::uint64_t begun_ = 0;       // commands
  std::string output_;            // of the first, so far
  std::string errors_;
  bool is_ready_ = false;      // the shell reads commands
  bool has_password_ = false;  // sudo was given it
};

Hand::Hand(Connection& connection, Clock& clock, Rights rights)
    : shell_(std::make_shared<Shell>(connection, clock, std::move(rights))) {}

Hand::~Hand() {
  shell_->close();
}

Task<RemoteResult<Finished>> Hand::run(std::vector<std::string> argv, Duration timeout,
                                       std::string input) {
  auto start = [shell = shell_, script = script_for(argv, input),
                timeout](Shell::Resume resume) mutable {
    shell->add(std::move(script), timeout, std::move(resume));
  };
  RemoteResult<Finished> finished = co_await suspend<RemoteResult<Finished>>(std::move(start));
  co_return finished;
}

}  // namespace faultline::ssh
