#include "targets/engine/folder/line_client.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <boost/asio/buffer.hpp>
#include <boost/asio/error.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/this_coro.hpp>
#include <cassert>
#include <optional>
#include <set>

#include "harness/core/op_error.hpp"
#include "harness/core/tools/assertion_files.hpp"
#include "harness/core/tools/exit_status.hpp"
#include "targets/engine/folder/asking.hpp"
#include "targets/engine/folder/line_protocol.hpp"

namespace faultline::folder {

// The exchange of lines with one running program.
struct Conversation {
  Conversation(std::unique_ptr<RunningProgram> running, const asio::any_io_executor& executor)
      : program(std::move(running)), output(executor, program->output()) {}
  ~Conversation() { output.release(); }  // the program closes it
  Conversation(const Conversation&) = delete;
  Conversation& operator=(const Conversation&) = delete;

  std::unique_ptr<RunningProgram> program;
  asio::posix::stream_descriptor output;
  std::string unread;  // said already
  bool is_in_banner = false;
  std::array<char, 1 << 16> buffer{};
  int answers = 0;         // that were taken as such
  Time begun = kNever;     // when it had read its first question
  Duration patience = 0;   // with it, once it has read the question that is open
  Time deadline = kNever;  // of that question
  Time watched = kNever;   // the next time that somebody looks at the deadline
};

namespace {

using boost::system::error_code;

// Of an op whose function the system does not have. It is not asked for again.
const Symbol kUnsupported = Symbol::of("unsupported");

constexpr std::size_t kMostOfALine = std::size_t{16} << 20;  // a set of two million elements
// In this time after an answer a second one is expected, if any.
constexpr Duration kSecondAnswer = 5 * kMillisecond;
// How long the kernel may take to tell how a process ended whose output is at its end.
constexpr Duration kDeathNotice = 500 * kMillisecond;
// Before it is started again, so that a client that cannot work leaves the machine to the nodes.
constexpr Duration kPause = 100 * kMillisecond;
// How often to look whether one that was just started has read its first question.
constexpr Duration kLookAgain = 5 * kMillisecond;

struct Line {
  std::string text;   // without its end
  std::string fault;  // or what came instead
};

std::string describe(const RunningProgram::End& end) {
  std::string text = describe_exit_status(end.status);
  const std::string& said = end.last_lines;
  if (!said.empty()) text += ": " + excerpt(said.substr(said.rfind('\n') + 1));
  return text;
}

// When the SDK of Antithesis for Python is imported, it prints a line with the path of its file,
// and then an empty line. Neither is an answer.
void drop_banner(Conversation& talk) {
  std::string& text = talk.unread;
  const std::size_t end = text.starts_with('{') ? std::string::npos : text.find('\n');
  if (end != std::string::npos && text.rfind(kAssertionFilePrefix, end) != std::string::npos) {
    text.erase(0, end + 1);
    talk.is_in_banner = true;
  }
  if (!talk.is_in_banner || text.empty()) return;
  if (text.starts_with('\n')) text.erase(0, 1);
  talk.is_in_banner = false;
}

// Reads what is there by now. False: and then its output ended.
bool take_unasked(Conversation& talk) {
  auto& buffer = talk.buffer;
  ssize_t size = 0;
  while (talk.unread.size() < kMostOfALine &&
         (size = ::read(talk.program->output(), buffer.data(), buffer.size())) > 0) {
    talk.unread.append(buffer.data(), static_cast<std::size_t>(size));
  }
  drop_banner(talk);
  return size != 0;
}

// Sees to it that the reading ends at the deadline. One callback of the clock serves many
// questions.
void watch(Clock& clock, const std::shared_ptr<Conversation>& talk) {
  if (talk->deadline >= talk->watched) return;
  const Time when = talk->watched = talk->deadline;
  clock.call_at(when, [&clock, when, weak = std::weak_ptr(talk)] {
    const auto still = weak.lock();
    if (!still) return;
    if (still->watched == when) still->watched = kNever;
    if (clock.now() < still->deadline) return watch(clock, still);
    error_code ignored;
    still->output.cancel(ignored);
  });
}

// Notes when a program that was just started has begun to work; the time for its answer begins
// then.
void watch_start(Clock& clock, const std::shared_ptr<Conversation>& talk) {
  clock.call_at(clock.now() + kLookAgain, [&clock, weak = std::weak_ptr(talk)] {
    const auto still = weak.lock();
    if (!still || still->begun != kNever) return;
    if (!still->program->has_read()) return watch_start(clock, still);
    still->begun = clock.now();
    still->deadline = still->begun + still->patience;
    watch(clock, still);
  });
}

class LineClient final : public Client {
 public:
  LineClient(Environment& environment, NodeId node, Process process, LineClientOptions options)
      : clock_(environment.clock()),
        programs_(*environment.powers().programs),
        options_(std::move(options)),
        directory_(environment.powers().launching->directory(kClients)),
        process_(process) {
    start_.argv = options_.argv;
    start_.environment =
        client_variables(environment, node, process, options_.object, options_.timeout);
    start_.environment.push_back(assertion_file_of_client(directory_, process, 0));
    start_.log = options_.log;
    start_.label = std::to_string(process);
  }

