#include "harness/scenario/language.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <functional>
#include <utility>

#include "harness/core/api_driver.hpp"
#include "harness/core/point.hpp"
#include "harness/core/tools/closest_name.hpp"
#include "harness/core/tools/trimmed.hpp"

namespace faultline::scenario {
namespace {

// Each of the readers of one number returns -1 if the text is not one.
std::optional<Range> range_in(const Value& value,
                              const std::function<std::int64_t(std::string_view)>& read) {
  const std::string text = plain_text(value);
  const std::size_t dots = text.find("..");
  const Range range{read(trimmed(text.substr(0, dots))),
                    read(trimmed(text.substr(dots == std::string::npos ? 0 : dots + 2)))};
  return range.min >= 0 && range.min <= range.max ? std::optional(range) : std::nullopt;
}

std::int64_t read_count(std::string_view text) {
  std::int64_t count = -1;
  const char* const end = std::from_chars(text.begin(), text.end(), count).ptr;
  return end == text.end() && count <= kMaxCount ? count : -1;
}

Duration unit_of(std::string_view word) {
  if (word == "ms") return kMillisecond;
  if (word == "s") return kSecond;
  return word == "m" || word == "min" ? 60 * kSecond : 0;
}

// A time may have several parts, as in "1m30s".
Duration read_time(std::string_view text) {
  double total = text.empty() ? -1 : 0;
  for (Duration larger = kNever; !text.empty();) {
    double number = -1;
    const char* const end =
        std::from_chars(text.begin(), text.end(), number, std::chars_format::fixed).ptr;
    const char* const next =
        std::find_if(end, text.end(), [](char c) { return c >= '0' && c <= '9'; });
    const Duration unit = unit_of(trimmed({end, next}));
    if (unit == 0 || unit >= std::exchange(larger, unit) || number < 0) return -1;
    total += number * static_cast<double>(unit);
    text = {next, text.end()};
  }
  return total >= 0 && total <= 3600.0 * kSecond ? std::llround(total) : -1;
}

// Returns the steps of the faults whose value is a list of nodes.
std::vector<VerbForm> verbs_of_node_faults() {
  std::vector<VerbForm> all;
  for (const FaultKind& kind : fault_kinds()) {
    const auto add = [&](const FaultFunction& function) {
      if (function.step.empty()) return;
      all.push_back({function.step, VerbForm::Kind::fault,
                     function.has(FaultFunction::has_settings) ? "nodes! fault!" : "nodes!",
                     kind.name, function.f});
    };
    add(kind.strike);
    std::ranges::for_each(kind.blows, add);
  }
  return all;
}

std::vector<VerbForm> all_verbs() {
  using enum VerbForm::Kind;
  constexpr std::string_view kOfChange = "nodes! via expect wait";
  std::vector<VerbForm> all{
      {"steps", group, ""},
      {"repeat", group, "times!"},
      {"beside", group, ""},
      {"one-of", group, ""},
      {"name", control, ""},
      {"await", control,
       "time leader new-leader ready caught-up snapshot log writes message nodes from to count "
       "term index answer since within expect"},
      {"expect", control, "that never nodes"},
      {"compare", control, "across"},
      {"read", operation, "via key expect returns wait"},
      {"writes", operation, "count via expect within wait"},
      {"load", operation, "state"},
      {"isolate", fault, "nodes!", "partition", kStartPartition},
      {"partition", fault, "between!", "partition", kStartPartition},
      {"cut", fault, "between from to", "partition", kStartPartition},
      {"connect", fault, "between from to", "partition", kStartPartition},
      {"packet", fault, "fault! between from to", "packet", kStartPacket},
      {"hold", fault, "message between from to count term index answer", kMessageNemesis,
       kStartMessages},
      {"drop", fault, "message between from to count term index answer", kMessageNemesis,
       kStartMessages},
      // It is not called `release`, since that is a function of locks.
      {"allow", fault, "message between from to term index answer", kMessageNemesis,
       kStartMessages},
      {"stand", fault, "nodes! until within expect", kMessageNemesis, kStartMessages},
      {"elect", fault, "nodes! within expect", kMessageNemesis, kStartMessages},
      {"lag", fault, "nodes!", kLagNemesis, kLag},
      {"strike", fault, "at aim nodes fault count delay expect", kPointNemesis, kStrike},
      {"trap", fault, "at! nodes fault count delay expect afterwards", kPointNemesis, kSetTrap},
      {"nemesis", fault, "function value kind any expect"},
      {"hand-over", action, kOfChange, kMembershipNemesis, kChangeMembers, "lead"},
      {"add-member", action, kOfChange, kMembershipNemesis, kChangeMembers, "add-voter"},
      {"demote", action, kOfChange, kMembershipNemesis, kChangeMembers, "add-learner"},
      {"remove-member", action, kOfChange, kMembershipNemesis, kChangeMembers, "remove"},
      {"compact", action, "keep expect", "compaction", kCompactStore},
      {"defragment", action, "nodes! expect wait", "defragmentation", kDefragment},
      {"fault", action, "name! nodes! expect"},
      {"maintain", action, "nodes! expect"},
      {.name = "start", .kind = heal, .fields = "nodes", .heals = Harm::down},
      {.name = "resume", .kind = heal, .fields = "nodes", .heals = Harm::paused},
      {"recover", heal, "nodes"},
      {"heal", heal, "nodes"},
  };
  const std::vector<VerbForm> on_nodes = verbs_of_node_faults();
  all.insert(std::ranges::find(all, fault, &VerbForm::kind), on_nodes.begin(), on_nodes.end());
  return all;
}

}  // namespace

std::span<const VerbForm> verbs() {
  static const std::vector<VerbForm> kVerbs = all_verbs();
  return kVerbs;
}

const VerbForm& verb_of(const Step& step) {
  static const VerbForm kFunction{"", VerbForm::Kind::operation, "value key via expect returns"};
  static const VerbForm kCall{"", VerbForm::Kind::operation,
                              "value with as key via expect returns"};
  if (step.verb == Verb::call) return kCall;
  const auto found = std::ranges::find(verbs(), step.verb.word(), &VerbForm::name);
  return found == verbs().end() ? kFunction : *found;
}

std::string VerbForm::main_field() const {
  return std::string(fields.substr(0, fields.find_first_of("! ")));
}

std::vector<std::string> VerbForm::field_names() const {
  std::string names(fields);
  std::erase(names, '!');
  return words_of(names);
}

std::vector<std::string> words_of(std::string_view text) {
  std::vector<std::string> words;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find_first_of(" ,"), text.size());
    if (end > 0) words.emplace_back(text.substr(0, end));
    text.remove_prefix(std::min(end + 1, text.size()));
  }
  return words;
}

