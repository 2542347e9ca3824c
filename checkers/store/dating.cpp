#include "checkers/store/dating.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/unordered/unordered_flat_map.hpp>
#include <utility>

namespace faultline::revisions {
namespace {

class Dating {
 public:
  Dating(const History& history, Records& records) : history_(history), records_(records) {}

  OpResult<std::optional<Violation>> date() {
    for (Transaction& each : records_.transactions) {
      if (each.is_expiry) continue;
      for (const bool held : {true, false}) {
        for (const Step& step : held ? each.steps : each.others) {
          if (step.kind != Step::Kind::put) continue;
          if (!puts_.try_emplace(step.value, Put{&each, step.key, held}).second) {
            return OpError{each.operation.invocation, fmt::format("puts {} again", step.value)};
          }
        }
      }
    }
    for (const Sight& sight : sights_in(records_)) {
      if (auto wrong = see(sight)) return wrong;
    }
    return find_disorder();
  }

 private:
  struct Put {
    Transaction* by = nullptr;
    Key key = 0;
    bool held = true;
  };

  std::optional<Violation> see(const Sight& sight) {
    const auto& [key, value, revision] = sight.entry;
    const std::string told =
        fmt::format("process {} was told that key {} got {} at revision {}",
                    history_[sight.by->invocation].process, key, value, revision);
    const auto found = puts_.find(value);
    if (found == puts_.end() || found->second.key != key) {
      return Violation{kinds::kUnwrittenValue, told + ", but nobody put that there"}.with(
          *sight.by);
    }
    Transaction& put = *found->second.by;
    std::string why;
    std::string_view kind = kinds::kUnwrittenValue;
    if (put.outcome == OpType::fail) {
      why = ", though that had failed";
    } else if (put.operation.invocation > sight.at) {
      why = " before anybody had asked for it";
    } else if (put.held && *put.held != found->second.held) {
      why = ", but that is what the transaction would have done otherwise";
    } else if (put.revision != 0 && put.revision != revision) {
      why = fmt::format(", but it was revision {}", put.revision);
      kind = kinds::kPositionConflict;
    }
    if (!why.empty()) {
      Violation violation{kind, told + why};
      violation.with(put.operation);
      if (const Operation* const first = seen_[value]) violation.with(*first);
      return violation.with(*sight.by);
    }
    put.revision = revision;
    put.held = found->second.held;
    const Operation*& first = seen_[value];
    if (first == nullptr) first = sight.by;
    return std::nullopt;
  }

  std::optional<Violation> find_disorder() const {
    boost::unordered_flat_map<Revision, const Transaction*> by_revision;
    for (const Transaction& each : records_.transactions) {
      if (each.revision == 0) continue;
      const auto [other, is_new] = by_revision.try_emplace(each.revision, &each);
      if (!is_new) {
        return Violation{kinds::kPositionConflict,
                         fmt::format("two changes have the revision {}", each.revision)}
            .with(other->second->operation)
            .with(each.operation);
      }
      if (each.revision <= each.known) {
        return Violation{kinds::kOutOfOrder,
                         fmt::format("a change got the revision {}, though {} had been told before "
                                     "it was asked for",
                                     each.revision, each.known)}
            .with(each.operation);
      }
    }
    return std::nullopt;
  }

  const History& history_;
  Records& records_;
  boost::unordered_flat_map<std::int64_t, Put> puts_;  // by the value
  boost::unordered_flat_map<std::int64_t, const Operation*> seen_;
};

}  // namespace

std::vector<Sight> sights_in(const Records& records) {
  std::vector<Sight> all;
  const auto add = [&all](const Operation& by, const Entry& entry) {
    all.push_back({by.completion, &by, entry});
  };
  const auto add_results = [&](const Transaction& transaction) {
    const std::vector<Step>& steps =
        transaction.held.value_or(true) ? transaction.steps : transaction.others;
    for (std::size_t i = 0; i < transaction.results.size(); ++i) {
      const Value::List told = transaction.results[i].items();
      const bool is_past = steps[i].kind == Step::Kind::past;
      if ((steps[i].kind != Step::Kind::get && !is_past) || told.size() < 2) continue;
      add(transaction.operation,
          {steps[i].key, told[told.size() - 2].integer(), told[told.size() - 1].integer()});
    }
  };
  for (const Transaction& each : records.transactions) add_results(each);
  for (const Transaction& each : records.reads) add_results(each);
  for (const Range& range : records.ranges) {
    for (const Entry& entry : range.entries) add(range.operation, entry);
  }
  for (const Telling& telling : records.tellings) {
    for (const Event& event : telling.events) {
      if (event.value) add(telling.operation, {event.key, *event.value, event.revision});
    }
  }
  std::ranges::stable_sort(all, {}, &Sight::at);
  return all;
}

OpResult<std::optional<Violation>> date_changes(const History& history, Records& records) {
  return Dating(history, records).date();
}

}  // namespace faultline::revisions