  Task<Op> invoke(Op op) override {
    if (std::ranges::find(options_.functions, op.f) == options_.functions.end()) {
      co_return completion(op, OpType::fail, kUnsupported);
    }
    options_.first_answer->asked = std::min(options_.first_answer->asked, clock_.now());
    if (!talk_ && options_.idle && !options_.idle->empty()) {
      talk_ = std::move(options_.idle->back());
      options_.idle->pop_back();
    }
    std::string fault = look_between_questions();
    if (fault.empty() && !talk_) fault = co_await begin();
    // Nothing of the op was sent. But whoever loses his program is not who he was.
    Op done = completion(op, talk_ ? OpType::info : OpType::fail, Symbol::of(fault));
    done.time = kNever;
    if (fault.empty()) {
      LineAnswer answer = co_await ask(op);
      done = std::move(answer.completion);
      fault = std::move(answer.fault);
    }
    if (fault.empty() && done.type != OpType::info && done.error != kTimeout) {
      if (done.error == kUnsupported) std::erase(options_.functions, done.f);
      if (!options_.has_json_values) keep_account(done);
      co_return done;
    }
    if (fault.empty() && options_.idle && held_.empty()) {
      options_.idle->push_back(std::exchange(talk_, nullptr));
      remembers_ = false;
      co_return done;
    }
    // What it held may end with its program, and so must the process that held it.
    if (!held_.empty()) done.type = OpType::info;
    if (talk_ && !fault.empty()) talk_->program->note(fmt::format("{}: {}", to_string(op), fault));
    talk_.reset();
    remembers_ = false;
    if (!fault.empty()) count_fault(fault);
    co_await sleep_until(clock_, clock_.now() + kPause);
    co_return done;
  }

  // Empty, or why it cannot be started.
  Task<std::string> begin() {
    const asio::any_io_executor executor = co_await asio::this_coro::executor;
    start_.environment.back() = assertion_file_of_client(directory_, process_, starts_++);
    auto program = programs_.start(start_);
    if (!program) co_return "the client cannot be started: " + program.error().message;
    talk_ = std::make_shared<Conversation>(std::move(*program), executor);
    co_return "";
  }

 private:
  // Then nothing is to be read, neither an end nor a line that nobody asked for. Empty, or what is
  // wrong.
  std::string look_between_questions() {
    if (!talk_) return "";
    const bool goes_on = take_unasked(*talk_);
    if (!talk_->unread.empty()) return unasked();
    if (goes_on) return "";
    if (!held_.empty()) give_up_what_it_held();
    // Its place among the changes, or the service that it registered, is gone with it.
    if (remembers_) return "it ended between two ops";
    talk_->program->note("it ended between two ops, and is started again");
    talk_.reset();
    return "";
  }

