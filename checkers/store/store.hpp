// store: does a store with revisions tell everybody the same history?
//
// In etcd, ZooKeeper, Consul or a key-value bucket of NATS every change of the store gets a
// revision, greater than all revisions before it. Keys are therefore not independent: one order of
// changes must explain every answer, whoever gave it. All operations carry the same `key`, which
// names the store; the keys within it and their values are integers, and no value is written twice.
//
//   f         value of the op            value of an ok
//   put       [key value]                its revision
//   register  [key value seconds]        the same: the key lives on a lease of its own
//   renew                                none: the last lease of this process has its time anew
//   delete    key                        [revision n]: n keys were deleted, 0 or 1
//   get       key                        [revision value changed], or [revision] if it is absent
//   range     [first last limit]         [revision count entries], entries [key value changed]
//   past      [first last ago]           the same, as it was at the revision that is returned
//   dump                                 the same of all keys, as the asked member alone has them
//   txn       [conditions steps others]  [revision branch results]
//   compact   ago                        the revision before which the past is thrown away
//   watch     ago, or nothing            [from to events], or a list of several such
//   hash                                 [revision compacted hash], of one member's whole state
//
// `revision` is that of the state which was read. A get may have null there if the store does not
// tell it. `changed` is the revision at which the key got its value. `count` is the number of keys
// in the range, of which `limit` (0: no limit) may leave out the last ones.
//
// `ago` counts revisions back from the newest that the client has heard of; a negative one lies in
// the future. A read of the future, or of what was thrown away, fails with `future` or `compacted`.
//
// A txn does `steps` if all conditions hold (branch 1), else `others` (branch 0). A condition is
// [key value], or [key null] if the key must be absent. Steps and their results:
//
//   ["put" key value]   null            ["get" key]        [value changed], or null if it is absent
//   ["delete" key]      0 or 1          ["past" key ago]   [revision value changed], or [revision]
//
// A watch tells all changes of the revisions `from` to `to`, each once and in order, as [revision
// key value previous]: a deleted key has the value null, as has a key without a previous value. Who
// does not know previous values leaves them out. The next watch of a process that names no `ago`
// goes on after `to`. One from before the first revision begins at the oldest one that is left.
//
// The checker puts together what all answers tell of each revision, and replays the store in the
// order of revisions. Whatever contradicts that is a violation, and so is an answer that is older
// than what had been acknowledged when it was asked for; only `dump`, `hash` and `watch` may be
// behind. Each reason names the operations that contradict one another.
//
// A renewal must not fail with `gone` while its lease has time left, nor a read of a known revision
// with `future`. `compacted` is always accepted, since a store may compact by itself.
#pragma once

#include <memory>

#include "harness/core/checker.hpp"
#include "harness/core/time.hpp"

namespace faultline {

// Leases that ended too early explain what is wrong with their keys and hide nothing else. So they
// can be judged apart from all other rules.
enum class StoreRules {
  all,
  all_but_leases,  // a lease may end at any time
  leases,          // the first violation, if it is none without leases
};

// Unknown if nothing was written. `bound`: how long after the last heal a member may still be
// behind. Stateless; any thread. Costs O(n log n), and the size of the answers.
std::unique_ptr<Checker> make_store(Duration bound, StoreRules rules = StoreRules::all);

}  // namespace faultline
