#include "harness/scenario/scenario_reader.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "checkers/protocols/situations.hpp"
#include "harness/core/errors.hpp"
#include "harness/core/node_numbering.hpp"
#include "harness/scenario/call_arguments.hpp"
#include "harness/scenario/language.hpp"
#include "harness/scenario/step_checks.hpp"
#include "harness/yaml/yaml_node.hpp"

namespace faultline::scenario {
namespace {

constexpr std::size_t kMaxFileBytes = 1 << 20;
constexpr std::size_t kMaxNames = 200;

Position position_of(const YamlNode& node) {
  return {std::max<std::size_t>(node.line, 1), std::max<std::size_t>(node.column, 1)};
}

Value value_in(const YamlNode& node) {
  if (node.is_null()) return {};
  if (node.is_map()) refuse(position_of(node), "expected a word, a number or a list, not a map");
  if (node.is_scalar()) {
    std::int64_t number = 0;
    std::from_chars(node.text.data(), node.text.data() + node.text.size(), number);
    return std::to_string(number) == node.text && !node.is_quoted ? Value(number)
                                                                  : Value(node.text);
  }
  Value::List items;
  for (const YamlNode& child : node.children) items.push_back(value_in(child));
  return items;
}

bool takes_steps(const VerbForm& verb) {
  return verb.kind == VerbForm::Kind::group || verb.name == "trap";
}

// A trap waits for the rest of the scenario, and an environment has only one.
void check_traps(const std::vector<Step>& steps) {
  const auto first = std::ranges::find(steps, Verb::trap, &Step::verb);
  for (const Step* step : all_steps(steps)) {
    if (step->verb == Verb::trap && (first == steps.end() || step != &*first))
      refuse(step->position, "a scenario has at most one trap, and not inside of another step");
  }
}

// Keys may come in any order, as after a tool has sorted them. The verb is the key that can have
// most of the others as its fields.
const YamlNode& verb_among(const YamlNode& map) {
  const auto fitting = [&map](const YamlNode& key) {
    const VerbForm& verb = verb_of({Verb(key.key)});
    int count = 0;
    for (const std::string& field : verb.field_names())
      count += field != key.key && map.has(field) ? 1 : 0;
    return count + (takes_steps(verb) && key.key != "steps" ? 1 : 0);
  };
  constexpr std::size_t kMaxKeys = 20;
  if (map.children.size() > kMaxKeys) return map.children.front();
  return *std::ranges::max_element(map.children, {}, fitting);
}

// Returns how many steps are played at most, but little more than the limit.
std::int64_t length_of(const std::vector<Step>& steps) {
  std::int64_t length = 0;
  for (const Step& step : steps) {
    const std::int64_t times = step.verb == Verb::repeat ? count_in(step.get("times"))->max : 1;
    length = std::min(length + 1 + times * length_of(step.steps), kMaxCount + 1);
  }
  return length;
}

std::vector<std::string> read_situations(const YamlNode& node) {
  std::vector<std::string> known;
  for (const Protocol protocol : {Protocol::raft, Protocol::paxos}) {
    for (const auto& [name, is_reached] : protocols::Situations(protocol, 0).all()) {
      if (std::ranges::count(known, name) == 0) known.push_back(name);
    }
  }
  std::vector<std::string> names = words_of(plain_text(value_in(node)));
  for (const std::string& name : names) {
    if (std::ranges::count(known, name) > 0) continue;
    refuse(position_of(node),
           fmt::format("there is no situation '{}'; {}", name, suggestion(name, known)));
  }
  return names;
}

class ScenarioReader {
 public:
  explicit ScenarioReader(Dialect dialect) {
    add_roles(kRolesByFaults);
    if (dialect == Dialect::sequel) add_roles(kRolesOfSequel);
  }

  Scenario read(const YamlNode& root) {
    if (!root.has("steps")) refuse(position_of(root), "a scenario needs a list named 'steps'");
    Scenario scenario;
    for (const YamlNode& node : root.children) {
      if (node.key == "steps") {
        scenario.steps = read_steps(node);
      } else if (node.key == "about") {
        scenario.about = plain_text(value_in(node));
      } else if (node.key == "needs") {
        scenario.needs = words_of(plain_text(value_in(node)));
        scenario.position_of_needs = position_of(node);
      } else if (node.key == "situation") {
        scenario.situations = read_situations(node);
      } else if (node.key == "runs") {
        const auto runs = count_in(value_in(node));
        if (!runs || runs->min < 1 || runs->min != runs->max)
          refuse(position_of(node), fmt::format("'runs' takes a number from 1 to {}", kMaxCount));
        scenario.runs = static_cast<int>(runs->min);
      } else if (node.key == "lenient") {
        if (!is_among(node.text, "true false on off"))
          refuse(position_of(node), "'lenient' is true or false");
        scenario.is_lenient = is_among(node.text, "true on");
      } else if (node.key == "version") {
        if (node.text != "1") {
          refuse(position_of(node),
                 "expected version 1 of the format; 'versions' chooses the target's release");
        }
      } else if (node.key != "$schema") {
        scenario.options.push_back(read_option(node));
      }
    }
    if (length_of(scenario.steps) > kMaxCount) {
      refuse(position_of(root["steps"]),
             fmt::format("a scenario has at most {} steps, with all repetitions", kMaxCount));
    }
    check_traps(scenario.steps);
    return scenario;
  }