  // Of the locks and the leaderships that the program has, and of what only it knows.
  void keep_account(const Op& done) {
    static const std::array kTakes{Symbol::of("acquire"), Symbol::of("campaign")};
    static const std::array kLacks{Symbol::of("not-held"), Symbol::of("not-leading")};
    static const std::array kGivesBack{Symbol::of("release"), Symbol::of("resign")};
    static const std::array kRemembers{Symbol::of("watch"), Symbol::of("register")};
    const auto is_among = [](const auto& all, Symbol one) {
      return std::ranges::find(all, one) != all.end();
    };
    const bool succeeded = done.type == OpType::ok;
    if (succeeded && is_among(kTakes, done.f)) held_.insert(done.key);
    if (succeeded && is_among(kRemembers, done.f)) remembers_ = true;
    if (succeeded ? is_among(kGivesBack, done.f) : is_among(kLacks, done.error)) {
      held_.erase(done.key);
    }
  }

  [[noreturn]] void give_up_what_it_held() const {
    const bool leads = options_.object == "election";
    const std::string what =
        fmt::format("a client ({}) ended by itself while it {}", fmt::join(options_.argv, " "),
                    leads ? "led" : "had a lock");
    talk_->program->note(what);
    throw UntrustedClient(
        fmt::format("{}: if {} ended with it, others may legitimately {}; a client of {} must go "
                    "on until its standard input ends",
                    what, leads ? "its leadership" : "the lock", leads ? "lead" : "have it",
                    leads ? "elections" : "locks"));
  }

  // It said too much. If that is an answer, an earlier one may have been too much already, and each
  // since then been taken for that to the next op.
  std::string unasked() const {
    if (talk_->answers > 0 && may_be_answer(talk_->unread)) {
      const std::string what =
          fmt::format("a client ({}) gave more answers than it was asked questions: {}",
                      fmt::join(options_.argv, " "), excerpt(talk_->unread));
      talk_->program->note(what);
      throw UntrustedClient(what + "; so its earlier ones may belong to other ops");
    }
    return stray_line(excerpt(talk_->unread), ", though nothing was asked");
  }

  void count_fault(const std::string& fault) const {
    FirstAnswer& first = *options_.first_answer;
    first.failing = std::min(first.failing, clock_.now());
    const Duration waited = clock_.now() - first.asked;
    const bool useless =
        ++first.faults >= first.most_faults && clock_.now() - first.failing >= first.patience;
    if (first.came || (!useless && waited < first.silence)) return;
    throw UntrustedClient(fmt::format("no client ({}) has answered as it should in {:.0f} s: {}{}",
                                      fmt::join(options_.argv, " "), to_seconds(waited), fault,
                                      options_.advice()));
  }

  // The completion's time is when the program could ask the cluster.
  Task<LineAnswer> ask(Op op) {
    const std::shared_ptr<Conversation> talk = talk_;
    const bool starts = talk->answers == 0;
    talk->patience = options_.timeout + options_.grace + (starts ? options_.start : 0);
    talk->deadline = clock_.now() + (starts ? options_.begin : talk->patience);
    watch(clock_, talk);
    Line line;
    if (talk->program->send(question(op, options_.idle != nullptr, options_.has_json_values))) {
      if (starts) watch_start(clock_, talk);
      line = co_await next_line(*talk);
    } else {
      line.fault = co_await how_it_ended(*talk->program, "does not read its standard input");
    }
    talk->deadline = kNever;
    if (line.fault.empty()) talk->begun = std::min(talk->begun, clock_.now());
    if (starts) op.time = talk->begun;
    if (!line.fault.empty()) co_return LineAnswer{unanswered(op, line.fault), line.fault};
    LineAnswer answer = options_.has_json_values ? read_json_answer(op, line.text)
                                                 : read_answer(options_.object, op, line.text);
    // Is there a second one? If it is to another question, the one to this is still to come.
    if (talk->answers == 0 || !answer.fault.empty()) {
      co_await sleep_until(clock_, clock_.now() + kSecondAnswer);
      take_unasked(*talk);
    }
    if (!talk->unread.empty()) {
      const bool again = talk->answers == 0 && answer.fault.empty() && may_be_answer(talk->unread);
      const std::string fault = again ? fmt::format("answered twice: {}, then {}",
                                                    excerpt(line.text), excerpt(talk->unread))
                                      : unasked();
      if (answer.fault.empty()) answer = {unanswered(op, fault), fault};
    }
    ++talk->answers;
    if (answer.fault.empty()) options_.first_answer->came = true;
    co_return answer;
  }

