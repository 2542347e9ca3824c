#include "targets/etcd/store_client.hpp"

#include <fmt/format.h>

#include <limits>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <utility>

#include "targets/etcd/etcd_request.hpp"
#include "targets/etcd/fields.hpp"
#include "targets/etcd/lease.hpp"
#include "targets/etcd/member_hash.hpp"
#include "targets/etcd/store_answer.hpp"
#include "targets/etcd/store_names.hpp"
#include "targets/etcd/store_request.hpp"
#include "targets/etcd/store_watch.hpp"

namespace faultline::etcd {
namespace store {
namespace {

const Symbol kCompacted = Symbol::of("compacted");

ClientOptions options_of(Process process, const StoreClientOptions& options) {
  ClientOptions own = options.client;
  own.stays |= options.rng.split("stays").split(static_cast<std::uint64_t>(process)).chance(1, 4);
  return own;
}

class StoreClient : public Client {
 public:
  StoreClient(Environment& environment, NodeId home, Process process,
              const StoreClientOptions& options)
      : environment_(environment),
        home_(home),
        process_(process),
        options_(options_of(process, options)),
        nodes_(environment, home, options_),
        hash_(environment, home, options_, options.peer_port),
        plans_(options.rng, options.compacts),
        newest_deletion_(options.newest_deletion) {
    Rng rng = options.rng.split("careful").split(static_cast<std::uint64_t>(process));
    heard_.is_careful = rng.chance(1, 2);
  }

  Task<Op> invoke(Op op) override {
    const Time deadline = environment_.clock().now() + options_.op_timeout;
    nodes_.go_home();
    const bool needs_newest = op.f == kPast || op.f == kTxn || op.f == kCompact;
    if (needs_newest && heard_.newest == 0) co_await look(op.key, deadline);
    if (newest_deletion_) heard_.deletion = *newest_deletion_;
    Op done = completion(op, OpType::fail, kUnsupported);
    if (op.f == kWatch) {
      done = co_await watch(std::move(op), deadline);
    } else if (op.f == kHash) {
      done = co_await hash(std::move(op), deadline);
    } else if (op.f == kDump) {
      done = co_await dump(std::move(op), deadline);
    } else if (op.f == kRenew) {
      const std::shared_ptr<Lease> lease = leases_[op.key];
      done = co_await Lease::carry_out_renewal(std::move(op), lease, nodes_);
    } else if (op.f == kRegister) {
      done = co_await enter(std::move(op), deadline);
    } else if (std::optional<HttpRequest> request = request_of(op, heard_)) {
      done = co_await carry_out(std::move(op), std::move(*request));
    }
    if (done.f == kDelete && done.type == OpType::ok) note_deletion(done.value.items());
    co_return done;
  }

 private:
  struct Watching {
    std::unique_ptr<StoreWatch> watch;  // null: the next one begins anew
    // It ended since what came next was compacted, and the client has not said so yet.
    bool is_cut_off = false;
  };

  // `answer`: the revision, and how many keys were deleted.
  void note_deletion(const Value::List& answer) {
    if (!newest_deletion_ || answer.at(1) == Value(0)) return;
    *newest_deletion_ = std::max(*newest_deletion_, answer.at(0).integer());
  }

  Judgement judge(const Op& op, const HttpAnswer& answer) {
    if (!is_done(answer)) return judge_failure(op, is_read(op), answer);
    const std::optional<Value> value = answer_in(op, body_of(answer), heard_);
    if (!value) return judge_malformed(op, is_read(op));
    Judgement judgement{completion(op, OpType::ok), false};
    judgement.completion.value = *value;
    return judgement;
  }

  Task<Op> carry_out(Op op, HttpRequest request) {
    const bool reads = is_read(op);
    const Nodes::Judge judging = [this](const Op& asked, const HttpAnswer& answer) {
      return judge(asked, answer);
    };
    Op done = co_await nodes_.carry_out(std::move(op), std::move(request), reads, judging);
    co_return done;
  }

  Task<Op> dump(Op op, Time deadline) {
    HttpRequest request = *request_of(op, heard_);
    const HttpAnswer answer = co_await nodes_.ask_home(std::move(request), deadline);
    co_return judge(op, answer).completion;
  }

  Task<Op> hash(Op op, Time deadline) {
    const MemberHash::Answer answer = co_await hash_.ask(op.key, deadline);
    if (!answer.hash) co_return completion(op, OpType::fail, answer.error);
    heard_.hear(answer.revision);
    heard_.compacted = std::max(heard_.compacted, answer.compacted);
    Op done = completion(op, OpType::ok);
    done.value = Value::List{answer.revision, answer.compacted, *answer.hash};
    co_return done;
  }