 private:
  void add_roles(std::string_view roles) {
    std::ranges::copy(words_of(roles), std::back_inserter(roles_));
  }

  // A map such as {reads: stale} stands for "reads=stale".
  static Field read_option(const YamlNode& node) {
    Value::List texts;
    if (node.is_scalar()) texts.emplace_back(node.text);
    for (const YamlNode& child : node.children) {
      texts.emplace_back((node.is_map() ? child.key + "=" : "") + plain_text(value_in(child)));
    }
    if (texts.empty()) refuse(position_of(node), fmt::format("'{}' has no value", node.key));
    return {node.key, texts, position_of(node)};
  }

  std::vector<Step> read_steps(const YamlNode& list) {
    if (!list.is_list() || list.children.empty()) {
      refuse(position_of(list), "expected a list of steps, each of which begins with '- '");
    }
    std::vector<Step> steps;
    for (const YamlNode& node : list.children) steps.push_back(read_step(node));
    return steps;
  }

  Step read_step(const YamlNode& node) {
    Step step{.verb = Verb(node.text), .position = position_of(node)};
    if (node.is_list()) return {Verb::steps, {}, read_steps(node), step.position};
    if (!node.children.empty()) {
      const YamlNode& head = verb_among(node);
      step.verb = Verb(head.key);
      read_argument(head, step);
      for (const YamlNode& other : node.children) {
        if (&other == &head) continue;
        if (step.verb == Verb::name)
          refuse(position_of(other), "indent this name further, or begin a new step with '- '");
        add_field(other, step);
      }
    }
    if (step.verb.word().empty() || step.verb.word().find_first_of(" :") != std::string::npos) {
      refuse(step.position, "expected a step with a colon and a blank, as in 'kill: leader'");
    }
    check(step);
    return step;
  }

  void read_argument(const YamlNode& node, Step& step) {
    const VerbForm& verb = verb_of(step);
    if (node.is_null()) return;
    if (node.is_map()) {
      for (const YamlNode& child : node.children) add_field(child, step);
    } else if (step.verb == Verb::name) {
      refuse(position_of(node), "expected names with their roles, as in 'name: {old: leader}'");
    } else if (verb.kind == VerbForm::Kind::group && (node.is_list() || verb.fields.empty())) {
      step.steps = read_steps(node);
    } else if (step.verb == Verb::await && node.is_scalar() && node.text[0] > '9') {
      if (!is_among(node.text, kConditions)) {
        refuse(position_of(node), fmt::format("'await' cannot wait for '{}'; {}", node.text,
                                              suggestion(node.text, words_of(kConditions))));
      }
      step.fields.push_back({node.text, {}, position_of(node)});
    } else {
      step.fields.push_back({verb.main_field(), value_in(node), position_of(node)});
    }
  }

  void add_field(const YamlNode& node, Step& step) {
    if (node.key == "steps" && takes_steps(verb_of(step)) && step.steps.empty()) {
      const std::vector<std::string> outer = roles_;
      if (step.verb == Verb::trap) add_roles(kRolesOfSequel);
      step.steps = read_steps(node);
      if (step.verb == Verb::trap) roles_ = outer;
      return;
    }
    if (step.has(node.key)) refuse(position_of(node), fmt::format("'{}' is given twice", node.key));
    if (step.fields.size() > kMaxNames) refuse(position_of(node), "the step has too many fields");
    const bool is_json = step.verb == Verb::call && node.key == "with";
    step.fields.push_back(
        {node.key, is_json ? arguments_as_json(node) : value_in(node), position_of(node)});
  }

  void check(Step& step) {
    for (Field& field : step.fields) {
      if (step.verb != Verb::name) check_is_known(step, field);
      if (field.name == "via" && field.value == Value("everywhere")) field.value = "all";
      if (names_nodes(step, field)) check_nodes(step, field);
      step.verb == Verb::name ? add_name(field) : check_value(field);
    }
    check_fields(step);
  }

