#include "targets/etcd/members.hpp"

#include <fmt/format.h>

#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <utility>
#include <vector>

#include "harness/core/op_error.hpp"
#include "targets/etcd/etcd_program.hpp"
#include "targets/etcd/fields.hpp"
#include "targets/etcd/operating.hpp"

namespace faultline::etcd {
namespace {

using nlohmann::json;

constexpr Duration kLookInterval = 100 * kMillisecond;

struct Member {
  std::uint64_t id = 0;
  bool joined = false;
  bool learner = false;
};

using MemberList = std::map<NodeId, Member>;

HttpRequest about_member(const char* command, const char* field, std::uint64_t id) {
  return {fmt::format("/v3/{}", command), fmt::format(R"({{"{}":"{}"}})", field, id)};
}

// If a step fails after an earlier one has changed the members, the fault did have an effect.
Result<void> after_step(bool has_changed, Result<void> step) {
  if (step || !has_changed) return step;
  return Error{unconfirmed(step.error().message)};
}

class EtcdMembers final : public MembershipPower {
 public:
  EtcdMembers(Environment& environment, const EtcdOptions& options, const std::string& version)
      : environment_(environment), options_(options), version_(version) {}

  Task<std::optional<Membership>> members() override {
    const std::optional<MemberList> list = co_await look();
    if (!list) co_return std::nullopt;
    Membership members;
    for (const auto& [node, member] : *list) {
      if (!member.joined) continue;
      (member.learner ? members.learners : members.voters).push_back(node);
    }
    co_return members;
  }

  Task<Result<void>> change(Change change, NodeId node) override {
    const std::optional<MemberList> list = co_await look();
    if (!list) co_return Error{"no-answer"};
    Result<void> done = co_await change_in(*list, change, node, std::nullopt);
    co_return done;
  }

  Task<Result<void>> change_through(NodeId asked, Change wanted, NodeId node) override {
    const std::optional<MemberList> list = co_await listed_by(asked);
    if (!list) co_return Error{"no-answer"};
    Result<void> done = co_await change_in(*list, wanted, node, asked);
    co_return done;
  }

 private:
  // A change may take several commands. Only the first one goes to `asked`.
  Task<Result<void>> change_in(MemberList list, Change change, NodeId node,
                               std::optional<NodeId> asked) {
    const auto found = list.find(node);
    std::optional<Member> member;
    if (found != list.end()) member = found->second;
    const bool learns = change == Change::add_learner;
    if (!member && (change == Change::remove || change == Change::lead)) {
      co_return Error{"it is no member"};
    }
    if (change == Change::lead) {
      // Only who leads can hand it over.
      Result<void> led = co_await command(
          about_member("maintenance/transfer-leadership", "targetID", member->id), kClients, asked);
      co_return led;
    }
    const bool is_demotion = learns && member && !member->learner;
    if (change == Change::remove || is_demotion) {
      Result<void> removed = co_await remove(node, member->id, std::exchange(asked, {}));
      if (!removed || change == Change::remove) co_return removed;
      member = std::nullopt;
    }
    if (!member) {
      Result<void> added = co_await add(node, learns, asked);
      if (!added) co_return after_step(is_demotion, std::move(added));
    }
    Result<void> joined = co_await join(node);
    if (joined && member && member->learner && !learns) {
      joined =
          co_await command(about_member("cluster/member/promote", "ID", member->id), node, asked);
    }
    co_return after_step(!member, std::move(joined));
  }

  static HttpRequest removal(std::uint64_t id) {
    return about_member("cluster/member/remove", "ID", id);
  }

  HttpRequest addition(NodeId node, bool learns) const {
    return {"/v3/cluster/member/add", fmt::format(R"({{"peerURLs":["{}"]{}}})", peer_url(node),
                                                  learns ? R"(,"isLearner":true)" : "")};
  }

  // Without `asked`, it is given to the leader, or to another node if it is about the leader.
  Task<Result<void>> command(HttpRequest request, NodeId about, std::optional<NodeId> asked) {
    if (asked) {
      const HttpAnswer answer =
          co_await give_command(environment_, options_, *asked, std::move(request));
      co_return outcome_of(answer);
    }
    const std::vector<Informant> known = co_await informants(environment_, options_);
    for (const Informant& each : known) {
      if (each.node == about) continue;
      const HttpAnswer answer =
          co_await give_command(environment_, options_, each.node, std::move(request));
      co_return outcome_of(answer);
    }
    co_return Error{"no-answer"};
  }

