// The question how a reply says yes. The requests show which replies are probably a yes, and which
// must be a no. The flag is the field that differs between those.
#include <set>

#include "harness/messages/field_names.hpp"
#include "harness/messages/study/questions.hpp"

namespace faultline::messages {
namespace {

enum class Expectation : std::uint8_t { unclear, yes, no };
using Expectations = std::map<const Seen*, Expectation>;  // by request

// A Voter estimates a node's state from the requests that it has sent or received.
struct Voter {
  std::int64_t term = ProtocolMessage::kUnknown;
  std::pair<std::int64_t, NodeId> vote = {ProtocolMessage::kUnknown, 0};
  std::int64_t reach = ProtocolMessage::kUnknown;

  bool must_refuse(const SentMessage& request) const {
    if (request.term < term) return true;
    if (request.kind == MessageKind::append)
      return !request.entries.empty() && reach != ProtocolMessage::kUnknown &&
             request.index > reach;
    return request.kind == MessageKind::vote &&
           ((vote.first == request.term && vote.second != request.from) ||
            (request.index != ProtocolMessage::kUnknown && request.index + 1 < reach));
  }
  void see(const SentMessage& request) {
    term = std::max(term, request.term);
    if (request.kind == MessageKind::vote && request.term > vote.first)
      vote = {request.term, request.from};
    if (request.kind == MessageKind::snapshot) reach = std::max(reach, request.index);
    if (request.kind != MessageKind::append) return;
    reach = std::max(reach, request.entries.empty() ? request.index : request.entries.back().index);
  }
};

// A candidate that comes to lead has had votes, and a leader that goes back has had a refusal.
Expectations expectations_in(const Study& study) {
  Expectations all;
  const bool has_single_slots = std::ranges::any_of(
      study.sent(MessageKind::prepare), [](const Seen* one) { return (*one)->is_one_slot; });
  std::map<std::pair<NodeId, std::int64_t>, Voter> voters;  // by node and slot
  for (const auto& [seen, is_arrival] : study.steps()) {
    const ReadMessage& one = *seen->message;
    if (is_reply(one.kind) || one.kind >= MessageKind::chosen || one.kind == MessageKind::pre_vote)
      continue;
    const std::int64_t slot = one.entries.empty() ? one.index : one.entries.front().index;
    Voter& voter = voters[{is_arrival ? one.to : one.from, has_single_slots ? slot : 0}];
    const bool is_refused = is_arrival && voter.must_refuse(one);
    if (is_arrival) all.try_emplace(seen, is_refused ? Expectation::no : Expectation::yes);
    if (!is_refused) voter.see(one);
    voter.term = std::max(voter.term, one.term);
  }
  std::set<std::pair<NodeId, std::int64_t>> led;
  std::map<std::tuple<NodeId, NodeId, std::int64_t>, std::pair<std::int64_t, bool>> next;
  for (auto step = study.steps().rbegin(); step != study.steps().rend(); ++step) {
    const ReadMessage& one = *step->seen->message;
    const auto known = all.find(step->seen);
    if (step->is_arrival || is_reply(one.kind) || one.kind >= MessageKind::chosen) continue;
    const bool is_election = one.kind == MessageKind::vote || one.kind == MessageKind::prepare;
    bool has_failed = is_election && !led.contains({one.from, one.term});
    if (!is_election && one.kind != MessageKind::pre_vote) led.insert({one.from, one.term});
    if (one.kind == MessageKind::append) {
      auto& [index, goes_back] =
          next.try_emplace({one.from, one.to, one.term}, one.index, false).first->second;
      if (index != one.index) goes_back = std::exchange(index, one.index) < one.index;
      has_failed = goes_back;
    }
    if (has_failed && known != all.end() && known->second == Expectation::yes)
      known->second = Expectation::unclear;
  }
  return all;
}

struct Answer {
  const Seen* seen;
  Expectation expected;
};

// One way to tell yes from no.
struct Flag {
  MappedField field = {};
  bool is_worded = false;  // It is a boolean, a text or a node, and not just any number.
  bool is_usual = false;   // Its name is that of a flag.
  bool is_strong = false;  // It may overrule even a flag with a usual name.
  bool is_boolean = false;
  bool is_shared = false;  // The other kind of reply has it, too.
  std::vector<bool> says = {};
  std::size_t agrees = 0;  // It says yes in so many replies that are probably a yes,
  std::size_t turns = 0;   // and no in so many that must be a no.
  bool is_constant = true;
};

bool is_type_of_reply(const MappedField& field) {
  return !field.is.empty() && (kind_suggested_by(field.is.front(), Protocol::raft) ||
                               kind_suggested_by(field.is.front(), Protocol::paxos));
}

class AnswerQuestion {
 public:
  AnswerQuestion(Study& study, MessageKind kind, const Expectations& expectations);
  void ask();

