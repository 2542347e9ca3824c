#include "checkers/sequential.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/unordered/unordered_flat_map.hpp>
#include <boost/unordered/unordered_flat_set.hpp>

#include "checkers/findings.hpp"

namespace faultline {
namespace {

struct KeySighting {
  Sighting sighting;
  const KeyAccesses* key = nullptr;
};

// Of all keys, in the order of the history.
std::vector<KeySighting> sightings_of_all(const std::vector<KeyAccesses>& keys) {
  std::vector<KeySighting> all;
  for (const KeyAccesses& key : keys) {
    for (const Sighting& sighting : sightings(key)) all.push_back({sighting, &key});
  }
  std::ranges::sort(all, {}, [](const KeySighting& each) { return each.sighting.at; });
  return all;
}

// What sessions have seen of each other's writes.
class Onlookers {
 public:
  // Nothing, or what `read` had to see, but did not.
  std::optional<Violation> judge(const KeyAccesses& key, const Access& read) {
    const auto write = places_.find(&key);
    if (write == places_.end()) return std::nullopt;  // nobody has written it yet
    const auto seen = latest_.find({session_of(read.process), write->second.session});
    if (seen == latest_.end() || seen->second.number < write->second.number) return std::nullopt;
    ++obliged_;
    if (!read.values.empty()) return std::nullopt;
    return explain(read, *seen->second.access, *seen->second.key, key);
  }

  void see(const KeyAccesses& key, const Access& access, bool writes) {
    const std::uint32_t session = session_of(access.process);
    if (writes) {
      places_[&key] = {session, ++writes_[session]};
      if (access.returned == Access::kOpen) sessions_.erase(access.process);
    } else if (access.values.empty()) {
      return;
    }
    const Place& place = places_.at(&key);
    Latest& latest = latest_[{session, place.session}];
    if (place.number > latest.number) latest = {place.number, &access, &key};
  }

  std::int64_t obliged() const { return obliged_; }

 private:
  struct Place {
    std::uint32_t session = 0;
    std::uint32_t number = 0;  // among the writes of the session, from 1
  };
  struct Latest {
    std::uint32_t number = 0;
    const Access* access = nullptr;  // that saw it first
    const KeyAccesses* key = nullptr;
  };

  std::uint32_t session_of(Process process) {
    const auto [found, is_new] = sessions_.try_emplace(process, writes_.size());
    if (is_new) writes_.push_back(0);
    return found->second;
  }

  static Violation explain(const Access& read, const Access& seen, const KeyAccesses& seen_key,
                           const KeyAccesses& key) {
    const Access& write = key.writes.front();
    const Access& later = seen_key.writes.front();
    const bool own = seen.invoked == later.invoked;
    std::string what = fmt::format("process {} read nil, though it had {} ", read.process,
                                   own ? "written" : "seen");
    if (&key == &seen_key) {
      what += "it before";
    } else {
      what += fmt::format("key {}, which process {} wrote after this one", seen_key.key.to_string(),
                          write.process);
    }
    return Violation{kinds::kStaleRead, std::move(what)}.with(write).with(later).with(seen).with(
        read);
  }

  boost::unordered_flat_map<const KeyAccesses*, Place> places_;  // of the write of a key
  boost::unordered_flat_map<Process, std::uint32_t> sessions_;   // that go on
  std::vector<std::uint32_t> writes_;                            // of each session
  // By reading and writing session.
  boost::unordered_flat_map<std::pair<std::uint32_t, std::uint32_t>, Latest> latest_;
  std::int64_t obliged_ = 0;
};

class Sequential final : public Checker {
 public:
  std::string name() const override { return "sequential"; }

  Report check(const History& history, const Watch& watch) const override {
    Report report;
    report.checker = name();
    const auto keys = read_accesses(history);
    if (!keys) return unreadable(std::move(report), keys.error());
    Findings findings;
    for (const KeyAccesses& key : *keys) {
      if (key.writes.size() > 1) {
        const OpError again{key.writes[1].invoked,
                            fmt::format("writes key {} again", key.key.to_string())};
        return unreadable(std::move(report), again);
      }
      if (auto wrong = first_thin_air(key)) findings.add_violation(key.key, std::move(*wrong));
    }
    std::int64_t obliged = 0;
    if (!findings.has_violation()) obliged = look(*keys, findings);
    if (obliged == 0) {
      findings.add_unknown({}, DoubtKind::too_little_tested,
                           "no process read a key that it had to see, so the order was not tested");
    }
    tell_accesses(*keys, report);
    report.facts.emplace_back("obliged_reads", obliged);
    std::move(findings).tell(history, watch, report);
    return report;
  }

 private:
  // Returns how many reads had to see something. One violation of a key is enough.
  static std::int64_t look(const std::vector<KeyAccesses>& keys, Findings& findings) {
    Onlookers onlookers;
    boost::unordered_flat_set<const KeyAccesses*> wrong;
    for (const auto& [sighting, key] : sightings_of_all(keys)) {
      const Access& access = *sighting.access;
      if (!sighting.writes) {
        auto violation = onlookers.judge(*key, access);
        if (violation && wrong.insert(key).second) {
          findings.add_violation(key->key, std::move(*violation));
        }
      }
      onlookers.see(*key, access, sighting.writes);
    }
    return onlookers.obliged();
  }
};

}  // namespace

std::unique_ptr<Checker> make_sequential() {
  return std::make_unique<Sequential>();
}

}  // namespace faultline
