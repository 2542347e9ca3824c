#include "harness/environments/ssh/machine.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cstdint>
#include <sstream>
#include <utility>

#include "harness/environments/ssh/remote_words.hpp"

namespace faultline::ssh {

extern const std::string_view kNodeScript;  // node.sh

namespace {

constexpr Duration kToConnect = 20 * kSecond;  // and to carry out the first command
constexpr Duration kPatience = 10 * kSecond;   // with any other
// Of a script of root's, which ends before that: only there can it be killed.
constexpr const char* kScriptSeconds = "9";
constexpr Duration kBeatPatience = 5 * kSecond;
constexpr Duration kPause = 200 * kMillisecond;

std::string trimmed(std::string text) {
  while (text.ends_with('\n')) text.pop_back();
  return text;
}

}  // namespace

Machine::Machine(asio::io_context& loop, Clock& clock, Options options)
    : clock_(clock),
      options_(std::move(options)),
      connection_(loop, clock, options_.login),
      user_(connection_, clock, {}) {}

std::vector<std::string> Machine::script(std::vector<std::string> words) const {
  words.insert(words.begin(), {"sh", options_.folder + "/node.sh"});
  return words;
}

// Error: also a status other than 0, with what was printed.
Task<RemoteResult<std::string>> Machine::ask(Hand& hand, std::vector<std::string> argv,
                                             std::string input, Duration timeout, bool is_logged) {
  std::string words = fmt::format("{}", fmt::join(argv, " "));
  const Time begin = clock_.now();
  const RemoteResult<Finished> finished =
      co_await hand.run(std::move(argv), timeout, std::move(input));
  RemoteResult<std::string> result = Failure();
  if (!finished) {
    result = finished.error();
  } else if (finished->status != 0) {
    const std::string said = trimmed(finished->output);
    result = Error{said.empty() ? fmt::format("status {}", finished->status) : said};
  } else {
    result = {boost::system::in_place_value, finished->output};
  }
  if (is_logged || !result) {
    const std::string how = finished ? fmt::format("status {}", finished->status) : "no answer";
    options_.log(fmt::format("at {:.3f} s, {:.0f} ms, {}: {}\n{}", to_seconds(begin),
                             to_seconds(clock_.now() - begin) * 1000, how, words,
                             result ? *result : result.error().message + "\n"));
  }
  co_return result;
}

// Commands that may be carried out twice: until one is answered.
Task<Result<std::string>> Machine::insist(Hand& hand, std::vector<std::string> argv,
                                          std::string input, Duration patience) {
  const Time deadline = clock_.now() + patience;
  for (;;) {
    const Duration left = deadline - clock_.now();
    RemoteResult<std::string> answer = co_await ask(hand, argv, input, left);
    // What the machine itself says it would say again.
    const bool was_lost = !answer && answer.error().cause == Failure::Cause::connection_lost;
    if (!was_lost || clock_.now() + kPause >= deadline) co_return answer;
    co_await sleep_until(clock_, clock_.now() + kPause);
  }
}

Task<Result<void>> Machine::make_folder() {
  constexpr const char* kMake =
      R"(umask 022; mkdir -p "$0/data" "$0/program" && : >>"$0/log" && cat >"$0/node.sh" &&
echo "$(id -u) $(uname -m) $SSH_CONNECTION")";
  Result<void> done;  // named: g++ 12 takes the temporary for uninitialized
  const auto made = co_await ask(user_, argv_of("sh", "-c", kMake, options_.folder),
                                 std::string(kNodeScript), kToConnect);
  if (!made) {
    done = made.error();
    co_return done;
  }
  std::istringstream words(*made);
  int user = 0;
  int visitor_port = 0;
  words >> user >> facts_.architecture >> facts_.visitor >> visitor_port >> facts_.address >>
      facts_.port;
  if (!words) done = Error{"its shell gave an unexpected answer: " + trimmed(*made)};
  if (!root_) root_.emplace(connection_, clock_, Rights{user != 0, options_.sudo_password});
  co_return done;
}

void Machine::learn(const std::string& said) {
  std::istringstream words(said);
  facts_.addresses = {facts_.address};
  for (std::string what, value; words >> what >> value;) {
    if (what == "firewall") {
      facts_.firewall = value == "nft" ? remote::Firewall::nft : remote::Firewall::iptables;
    } else if (what == "address" && value != facts_.address) {
      facts_.addresses.push_back(value);
    }
  }
}