bool is_among(std::string_view word, std::string_view words) {
  while (!words.empty()) {
    const std::size_t end = std::min(words.find_first_of(" ,"), words.size());
    if (end > 0 && words.substr(0, end) == word) return true;
    words.remove_prefix(std::min(end + 1, words.size()));
  }
  return false;
}

std::string drawn_kind_of(const Step& step) {
  return step.has("kind") || step.has("any") ? plain_text(step.get("kind", step.get("any"))) : "";
}

std::string with_words_replaced(const std::string& text,
                                const std::function<std::string(const std::string&)>& replace) {
  std::string result;
  for (std::size_t begin = 0; begin < text.size();) {
    const std::size_t end = std::min(text.find_first_of(" =>", begin), text.size());
    result += replace(text.substr(begin, end - begin)) + text.substr(end, 1);
    begin = end + 1;
  }
  return result;
}

bool names_nodes(const Step& step, const Field& field) {
  if (step.verb == Verb::name) return true;
  return is_among(field.name,
                  "nodes via between from to leader new-leader ready caught-up snapshot");
}

bool mentions(const Step& step, std::string_view roles) {
  return std::ranges::any_of(step.fields, [&](const Field& field) {
    return names_nodes(step, field) &&
           std::ranges::any_of(words_of(plain_text(field.value)),
                               [&](const std::string& word) { return is_among(word, roles); });
  });
}

bool has_twin(const Scenario& scenario) {
  return std::ranges::any_of(all_steps(scenario.steps), [](const Step* step) {
    return step->verb == Verb::compare && step->get("across") == Value(kTwinOccasion);
  });
}

bool is_of_api(const Scenario& file) {
  const auto workload = std::ranges::find(file.options, "workload", &Field::name);
  return workload != file.options.end() && plain_text(workload->value) == kApiWorkload;
}

bool waits_for_outcome(const Step& step) {
  return !is_among(plain_text(step.get("wait")), "off false");
}

std::string suggestion(std::string_view word, const std::vector<std::string>& words) {
  const std::string closest = closest_name(word, words);
  if (!closest.empty()) return fmt::format("did you mean '{}'?", closest);
  return words.empty() ? "there are none" : fmt::format("there are: {}", fmt::join(words, ", "));
}

std::optional<Range> count_in(const Value& value) {
  return range_in(value, read_count);
}

std::optional<Range> numbers_in(const Value& value) {
  return range_in(value, [](std::string_view text) {
    std::int64_t number = -1;
    return std::from_chars(text.begin(), text.end(), number).ptr == text.end() ? number : -1;
  });
}

std::optional<Range> time_in(const Value& value) {
  return range_in(value, read_time);
}

std::optional<Range> elections_in(const Value& value) {
  std::string text = plain_text(value);
  std::erase(text, ' ');
  const std::size_t digits = std::min(text.find_first_of("0123456789"), text.size());
  const std::int64_t limit = read_count(text.substr(digits));
  text.resize(digits);
  if (limit < 0) return std::nullopt;
  if (text == "elections<=") return Range{0, limit};
  if (text == "elections<") return Range{0, limit - 1};
  if (text == "elections>=") return Range{limit, INT32_MAX};
  if (text == "elections>") return Range{limit + 1, INT32_MAX};
  if (text == "elections=" || text == "elections==") return Range{limit, limit};
  return std::nullopt;
}

}  // namespace faultline::scenario