 private:
  std::vector<Flag> flags_at(const FieldPath& path);
  bool is_id(const FieldPath& path, const std::string& text, const Seen& yes);
  bool is_lasting(const FieldPath& path, const std::string& text,
                  const std::vector<const Seen*>& yeses);
  MessageKind reply_to_orders() const {
    return study_.is_raft() ? MessageKind::append_reply : MessageKind::accept_reply;
  }
  std::vector<MappedField> comparisons_at(const FieldPath& path, const Seen& yes);
  Flag tried(Flag flag, const std::function<bool(const Seen&)>& says_yes) const;
  bool says_yes_by(const MappedField& field, const Seen& reply);
  bool is_likely(const Flag& flag) const { return 4 * flag.agrees >= 3 * yeses_; }
  // A few replies may have been taken for the answers to the wrong requests.
  bool is_possible(const Flag& flag) const {
    return 2 * flag.agrees + (flag.is_boolean ? 3 : 0) >= yeses_;
  }
  void doubt_named(const Flag& named, const std::vector<Flag>& flags);
  void doubt_by_status(const Flag& named, const std::vector<FieldPath>& paths);
  void find_unnamed(const Flag& read, const std::vector<Flag>& flags);
  Mapping line(const MappedField& field) const;

  Study& study_;
  const MessageKind kind_;
  std::vector<Answer> answers_;
  std::size_t yeses_ = 0;

