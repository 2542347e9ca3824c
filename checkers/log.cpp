#include "checkers/log.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <iterator>
#include <string_view>
#include <utility>

#include "checkers/findings.hpp"
#include "checkers/log_reader.hpp"
#include "checkers/starvation.hpp"

namespace faultline {
namespace {

// The facts that count the violations of each kind.
constexpr std::array<std::pair<std::string_view, std::string_view>, 6> kFactsOfKinds{{
    {"lost", kinds::kLostWrite},
    {"skip", kinds::kMissedEvent},
    {"nonmonotonic", kinds::kOutOfOrder},
    {"duplicate", kinds::kDuplicateElements},
    {"inconsistent", kinds::kPositionConflict},
    {"thin_air", kinds::kUnwrittenValue},
}};

// What is known of one log.
struct KnownLog {
  struct Place {
    std::int64_t message = 0;
    const LogStep* by = nullptr;  // who saw it there first
  };
  std::map<std::int64_t, Place> places;            // by offset
  std::map<std::int64_t, std::int64_t> offsets;    // by message: the first one
  std::map<std::int64_t, const LogStep*> senders;  // by message
  std::set<std::int64_t> polled;                   // messages
  std::set<std::int64_t> polled_in_the_end;        // by clients that read all of the log again
};

bool shows_a_message(const LogStep& step) {
  return step.outcome == OpType::ok && (step.f == log_ops::kSend || !step.read.empty());
}

class LogJudge {
 public:
  LogJudge(const History& history, const std::vector<LogStep>& steps, Duration settle)
      : history_(history), steps_(steps), settle_(settle) {}

  void judge(const Watch& watch, Report& report) {
    for (const LogStep& step : steps_) {
      if (step.f == log_ops::kSend) logs_[step.logs.front()].senders[step.message] = &step;
    }
    for (const LogStep& step : steps_) place_entries(step);
    for (const LogStep& step : steps_) follow(step);
    if (!logs_.empty() && std::ranges::none_of(steps_, shows_a_message)) {
      findings_.add_unknown({}, DoubtKind::too_little_tested,
                            "no send succeeded, and no poll returned a message");
    }
    find_lost();
    tell_counts(report);
    std::move(findings_).tell(history_, watch, report);
  }

 private:
  struct Last {
    std::int64_t offset = 0;
    const LogStep* by = nullptr;
  };
  using LastByLog = std::map<std::int64_t, Last>;

  void add(std::string_view kind, std::int64_t log, std::string what,
           std::initializer_list<const LogStep*> shown) {
    ++counts_[kind];
    Violation violation{kind, std::move(what)};
    for (const LogStep* step : shown) {
      if (step != nullptr) violation.with(step->operation);
    }
    findings_.add_violation(log, std::move(violation));
  }

  void place_entries(const LogStep& step) {
    for (const auto& [log, entries] : step.read) {
      KnownLog& known = logs_[log];
      for (const LogEntry& entry : entries) {
        place(step, log, entry, known);
        if (step.f == log_ops::kPoll) see(step, log, entry, known);
      }
    }
  }

  void place(const LogStep& step, std::int64_t log, const LogEntry& entry, KnownLog& known) {
    const auto [there, is_new] =
        known.places.try_emplace(entry.offset, KnownLog::Place{entry.message, &step});
    if (!is_new && there->second.message != entry.message) {
      add(kinds::kPositionConflict, log,
          fmt::format("offset {} has the message {} and also {}", entry.offset,
                      there->second.message, entry.message),
          {there->second.by, &step});
      return;
    }
    const auto [first, is_first] = known.offsets.try_emplace(entry.message, entry.offset);
    if (is_first || first->second == entry.offset || !is_new) return;
    add(kinds::kDuplicateElements, log,
        fmt::format("the message {} is there twice, at the offsets {} and {}", entry.message,
                    first->second, entry.offset),
        {known.places[first->second].by, &step});
  }

  void see(const LogStep& step, std::int64_t log, const LogEntry& entry, KnownLog& known) {
    if (!known.polled.insert(entry.message).second) return;
    const auto sender = known.senders.find(entry.message);
    if (sender == known.senders.end()) {
      add(kinds::kUnwrittenValue, log,
          fmt::format("a poll returned {}, which nobody sent", entry.message), {&step});
    } else if (sender->second->outcome == OpType::fail) {
      add(kinds::kUnwrittenValue, log,
          fmt::format("a poll returned {}, though sending it had failed", entry.message),
          {sender->second, &step});
    } else if (sender->second->operation.invocation > step.operation.completion) {
      add(kinds::kUnwrittenValue, log,
          fmt::format("a poll returned {}, which was only sent later", entry.message),
          {&step, sender->second});
    }
  }

  // Each client's ops in their order.
  void follow(const LogStep& step) {
    LastByLog& polled = polled_[step.process];
    if (step.outcome == OpType::ok && step.f == log_ops::kAssign) {
      std::erase_if(polled, [&](const auto& one) {
        return std::ranges::find(step.logs, one.first) == step.logs.end();
      });
    }
    if (step.f == log_ops::kRewind) polled.clear();
    if (step.f == log_ops::kPoll) {
      for (const auto& [log, entries] : step.read) {
        for (const LogEntry& entry : entries) advance(step, log, entry, polled);
      }
    }
    if (step.f == log_ops::kSend) {
      for (const auto& [log, entries] : step.read) check_send(step, log, entries.front());
    }
    note_reading(step);
  }

