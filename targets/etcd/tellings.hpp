// Tellings: what several watches of the same store, on one connection, have been told, each by
// itself. It reads the messages of the connection, and says what is to be asked for to go on when
// that was cut. A plain value.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "harness/core/value.hpp"
#include "targets/etcd/watch_plan.hpp"

namespace faultline::etcd::store {

class Tellings {
 public:
  // `first`: the revision with which they begin; 0: the one after the present.
  Tellings(Value store, const WatchPlan& plan, std::int64_t first);

  // The message that asks how far all watches of a connection have been told.
  static constexpr const char* kProgressRequest = R"({"progress_request":{}})";

  // What to send on a new connection: a message for each watch, behind one another.
  std::string requests();
  // Takes the result of a message. False: the connection is of no use any more.
  bool take(const nlohmann::json& result);

  // Whether all watches were created and told of everything up to this revision, but for those
  // that etcd has cancelled.
  bool reach(std::int64_t revision) const;
  // The revision before which the past was gone when etcd cancelled a watch that needed it; 0: it
  // did not.
  std::int64_t compacted() const { return compacted_; }

  // What was told since the last call, as the value of a `watch`: each distinct telling once. If
  // all watches are up to date, the tellings go as far as all of them have come, so that they
  // differ only if the watches do, and one of nothing is a telling, too. Else nothing may have been
  // told.
  Value told(bool are_up_to_date);

 private:
  struct Watch {
    bool is_created = false;   // on the connection of now
    bool is_canceled = false;  // since it needed what was compacted
    bool is_ordered = true;    // no event was older than the one before
    std::int64_t from = 0;     // the first revision that is not told of yet; 0: not known
    std::int64_t last = 0;     // everything up to it has come
    Value::List events = {};   // that are not told of yet
    // A watch from the present may get events that are not newer than its `created` answer, since
    // etcd reads that revision after it has registered the watch. They are left out.
    bool may_begin_early = false;
  };

  void take_events(const nlohmann::json& result, Watch& watch) const;
  // Its telling up to that revision, which is not told again.
  static Value cut(Watch& watch, std::int64_t last);

  const Value store_;
  const bool has_previous_;
  const bool asks_progress_;
  std::vector<Watch> watches_;
  // By their numbers on the connection, which are given in the order in which they are created.
  std::map<std::int64_t, std::size_t> numbers_;
  std::int64_t compacted_ = 0;
};

}  // namespace faultline::etcd::store