  Task<Op> enter(Op op, Time deadline) {
    const std::int64_t seconds = op.value.items().at(2).integer();
    std::shared_ptr<Lease>& lease = leases_[op.key];
    const LeaseTerms terms{seconds * kSecond, false};
    lease = co_await Lease::grant(environment_, home_, options_, terms, nodes_, deadline);
    if (!lease) co_return completion(op, OpType::fail, kNoLease);
    HttpRequest request = *request_of(op, heard_, lease->id());
    Op done = co_await carry_out(std::move(op), std::move(request));
    if (done.type == OpType::fail) lease = nullptr;
    co_return done;
  }

  // The present, as a linearizable read has it.
  Task<std::optional<Present>> look(Value store, Time deadline) {
    HttpRequest request{
        "/v3/kv/range",
        fmt::format(
            R"({{{},"sort_order":"DESCEND","sort_target":"MOD","limit":"1","keys_only":true}})",
            range_fields(store, 0, kMaxKey))};
    nodes_.go_home();
    const HttpAnswer answer = co_await nodes_.ask_all(std::move(request), deadline);
    const nlohmann::json body = body_of(answer);
    if (!body.is_object() || !body.contains("header")) co_return std::nullopt;
    Present present{revision_in(body["header"], "revision"), 0};
    if (present.revision == 0) co_return std::nullopt;
    heard_.hear(present.revision);
    const nlohmann::json newest = body.value("kvs", nlohmann::json::array());
    if (!newest.empty()) present.newest = revision_in(newest.front(), "mod_revision");
    co_return present;
  }

  Task<Op> watch(Op op, Time deadline) {
    Watching& watching = watches_[op.key];
    const bool begins_anew = watching.watch && watching.watch->begins_anew();
    if (op.value.is_integer() || begins_anew) watching = {};
    if (std::exchange(watching.is_cut_off, false)) {
      co_return completion(op, OpType::fail, kCompacted);
    }
    // A member that is cut off may still have something to tell: half of the time is left for that.
    const std::optional<Present> present =
        co_await look(op.key, deadline - options_.op_timeout / 2);
    if (!watching.watch) {
      if (heard_.newest == 0) co_return completion(op, OpType::fail, kNoAnswer);
      watching.watch = co_await begin(op, begins_anew, deadline);
    }
    constexpr std::int64_t kNever = std::numeric_limits<std::int64_t>::max();
    const bool is_up_to_date =
        co_await watching.watch->follow(present.value_or(Present{kNever, kNever}), deadline);
    Tellings& tellings = watching.watch->tellings();
    Op done = completion(op, OpType::ok);
    done.value = tellings.told(is_up_to_date);
    if (tellings.compacted() > 0) {
      heard_.compacted = std::max(heard_.compacted, tellings.compacted());
      const bool was_told = !done.value.is_nothing();
      watching = {nullptr, was_told};
      if (!was_told) co_return completion(op, OpType::fail, kCompacted);
    }
    if (done.value.is_nothing()) co_return completion(op, OpType::fail, kTimeout);
    co_return done;
  }

  Task<std::unique_ptr<StoreWatch>> begin(Op op, bool at_oldest, Time deadline) {
    using Start = WatchPlan::Start;
    WatchPlan plan = plans_.plan(process_, watches_so_far_++);
    if (at_oldest) plan.start = Start::compacted;
    std::int64_t first = 0;
    if (op.value.is_integer()) {
      first = heard_.back(op.value.integer());
    } else if (plan.start == Start::past) {
      first = heard_.back(plan.distance);
    } else if (plan.start == Start::future) {
      first = heard_.back(-plan.distance);
    }
    const bool is_everything = op.value.is_integer() && op.value.integer() >= heard_.newest;
    if (plan.start == Start::compacted || is_everything) {
      // Only what is there can be told: so it begins there, if it would have to begin before.
      const MemberHash::Answer answer = co_await hash_.ask(op.key, deadline);
      heard_.compacted = std::max(heard_.compacted, answer.compacted);
      if (op.value.is_nothing() || first < heard_.compacted) first = heard_.compacted;
    }
    co_return std::make_unique<StoreWatch>(environment_, home_, options_, op.key, plan, first);
  }

  Environment& environment_;
  const NodeId home_;
  const Process process_;
  const ClientOptions options_;
  Nodes nodes_;
  MemberHash hash_;
  const WatchPlans plans_;
  const std::shared_ptr<std::int64_t> newest_deletion_;
  Heard heard_;
  std::map<Value, std::shared_ptr<Lease>> leases_;  // of the key registered last, by store
  std::map<Value, Watching> watches_;               // by store
  int watches_so_far_ = 0;
};

}  // namespace
}  // namespace store

std::unique_ptr<Client> make_store_client(Environment& environment, NodeId home, Process process,
                                          const StoreClientOptions& options) {
  return std::make_unique<store::StoreClient>(environment, home, process, options);
}

}  // namespace faultline::etcd