  void advance(const LogStep& step, std::int64_t log, const LogEntry& entry, LastByLog& polled) {
    const auto [last, is_first] = polled.try_emplace(log, Last{entry.offset, &step});
    if (is_first) return;
    const Last before = std::exchange(last->second, {entry.offset, &step});
    const LogStep* const earlier = before.by == &step ? nullptr : before.by;
    if (entry.offset <= before.offset) {
      add(kinds::kOutOfOrder, log,
          fmt::format("process {} polled offset {} after {}", step.process, entry.offset,
                      before.offset),
          {earlier, &step});
      return;
    }
    const auto skipped = logs_[log].places.upper_bound(before.offset);
    if (skipped->first >= entry.offset) return;
    add(kinds::kMissedEvent, log,
        fmt::format("process {} polled offset {} and then {}, without the message {} between them",
                    step.process, before.offset, entry.offset, skipped->second.message),
        {skipped->second.by, earlier, &step});
  }

  void check_send(const LogStep& step, std::int64_t log, const LogEntry& entry) {
    const auto [last, is_first] = sent_[step.process].try_emplace(log, Last{entry.offset, &step});
    if (is_first) return;
    const Last before = std::exchange(last->second, {entry.offset, &step});
    if (entry.offset > before.offset) return;
    add(kinds::kOutOfOrder, log,
        fmt::format("process {} sent {}, which got offset {}, after one that got {}", step.process,
                    step.message, entry.offset, before.offset),
        {before.by, &step});
  }

  // A client that rewound its logs when all was quiet, and then polled until nothing came.
  void note_reading(const LogStep& step) {
    const Time quiet = quiet_ ? *quiet_ + settle_ : kNever;
    if (step.f == log_ops::kRewind) {
      reading_.erase(step.process);
      const bool is_late = history_[step.operation.invocation].time >= quiet;
      if (is_late && step.outcome == OpType::ok) reading_[step.process] = &step;
    }
    const auto reader = reading_.find(step.process);
    if (step.f != log_ops::kPoll || reader == reading_.end()) return;
    for (const auto& [log, entries] : step.read) {
      for (const LogEntry& entry : entries) logs_[log].polled_in_the_end.insert(entry.message);
    }
    if (step.outcome != OpType::ok || !step.read.empty()) return;
    for (const std::int64_t log : reader->second->logs) read_to_the_end_.try_emplace(log, &step);
  }

  void find_lost() {
    const Starvation starvation(history_);
    for (const auto& [log, known] : logs_) {
      const auto reader = read_to_the_end_.find(log);
      if (reader == read_to_the_end_.end()) {
        findings_.add_unknown(log, DoubtKind::too_little_tested,
                              "in the end no client read it from its beginning to its end");
        continue;
      }
      const std::int64_t last = known.polled.empty() ? -1 : last_polled(known);
      for (const auto& [message, sender] : known.senders) {
        if (sender->outcome != OpType::ok || known.polled_in_the_end.contains(message)) continue;
        const std::int64_t offset = sender->read.at(log).front().offset;
        const char* const how =
            known.polled.contains(message) ? "after it had been polled it was gone in the end"
            : offset < last ? "nobody ever polled it, though later messages were polled"
                            : "nobody ever polled it";
        std::string what =
            fmt::format("{} was acknowledged at offset {}, but {}", message, offset, how);
        const Time asked = history_[reader->second->operation.invocation].time;
        const std::string excuse = starvation.excuse(*quiet_, asked);
        if (!excuse.empty()) {
          findings_.add_unknown(log, DoubtKind::busy_machine, what + excuse);
          continue;
        }
        add(kinds::kLostWrite, log, std::move(what), {sender, reader->second});
      }
    }
  }

  static std::int64_t last_polled(const KnownLog& known) {
    std::int64_t last = -1;
    for (const std::int64_t message : known.polled) {
      const auto found = known.offsets.find(message);  // without one another message has its offset
      if (found != known.offsets.end()) last = std::max(last, found->second);
    }
    return last;
  }

  void tell_counts(Report& report) const {
    std::int64_t sent = 0;
    std::int64_t acknowledged = 0;
    std::int64_t polled = 0;
    for (const auto& [log, known] : logs_) {
      sent += std::ssize(known.senders);
      polled += std::ssize(known.polled);
      acknowledged += std::ranges::count_if(
          known.senders, [](const auto& one) { return one.second->outcome == OpType::ok; });
    }
    report.facts = {{"logs", std::ssize(logs_)},
                    {"sent", sent},
                    {"acknowledged", acknowledged},
                    {"polled", polled}};
    for (const auto& [fact, kind] : kFactsOfKinds) {
      const auto found = counts_.find(kind);
      report.facts.emplace_back(fact, found == counts_.end() ? 0 : found->second);
    }
  }

  const History& history_;
  const std::vector<LogStep>& steps_;
  const Duration settle_;
  const std::optional<Time> quiet_ = quiet_since(history_, log_ops::kSend);
  std::map<std::int64_t, KnownLog> logs_;
  std::map<Process, LastByLog> polled_;
  std::map<Process, LastByLog> sent_;
  std::map<Process, const LogStep*> reading_;               // since they rewound
  std::map<std::int64_t, const LogStep*> read_to_the_end_;  // by log: the poll that found nothing
  std::map<std::string_view, std::int64_t> counts_;
  Findings findings_;
};

class Log final : public Checker {
 public:
  explicit Log(Duration settle) : settle_(settle) {}
  std::string name() const override { return "log"; }

  Report check(const History& history, const Watch& watch) const override {
    Report report;
    report.checker = name();
    const auto steps = read_log_steps(history);
    if (!steps) return unreadable(std::move(report), steps.error());
    LogJudge(history, *steps, settle_).judge(watch, report);
    return report;
  }

 private:
  const Duration settle_;
};

}  // namespace

std::unique_ptr<Checker> make_log(Duration settle) {
  return std::make_unique<Log>(settle);
}

}  // namespace faultline
