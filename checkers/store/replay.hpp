// Replay: goes through the changes of a store in the order of their revisions, and holds every
// answer against what the store must have held then. One thread; refers to the records.
#pragma once

#include <boost/unordered/unordered_flat_map.hpp>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "checkers/findings.hpp"
#include "checkers/store/records.hpp"
#include "checkers/store/timeline.hpp"

namespace faultline::revisions {

// A step that would explain an answer which does not fit what is known.
struct Remedy {
  Step::Kind kind = Step::Kind::erase;  // or put; get: either
  Key first = 0;                        // of a key between these two
  Key last = 0;
  std::optional<std::int64_t> value = {};  // that is put; nothing: any
};

// Such an answer. A change that nobody was told of may explain it, if it has one of these steps and
// got the revision `at` or, unless it must be `exactly` that, an earlier one.
struct Contradiction {
  struct Span {
    Key first = 0;
    Key last = 0;
  };
  Violation violation{kinds::kWrongAnswer, ""};
  std::vector<Span> about;  // the keys whose changes contradict it
  std::vector<Remedy> remedies;
  Revision at = 0;
  Revision since = 0;  // a change up to that one would contradict other answers, or change nothing
  bool exactly = false;
  // Its place in the order of the replay, and that of what is wrong within the answer.
  std::size_t answer = 0;
  std::int64_t part = INT64_MIN;
  // It is no answer: a change that was given a revision would have done something else there.
  bool is_of_placed = false;
};

class Replay {
 public:
  Replay(const History& history, const Records& records);

  // Has a transaction whose revision is not known change the store at this one, which is free, by
  // its steps for when its conditions hold, or by the others.
  void place(const Transaction& transaction, bool held, Revision revision);
  void remove(Revision revision);

  // The first answer that does not fit. Costs only what has changed since the last call.
  std::optional<Contradiction> run();

  // The last revision up to `latest` at which something may have happened of which nobody was
  // told. 0: there is none.
  Revision last_gap(Revision latest) const;
  bool is_free(Revision revision) const;  // no change has it

 private:
  enum class Kind : std::uint8_t { change, deletion, read, range, telling };
  struct Item {
    Revision revision = 0;
    Kind kind = Kind::change;
    std::size_t index = 0;  // of its records
    std::size_t event = 0;  // of a telling, if this is about a deletion that it tells
  };
  using Found = std::optional<Contradiction>;

  void add_items();
  void add_known_spans();
  void add_last_sights();
  void see(const Operation& by, std::int64_t value, Revision revision);
  Found look(const Item& item);
  Found apply(const Transaction& transaction, bool held, Revision revision, bool is_read = false);
  bool holds(const Condition& condition, Revision at) const;
  Found check_conditions(const Transaction& transaction, bool held, Revision at) const;
  Found check_result(const Transaction& transaction, const Step& step, const Value& result,
                     Revision now, Revision before) const;
  Found check_deletion(const Telling& telling, const Event& event) const;
  Found check_range(const Range& range) const;
  Found check_telling(const Telling& telling) const;
  Found check_event(const Telling& telling, const Event& event) const;
  // `found`: what `by` was told of the key, which held something else at that revision.
  Contradiction differs(const Operation& by, Key key, Revision at, const std::string& found) const;
  std::string process_of(const Operation& operation) const;

  const History& history_;
  const Records& records_;
  std::vector<Item> items_;  // in the order of their revisions
  struct Placed {
    const Transaction* transaction = nullptr;
    bool held = true;
  };
  std::map<Revision, Placed> placed_;
  std::map<Revision, Revision> known_;  // from and to: all that happened then is known
  // When a value was last seen, and by whom: until then nothing has changed its key.
  struct Sight {
    Revision revision = 0;
    const Operation* by = nullptr;
  };
  boost::unordered_flat_map<std::int64_t, Sight> last_sights_;  // by value
  Timeline timeline_;
  Revision reached_ = 0;  // all answers before it fit
};

}  // namespace faultline::revisions