  static void check_is_known(const Step& step, const Field& field) {
    const std::vector<std::string> known = verb_of(step).field_names();
    if (std::ranges::count(known, field.name) > 0) return;
    std::vector<std::string> names;
    for (const VerbForm& verb : verbs()) names.emplace_back(verb.name);
    const auto has_it = [&](const VerbForm& verb) {
      return field.name == "steps" || std::ranges::count(verb.field_names(), field.name) > 0;
    };
    if (step.verb == Verb::release && is_among(field.name, "message between from to"))
      refuse(step.position, "'release' is a function of locks; 'allow' lets messages through");
    // The mistake is more likely in the verb, as in "awiat: {ready: old}".
    if (verb_of(step).name.empty() && step.verb != Verb::write &&
        std::ranges::any_of(verbs(), has_it)) {
      refuse(step.position,
             fmt::format("there is no step '{}' with a field '{}'; {}", step.verb.word(),
                         field.name, suggestion(step.verb.word(), names)));
    }
    refuse(field.position,
           fmt::format("'{}' has no field '{}'; {}", step.verb.word(), field.name,
                       std::ranges::count(names, field.name) > 0 ? "a new step begins with '- '"
                                                                 : suggestion(field.name, known)));
  }

  void check_nodes(const Step& step, const Field& field) const {
    const std::vector<std::string> words = words_of(plain_text(field.value));
    if (step.verb == Verb::await && field.value.is_nothing() && !is_among(field.name, "from to"))
      return;
    if (words.empty() || words.front() == "except" || words.back() == "except") {
      refuse(field.position, "expected nodes, as in 'leader' or 'all except leader'");
    }
    if (step.verb == Verb::read && field.value.is_integer())
      refuse(field.position, "expected nodes; a number belongs to the field 'returns' or 'key'");
    const bool has_links =
        step.verb.is_among({Verb::partition, Verb::cut, Verb::connect, Verb::packet});
    const bool has_ends = is_among(field.name, "between from to");
    for (const std::string& word : words) {
      if (word == "clients" && has_ends && !has_links && step.verb != Verb::name)
        refuse(field.position, "this step is about messages between nodes; 'cut' takes clients");
      if (word == "others" && !has_ends && step.verb != Verb::name)
        refuse(field.position, "this step names no other nodes; write 'all except NAME'");
      if (word == "except" || (word == "clients" && has_links) || node_named(word)) continue;
      if (std::ranges::count(roles_, word) > 0) continue;
      refuse(field.position, fmt::format("'{}' is not a role, and no earlier step names it; {}",
                                         word, suggestion(word, roles_)));
    }
  }

  void add_name(const Field& field) {
    const std::string& name = field.name;
    const bool is_taken = is_among(name, kRoles) ||
                          is_among(name, "except clients everywhere null") || node_named(name);
    const auto is_allowed = [](unsigned char c) {
      return std::isalnum(c) != 0 || c == '-' || c == '_';
    };
    if (is_taken) refuse(field.position, fmt::format("'{}' is reserved; take another name", name));
    if (std::isalpha(static_cast<unsigned char>(name[0])) == 0 ||
        !std::ranges::all_of(name, is_allowed)) {
      refuse(field.position, "a name begins with a letter, and has letters, digits, '-' and '_'");
    }
    if (std::ranges::count(roles_, name) == 0) roles_.push_back(name);
    if (roles_.size() > kMaxNames) refuse(field.position, "there are too many different names");
  }

  std::vector<std::string> roles_ = words_of(kRoles);  // with the names that were given so far
};

}  // namespace

Result<Scenario> read_scenario(std::string_view text, Dialect dialect) {
  if (text.size() > kMaxFileBytes) return mistake_at({1, 1}, "a scenario has at most 1 MB");
  const Result<YamlNode> root = parse_yaml(std::string(text), {.names_columns = true});
  if (!root) return root.error();
  try {
    return ScenarioReader(dialect).read(*root);
  } catch (const UsageError& mistake) {
    return Error{mistake.what()};
  }
}

struct ReadSteps {
  Result<Scenario> scenario;
};

Steps as_steps(Scenario scenario) {
  return {std::make_shared<const ReadSteps>(ReadSteps{std::move(scenario)}),
          [](const ReadSteps& steps) { return to_yaml(*steps.scenario); }};
}

const Result<Scenario>& steps_of(const TestPlan& plan) {
  const auto read = [](std::string_view yaml) {
    return std::make_shared<const ReadSteps>(ReadSteps{read_scenario(yaml)});
  };
  return plan.scenario.read(read).scenario;
}

std::vector<std::string> situations_of(const TestPlan& plan) {
  const Result<Scenario>& scenario = steps_of(plan);
  return scenario ? scenario->situations : std::vector<std::string>();
}

bool has_twin(const TestPlan& plan) {
  const Result<Scenario>& scenario = steps_of(plan);
  return scenario && has_twin(*scenario);
}

}  // namespace faultline::scenario