Task<Result<void>> Machine::begin() {
  Result<void> done = co_await make_folder();
  if (!done) {
    // Some of it may be there: a full disk has room for folders.
    if (connection_.fault().empty()) {
      co_await ask(user_, argv_of("rm", "-rf", options_.folder), "", kPatience);
    }
    co_return done;
  }
  const std::vector<std::string> begin =
      script(argv_of("begin", std::to_string(kSilence / kSecond)));
  Result<std::string> begun = co_await ask(*root_, begin, "", kPatience);
  facts_.why_no_root = begun ? "" : begun.error().message;
  // Without root there is much that can be done.
  if (!begun) begun = co_await ask(user_, begin, "", kPatience);
  if (begun) {
    learn(*begun);
  } else {
    done = begun.error();
    co_await ask(user_, argv_of("rm", "-rf", options_.folder), "", kPatience);
  }
  co_return done;
}

Task<Result<std::string>> Machine::tell(std::vector<std::string> words) {
  Result<std::string> answer = co_await insist(user_, script(std::move(words)), "", kPatience);
  co_return answer;
}

Task<RemoteResult<std::string>> Machine::beat() {
  Hand& hand = root_ && facts_.why_no_root.empty() ? *root_ : user_;
  const std::string all = "[ -e \"$0\" ] || { echo undone; exit; }; exec sh \"$0\" beat";
  RemoteResult<std::string> answer = co_await ask(
      hand, argv_of("sh", "-c", all, options_.folder + "/node.sh"), "", kBeatPatience, false);
  if (answer) *answer = trimmed(*answer);
  co_return answer;
}

Task<Result<void>> Machine::run_as_root(std::string script) {
  Result<void> done;  // named: as above
  if (!facts_.why_no_root.empty()) {
    done = Error{fmt::format("that needs root there: {}", facts_.why_no_root)};
    co_return done;
  }
  const auto run = co_await insist(
      *root_, argv_of("timeout", "-s", "KILL", kScriptSeconds, "sh", "-c", script), "", kPatience);
  if (!run) done = run.error();
  co_return done;
}

Task<Result<void>> Machine::undo_at_the_end(std::string name, std::string script) {
  Result<void> done;  // named: as above
  const std::string file = options_.folder + "/undo-" + name;
  const auto written = co_await insist(user_, argv_of("sh", "-c", "cat >\"$0\"", file),
                                       std::move(script), kPatience);
  if (!written) done = written.error();
  co_return done;
}

Task<Result<void>> Machine::end() {
  follows_.reset();
  Result<void> done;  // named: as above
  Hand& hand = root_ && facts_.why_no_root.empty() ? *root_ : user_;
  // If it is not there any more, all was undone.
  const std::string all = "[ ! -e \"$0\" ] || sh \"$0\" end";
  const auto ended =
      co_await insist(hand, argv_of("sh", "-c", all, options_.folder + "/node.sh"), "", kPatience);
  if (!ended) done = ended.error();
  co_return done;
}

void Machine::follow(const std::string& file, std::function<void(std::string_view bytes)> take) {
  struct Following {
    std::uint64_t taken = 0;
    std::function<void()> begin;
  };
  auto following = std::make_shared<Following>();
  const std::weak_ptr<Following> weak = following;
  const std::weak_ptr<bool> follows = follows_;
  following->begin = [this, follows, weak, file, take = std::move(take)] {
    const auto self = weak.lock();
    OrderEvents events;
    events.output = [self, take](std::string_view bytes) {
      self->taken += bytes.size();
      take(bytes);
    };
    events.ended = [this, self, follows](const Result<int>&) {
      if (follows.expired()) return;
      clock_.call_at(clock_.now() + kPause, [self, follows] {
        if (!follows.expired()) self->begin();
      });
    };
    const std::string from = fmt::format("+{}", self->taken + 1);
    connection_.carry_out(std::make_shared<Order>(
        command_for(script({"run", "tail", "-c", from, "-f", options_.folder + "/" + file})),
        std::move(events)));
  };
  following->begin();
}

}  // namespace faultline::ssh