  Task<Line> next_line(Conversation& talk) {
    for (std::size_t searched = 0;;) {
      const std::size_t end = talk.unread.find('\n', searched);
      if (end != std::string::npos) {
        Line line{talk.unread.substr(0, end), ""};
        talk.unread.erase(0, end + 1);
        drop_banner(talk);
        co_return line;
      }
      if (talk.unread.size() >= kMostOfALine) {
        co_return Line{"", stray_line(excerpt(talk.unread), ": that line has no end")};
      }
      searched = talk.unread.size();
      error_code error;
      auto token = asio::redirect_error(asio::use_awaitable, error);
      const std::size_t size =
          co_await talk.output.async_read_some(asio::buffer(talk.buffer), token);
      talk.unread.append(talk.buffer.data(), size);
      if (!talk.unread.starts_with('{')) searched = 0;
      drop_banner(talk);
      if (error == asio::error::operation_aborted) {
        // A busy machine does that, too.
        options_.first_answer->faults = 0;
        options_.first_answer->failing = kNever;
        std::string what = talk.begun != kNever
                               ? fmt::format("no answer within {} s", to_seconds(talk.patience))
                               : fmt::format("did not read its standard input within {} s",
                                             to_seconds(options_.begin));
        if (!talk.unread.empty()) what += ", but " + excerpt(talk.unread) + " without an end";
        co_return Line{"", what};
      }
      if (error) break;
    }
    Line line;
    line.fault = co_await how_it_ended(*talk.program, "closed its standard output");
    co_return line;
  }

  // `otherwise`: if it goes on.
  Task<std::string> how_it_ended(RunningProgram& program, std::string otherwise) {
    const Time deadline = clock_.now() + kDeathNotice;
    for (;;) {
      const std::optional<RunningProgram::End> end = program.ended();
      if (end) co_return describe(*end);
      if (clock_.now() >= deadline) co_return otherwise;
      co_await sleep_until(clock_, clock_.now() + kMillisecond);
    }
  }

  Clock& clock_;
  ProgramPower& programs_;
  LineClientOptions options_;  // without the functions that the system turned out to lack
  const std::string directory_;  // of the clients
  const Process process_;
  ProgramStart start_;  // the last variable is that of the assertions
  int starts_ = 0;
  std::shared_ptr<Conversation> talk_;  // null: no process
  std::set<Value> held_;                // the keys of what it has locked, or where it leads
  bool remembers_ = false;              // what the next op goes on from
};

}  // namespace

std::vector<std::pair<std::string, std::string>> client_variables(Environment& environment,
                                                                  NodeId node, Process process,
                                                                  const std::string& object,
                                                                  Duration timeout) {
  return {{"PYTHONUNBUFFERED", "1"},
          {kOutputDirectoryVariable, environment.powers().launching->directory(kClients)},
          {"FAULTLINE_NODE", node_name(node)},
          {"FAULTLINE_ADDRESS", environment.powers().launching->address(node)},
          {"FAULTLINE_ADDRESSES", fmt::format("{}", fmt::join(addresses_of(environment), ","))},
          {"FAULTLINE_OBJECT", object},
          {"FAULTLINE_PROCESS", std::to_string(process)},
          {"FAULTLINE_TIMEOUT", fmt::format("{}", to_seconds(timeout))}};
}

std::unique_ptr<Client> make_line_client(Environment& environment, NodeId node, Process process,
                                         LineClientOptions options) {
  assert(environment.powers().programs != nullptr && environment.powers().launching != nullptr);
  return std::make_unique<LineClient>(environment, node, process, std::move(options));
}

Task<std::unique_ptr<Client>> start_line_client(Environment& environment, NodeId node,
                                                Process process, LineClientOptions options) {
  auto client = std::make_unique<LineClient>(environment, node, process, std::move(options));
  co_await client->begin();  // If that fails, the first operation tries again and says why.
  co_return client;
}

}  // namespace faultline::folder