  std::size_t plain_noes_ = 0;  // These must be a no, and do not show that by a later term.
};

AnswerQuestion::AnswerQuestion(Study& study, MessageKind kind, const Expectations& expectations)
    : study_(study), kind_(kind) {
  std::map<Expectation, std::vector<Answer>> sorted;
  // A request that is repeated counts once. Otherwise the last index of an idle leader would pass
  // for a flag, and so would the hint of a follower that keeps refusing.
  std::set<std::tuple<NodeId, std::int64_t, std::int64_t, bool>> asked;
  for (const Seen* const reply : study.sent(kind)) {
    const auto known = expectations.find(reply->cause);
    Expectation expected = known == expectations.end() ? Expectation::unclear : known->second;
    if (expected == Expectation::yes && !reply->has_sole_cause) expected = Expectation::unclear;
    const ReadMessage* const request =
        reply->cause == nullptr ? nullptr : reply->cause->message.get();
    if (expected == Expectation::yes && request->kind == MessageKind::append &&
        (request->entries.empty() || request->index != ProtocolMessage::kUnknown) &&
        !asked.insert({request->to, request->term, request->index, request->entries.empty()})
             .second)
      expected = Expectation::unclear;
    sorted[expected].push_back({reply, expected});
  }
  // If no candidate has won, a request that need not be refused is the best guess for a yes.
  if (!sorted.contains(Expectation::yes)) {
    for (const Answer& one : std::exchange(sorted[Expectation::unclear], {})) {
      if (one.seen->cause != nullptr)
        sorted[Expectation::yes].push_back({one.seen, Expectation::yes});
    }
  }
  for (const auto& [expected, answers] : sorted) {
    for (const Answer& answer : thinned(answers, 100)) {
      const ReadMessage& reply = *answer.seen->message;
      answers_.push_back(answer);
      yeses_ += expected == Expectation::yes ? 1 : 0;
      if (expected != Expectation::no) continue;

      const bool is_clear = reply.request || !study.is_raft();
      plain_noes_ += is_clear && reply.term > (*answer.seen->cause)->term ? 0 : 1;
    }
  }
}

// The replies to snapshots and pre-votes are mostly of the same type as those to appends and votes.
Mapping AnswerQuestion::line(const MappedField& field) const {
  Mapping lines = line_for_field(kind_, FieldRole::ok, field);
  const MessageKind sibling =
      kind_ == MessageKind::vote_reply ? MessageKind::pre_vote_reply : MessageKind::snapshot_reply;
  const auto has_field = [&](const Seen* one) { return study_.finder(*one).at(field.at.front()); };
  if (study_.is_raft() && !field.at.empty() && study_.is_open(sibling, FieldRole::ok) &&
      std::ranges::any_of(thinned(study_.sent(sibling)), has_field) && !is_type_of_reply(field))
    add_lines(line_for_field(sibling, FieldRole::ok, field), lines);
  return lines;
}

Flag AnswerQuestion::tried(Flag flag, const std::function<bool(const Seen&)>& says_yes) const {
  for (const auto& [seen, expected] : answers_) {
    const bool is_yes = flag.says.emplace_back(says_yes(*seen));
    flag.agrees += is_yes && expected == Expectation::yes ? 1 : 0;
    flag.turns += !is_yes && expected == Expectation::no ? 1 : 0;
    flag.is_constant &= is_yes;
  }
  return flag;
}

bool AnswerQuestion::says_yes_by(const MappedField& field, const Seen& reply) {
  FieldFinder& finder = study_.finder(reply);
  if (field.same_as.empty() || finder.at(field.same_as) != nullptr) return finder.flag(field);
  return reply.cause != nullptr && compared_text(finder.at(field.at.front())) ==
                                       compared_text(study_.finder(*reply.cause).at(field.same_as));
}

// A reply may name the node for which it has voted, or the ballot that it has promised.
std::vector<MappedField> AnswerQuestion::comparisons_at(const FieldPath& path, const Seen& yes) {
  std::vector<MappedField> all{{.at = {path}, .is = {std::string(MappedField::kReceiver)}}};
  const FieldPath* const round = study_.path_of(kind_, round_role(study_.mapping().protocol));
  if (round != nullptr && !study_.is_raft()) all.push_back({.at = {path}, .same_as = *round});
  const std::string text = compared_text(study_.finder(yes).at(path));
  FieldFinder& request = study_.finder(*yes.cause);
  for (const FieldPath& other : study_.free_paths(request_of(kind_), FieldRole::id, {&request})) {
    if (!text.empty() && compared_text(request.at(other)) == text &&
        (other == path || study_.finder(yes).at(other) == nullptr) &&
        study_.names_node(other, true))
      all.push_back({.at = {path}, .same_as = other});
  }
  return all;
}

// A reply may name its sender or its receiver, or repeat a part of its request.
bool AnswerQuestion::is_id(const FieldPath& path, const std::string& text, const Seen& yes) {
  const bool is_echo = compared_text(study_.finder(*yes.cause).at(path)) == text;
  return (is_echo && !text.empty() && text != "0") || study_.names_node(path, false) ||
         study_.names_node(path, true);
}

// The value of a yes is the same in other terms, in many replies, or in the other kind of reply.
bool AnswerQuestion::is_lasting(const FieldPath& path, const std::string& text,
                                const std::vector<const Seen*>& yeses) {
  if ((*yeses.front())->term != (*yeses.back())->term || yeses.size() > 4) return true;
  const std::vector<const Seen*> others = thinned(study_.sent(reply_to_orders()));
  const auto has_it = [&](const Seen* one) {
    return compared_text(study_.finder(*one).at(path)) == text;
  };
  return 2 * std::ranges::count_if(others, has_it) >= std::ssize(others);
}

std::vector<Flag> AnswerQuestion::flags_at(const FieldPath& path) {
  std::map<std::string, std::vector<const Seen*>> by_value;
  const Json* sample = nullptr;
  for (const auto& [seen, expected] : answers_) {
    const Json* const value = study_.finder(*seen).at(path);
    if (sample == nullptr || sample->is_null()) sample = value;
    if (expected == Expectation::yes) by_value[compared_text(value)].push_back(seen);
  }
  const auto& [text, yeses] =
      *std::ranges::max_element(by_value, {}, [](const auto& one) { return one.second.size(); });
  static const Json kAbsent;
  if (sample == nullptr) sample = &kAbsent;

  std::vector<Flag> flags;
  for (const MappedField& field :
       sample->is_boolean() ? std::vector<MappedField>() : comparisons_at(path, *yeses.front()))
    flags.push_back({.field = field, .is_worded = true, .is_strong = true});
  const std::size_t comparisons = flags.size();
  const bool is_usual = std::ranges::count(usual_names(FieldRole::ok), plain_name(path.back())) > 0;
  const auto boolean = [&](const MappedField& field) {
    return Flag{.field = field,
                .is_worded = true,
                .is_usual = is_usual,
                .is_strong = true,
                .is_boolean = true};
  };
  if (sample->is_boolean()) {
    flags.push_back(boolean({{path}}));
    if (!is_usual) flags.push_back(boolean({.at = {path}, .is = {"0", ""}}));
  } else if (!is_id(path, text, *yeses.front()) && (text.empty() || !sample->is_structured())) {
    const bool is_word = sample->is_string() && number_in(sample) == ProtocolMessage::kUnknown;
    flags.push_back({.field = {.at = {path}, .is = {text}},
                     .is_worded = is_word,
                     .is_usual = is_usual,
                     .is_strong = is_lasting(path, text, yeses)});
  }
  const MappedField* const of_order = study_.mapping().field(reply_to_orders(), FieldRole::ok);
  if (of_order != nullptr && of_order->at == std::vector<FieldPath>{path} &&
      !is_type_of_reply(*of_order))
    flags.emplace_back(boolean(*of_order)).is_shared = true;
  std::vector<Flag> possible;
  for (std::size_t i = 0; i < flags.size(); ++i) {
    const MappedField& field = flags[i].field;
    Flag flag = tried(flags[i], [&](const Seen& reply) { return says_yes_by(field, reply); });
    const bool is_type = is_type_of_reply(field) || text == yeses.front()->wire->kind;
    const bool names_one_node = i >= comparisons && !possible.empty() &&
                                !possible.front().is_boolean && is_likely(possible.front()) &&
                                !flag.is_shared;
    const bool says_nothing = std::ranges::count(flag.says, true) == 0 || names_one_node ||
                              (flag.is_constant && (i < comparisons || is_type));
    if ((flag.is_shared || is_possible(flag)) && !says_nothing) possible.push_back(std::move(flag));
  }
  return possible;
}

// In {"ok": true, "vote_granted": false}, the first flag says only that the call has worked.
void AnswerQuestion::doubt_named(const Flag& named, const std::vector<Flag>& flags) {
  const Flag* kept = &named;
  const auto noes_of = [](const Flag& flag) { return std::ranges::count(flag.says, false); };
  for (const Flag& flag : flags) {
    if (flag.is_usual && noes_of(flag) > noes_of(*kept)) kept = &flag;
  }
  const bool is_left_out = !named.field.at.empty() && std::ranges::any_of(answers_, [&](auto& one) {
    return study_.finder(*one.seen).at(named.field.at.front()) == nullptr;
  });
  if (kept != &named || is_left_out) study_.adopt(line(kept->field));
  for (const Flag& flag : flags) {
    if (flag.is_strong && !flag.is_constant && flag.says != kept->says &&
        (kept->is_constant || flag.turns > kept->turns))
      study_.leave_open({line(kept->field), line(flag.field)});
  }
}

// If the named flag never says no, the answer may be in a field that has few values in all replies.
// The requests may not show which of those is the yes, so each one is an alternative.
void AnswerQuestion::doubt_by_status(const Flag& named, const std::vector<FieldPath>& paths) {
  constexpr std::size_t kMaxValues = 3;
  if (!named.is_constant || kind_ == reply_to_orders()) return;
  for (const FieldPath& path : paths) {
    std::set<std::string> values;
    for (const Seen* const one : thinned(study_.sent(reply_to_orders())))
      values.insert(compared_text(study_.finder(*one).at(path)));
    if (values.size() > kMaxValues || study_.names_node(path, false) ||
        study_.names_node(path, true))
      continue;
    for (const std::string& text : values) {
      const MappedField field{.at = {path}, .is = {text}};
      const Flag flag = tried({field}, [&](const Seen& one) { return says_yes_by(field, one); });
      if (!flag.is_constant && flag.agrees > 0) study_.leave_open({line(named.field), line(field)});
    }
  }
}

// A number may differ by chance where a server fails to refuse. So it does not overrule a word.
void AnswerQuestion::find_unnamed(const Flag& read, const std::vector<Flag>& flags) {
  const auto rank = [this](const Flag& flag) {
    return std::tuple(flag.is_shared, is_likely(flag), flag.is_worded, flag.turns, flag.is_usual,
                      flag.agrees);
  };
  auto best = std::ranges::max_element(flags, {}, rank);
  if (best != flags.end() && !best->is_shared && !is_likely(*best)) best = flags.end();
  const bool has_turned = best != flags.end() && best->turns > 0 && 2 * best->turns >= plain_noes_;
  const bool has_word = best != flags.end() && best->is_worded &&
                        (best->is_constant || best->is_usual || best->is_shared);
  const bool is_named = std::ranges::all_of(answers_, [](const Answer& one) {
    return !one.seen->wire->is_reply && answer_suggested_by(one.seen->wire->kind).has_value();
  });
  Flag kept = has_turned || (has_word && !is_named) ? *best : read;
  if (kept.field.at.empty()) kept.field = {.constant = true};
  if (!kept.field.constant) {
    study_.adopt(line(kept.field), has_turned || kept.is_usual);
  } else if (!is_named && plain_noes_ == 0) {
    study_.adopt(line(kept.field), false);
    kept.says.assign(answers_.size(), true);
  }
  for (const Flag& flag : flags) {
    if (!flag.is_constant && flag.says != kept.says &&
        (flag.turns >= kept.turns || !kept.is_worded))
      study_.leave_open({line(kept.field), line(flag.field), has_turned});
  }
}

void AnswerQuestion::ask() {
  if (yeses_ == 0) return;
  std::vector<FieldFinder*> finders;
  for (const Answer& answer : answers_) finders.push_back(&study_.finder(*answer.seen));
  std::vector<FieldPath> paths = study_.free_paths(kind_, FieldRole::ok, finders);
  // A field that only refusals have may be missing here, if there has been none.
  const MappedField* const of_order = study_.mapping().field(reply_to_orders(), FieldRole::ok);
  if (of_order != nullptr && of_order->is == std::vector<std::string>{""} &&
      std::ranges::count(paths, of_order->at.front()) == 0)
    paths.push_back(of_order->at.front());
  std::vector<Flag> flags;
  for (const FieldPath& path : paths) std::ranges::move(flags_at(path), std::back_inserter(flags));
  Flag read = tried({}, [](const Seen& reply) { return reply->is_ok; });
  const FieldPath* const yes = study_.path_of(kind_, FieldRole::ok);
  const FieldPath* const no = study_.path_of(kind_, FieldRole::refused);
  if ((yes == nullptr && no == nullptr) || 2 * read.agrees < yeses_)
    return find_unnamed(read, flags);
  read.field = yes != nullptr ? MappedField{{*yes}} : MappedField{.at = {*no}, .is = {"0", ""}};
  doubt_named(read, flags);
  doubt_by_status(read, paths);
}

}  // namespace

void ask_for_answers(Study& study) {
  using enum MessageKind;
  const Expectations expectations = expectations_in(study);
  for (const MessageKind kind : {append_reply, accept_reply, vote_reply, prepare_reply}) {
    if (study.is_open(kind, FieldRole::ok) && study.is_open(kind, FieldRole::refused))
      AnswerQuestion(study, kind, expectations).ask();
  }
}

}  // namespace faultline::messages