  Task<Result<void>> remove(NodeId node, std::uint64_t id, std::optional<NodeId> asked) {
    Result<void> removed = co_await command(removal(id), node, asked);
    if (removed) environment_.powers().processes->kill(node);
    co_return removed;
  }

  // A member's name is made of its URL and the second in which it is added. If it was added and
  // removed in that second already, etcd knows it for one that is gone, and says so.
  Task<Result<void>> add(NodeId node, bool learns, std::optional<NodeId> asked) {
    const HttpRequest request = addition(node, learns);
    Result<void> added = co_await command(request, node, asked);
    if (!added && added.error().message == "etcdserver: member not found") {
      Clock& clock = environment_.clock();
      co_await sleep_until(clock, clock.now() + kSecond);
      added = co_await command(request, node, asked);
    }
    co_return added;
  }

  // Until it has; it is started as often as need be.
  Task<Result<void>> join(NodeId node) {
    Clock& clock = environment_.clock();
    const Time deadline = clock.now() + options_.join_timeout;
    while (clock.now() < deadline) {
      const std::optional<MemberList> list = co_await look();
      const auto member = list ? list->find(node) : MemberList::const_iterator();
      if (list && member == list->end()) co_return Error{"it is no member any more"};
      if (list && member->second.joined) co_return Result<void>();
      if (list) {
        const Result<void> started = start(node, member->second.id, *list);
        if (!started) co_return started;
      }
      co_await sleep_until(clock, clock.now() + kLookInterval);
    }
    co_return Error{"it has not joined yet"};
  }

  // Unless it runs as that member, or was killed as such: then somebody else starts it.
  Result<void> start(NodeId node, std::uint64_t id, const MemberList& list) {
    LaunchingPower& launching = *environment_.powers().launching;
    std::uint64_t& started_id = member_ids_[node];
    if (started_id == id && launching.death(node).empty()) return {};
    MemberStart begin{{}, fmt::format("etcd-{:x}", id), true};
    for (const auto& [each, member] : list) begin.members.push_back(each);
    environment_.powers().processes->kill(node);
    started_id = id;
    return launching.launch(node, command_line(launching, node, begin, options_, version_));
  }

  // As who leads has it, or whoever knows most. Nothing: nobody answers.
  Task<std::optional<MemberList>> look() {
    const std::vector<Informant> known = co_await informants(environment_, options_);
    for (const Informant& each : known) {
      std::optional<MemberList> list = co_await listed_by(each.node);
      if (list) co_return list;
    }
    co_return std::nullopt;
  }

  // A node answers from its own data, also if it is cut off.
  Task<std::optional<MemberList>> listed_by(NodeId node) {
    HttpRequest request{"/v3/cluster/member/list", "{}"};  // named: g++ 12 frees it twice
    const HttpAnswer answer =
        co_await give_command(environment_, options_, node, std::move(request));
    const json body = body_of(answer);
    if (!body.is_object() || !body.contains("members") || !body["members"].is_array()) {
      co_return std::nullopt;
    }
    MemberList list;
    for (const json& member : body["members"]) read(member, list);
    co_return list;
  }

  // Fields at their default are left out: the name of one that has not joined, say.
  void read(const json& member, MemberList& list) const {
    if (!member.is_object()) return;
    for (NodeId node = 0; node < environment_.size(); ++node) {
      const json urls = member.value("peerURLs", json::array());
      if (urls != json::array({peer_url(node)})) continue;
      list[node] = {number(member, "ID").value_or(0), member.contains("name"),
                    member.value("isLearner", json(false)) == true};
    }
  }

  std::string peer_url(NodeId node) const {
    return url_of(*environment_.powers().launching, node, options_.peer_port);
  }

  Environment& environment_;
  const EtcdOptions& options_;
  const std::string& version_;
  std::map<NodeId, std::uint64_t> member_ids_;  // the id with which each added node was started
};

}  // namespace

std::unique_ptr<MembershipPower> make_members(Environment& environment, const EtcdOptions& options,
                                              const std::string& version) {
  return std::make_unique<EtcdMembers>(environment, options, version);
}

}  // namespace faultline::etcd
