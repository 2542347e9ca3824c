#include "tests/tidy/decision_rules.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <initializer_list>
#include <set>
#include <sstream>

#include "tests/tidy/tokens.hpp"

namespace faultline::tidy {
namespace {

using Names = std::vector<std::string>;

bool is_any(std::string_view name, std::initializer_list<std::string_view> names) {
  return std::ranges::find(names, name) != names.end();
}

bool is_name(const Token& token) {
  return token.kind == Token::Kind::name;
}

bool is_constant(const Token& token) {
  return is_name(token) && token.text.size() > 1 && token.text[0] == 'k' &&
         std::isupper(static_cast<unsigned char>(token.text[1])) != 0;
}

bool is_comparison(const Token& token) {
  return token.is("==") || token.is("!=");
}

bool is_letter(char c) {
  return std::isalpha(static_cast<unsigned char>(c)) != 0;
}

// Returns the last word of a name: "reason" for `first_reason_`.
std::string_view last_word(std::string_view name) {
  if (name.ends_with('_')) name.remove_suffix(1);
  return name.substr(name.rfind('_') + 1);
}

// Goes through the tokens of each file of the product that `wanted` picks. make_test(tokens)
// returns the function that says whether the token at a position breaks the rule.
template <typename Wanted, typename MakeTest>
Findings each_token(const Tree& tree, Wanted wanted, MakeTest make_test, std::string_view advice) {
  Findings findings;
  for (const SourceFile& file : tree) {
    if (!file.is_code() || lies_in(file.path, "tests") || !wanted(file.path)) continue;
    Tokens tokens = tokens_of(file.lines);
    const std::size_t size = tokens.size();
    tokens.resize(size + 4);  // so that a test can look ahead
    auto is_breach = make_test(tokens);
    for (std::size_t i = 1; i < size; ++i) {
      if (!is_breach(i)) continue;
      std::string finding = fmt::format("{}:{}: {}", file.path, tokens[i].line, advice);
      if (findings.empty() || findings.back() != finding) findings.push_back(std::move(finding));
    }
  }
  return findings;
}

bool any_file(std::string_view) {
  return true;
}

// Returns whether the token is a literal with a word next to a blank, such as "was lost" or "said
// ".
bool is_phrase(const Token& token) {
  if (token.kind != Token::Kind::string) return false;
  const std::string& text = token.text;
  for (std::size_t i = 1; i < text.size(); ++i) {
    if (text[i] == ' ' && is_letter(text[i - 1])) return true;
    if (text[i - 1] == ' ' && is_letter(text[i])) return true;
  }
  return false;
}

// Returns the names that are defined as a phrase: `kLost = "was lost";`.
std::set<std::string> phrases_in(const Tokens& tokens) {
  std::set<std::string> names;
  for (std::size_t i = 2; i < tokens.size(); ++i) {
    const bool defines = is_name(tokens[i - 2]) && tokens[i - 1].is("=");
    if (defines && is_phrase(tokens[i])) {
      names.insert(tokens[i - 2].text);
    }
  }
  return names;
}

// Finds the searches of one file. It must be shown each token in turn, since it follows copies.
class SearchFinder {
 public:
  SearchFinder(const Tokens& tokens, const std::set<std::string>& phrases_of_headers)
      : tokens_(tokens), phrases_(phrases_in(tokens)) {
    phrases_.insert(phrases_of_headers.begin(), phrases_of_headers.end());
  }

  bool operator()(std::size_t i) {
    const Token& token = tokens_[i];
    if (token.is("=") && is_name(tokens_[i - 1])) follow_copy(i);
    if (is_comparison(token)) return compares_with_phrase(i);
    if (!is_name(token) || !tokens_[i + 1].is("(")) return false;
    const std::size_t close = closing(tokens_, i + 1);
    if (!tokens_[i - 1].is(".")) {
      const bool searches = is_any(token.text, {"contains", "icontains", "starts_with", "ends_with",
                                                "strstr", "regex_search", "regex_match"});
      return searches && (has_phrase(i + 2, close) || is_message(first_argument(i + 2)));
    }
    if (!is_any(token.text, {"find", "rfind", "find_first_of", "find_first_not_of", "starts_with",
                             "ends_with", "contains", "compare"})) {
      return false;
    }
    if (has_phrase(i + 2, close)) return true;
    return is_message(names_before(tokens_, i - 1)) && seeks_text(i, close);
  }

 private:
  bool is_message(Names names) const {
    // These members give the same text, or a part of it.
    while (names.size() > 1 && is_any(names.back(), {"name", "substr", "c_str", "str"})) {
      names.pop_back();
    }
    if (names.empty()) return false;
    if (names.size() == 1 && copies_.contains(names.back())) return true;
    if (names.size() > 1 && names.back() == "what") return true;
    if (names.size() > 1 && names.back() == "text") {
      return is_any(last_word(names[names.size() - 2]), {"report", "part"});
    }
    return is_any(last_word(names.back()), {"reason", "message", "error", "why", "how", "death",
                                            "complaint", "excuse", "headline", "note"});
  }

  // Notes `text = report.reason;`, and forgets it when the name gets another value.
  void follow_copy(std::size_t assignment) {
    std::size_t end = assignment;
    while (end + 1 < tokens_.size() && !tokens_[end].is(";")) ++end;
    const std::string& name = tokens_[assignment - 1].text;
    if (is_message(names_before(tokens_, end))) {
      copies_.insert(name);
    } else {
      copies_.erase(name);
    }
  }

  Names first_argument(std::size_t at) const {
    for (; at + 1 < tokens_.size() && !tokens_[at].is(",") && !tokens_[at].is(")"); ++at) {
      if (tokens_[at].is("(")) at = closing(tokens_, at);
    }
    return names_before(tokens_, at);
  }

  // Finds `== "a phrase"` and `== Value("a phrase")`. A comparison with a constant that the writer
  // uses, too, survives a new wording.
  bool compares_with_phrase(std::size_t sign) const {
    std::size_t right = sign + 1;
    while (is_any(tokens_[right].text, {"Value", "Symbol", "::", "of", "("})) ++right;
    return is_phrase(tokens_[sign - 1]) || is_phrase(tokens_[right]);
  }

  bool has_phrase(std::size_t begin, std::size_t end) const {
    for (std::size_t i = begin; i < end; ++i) {
      const Token& token = tokens_[i];
      if (is_phrase(token) || (is_name(token) && phrases_.contains(token.text))) return true;
    }
    return false;
  }

  // Returns false for a search for a single character, which serves the layout, and for a look-up
  // in a map.
  bool seeks_text(std::size_t method, std::size_t close) const {
    const Token& sought = tokens_[method + 2];
    if (sought.kind == Token::Kind::character) return false;
    if (tokens_[method].is("contains")) return false;  // in C++20, only containers have it
    const bool gives_iterator = is_comparison(tokens_[close + 1]) && tokens_[close + 4].is("end");
    return !gives_iterator;
  }

  const Tokens& tokens_;
  std::set<std::string> phrases_;
  std::set<std::string> copies_;  // the variables that hold a message under another name
};

// Returns whether the nearest declaration of `name` before `end` has the type Report, or hides its
// type. A name without a declaration in the file is judged by its last word.
bool may_be_report(const Tokens& tokens, std::size_t end, const std::string& name) {
  if (is_any(last_word(name), {"report", "parts"})) return true;
  for (std::size_t i = end; i-- > 2;) {
    if (!tokens[i].is(name)) continue;
    const bool is_indirect =
        tokens[i - 1].is("&") || tokens[i - 1].is("*") || tokens[i - 1].is(">");
    const Token& type = tokens[i - (is_indirect ? 2 : 1)];
    if (type.is("Report") || type.is("auto")) return true;
    if (is_name(type) && std::isupper(static_cast<unsigned char>(type.text[0])) != 0) return false;
  }
  return false;
}

bool sets_verdict(const Tokens& tokens, std::size_t i) {
  if (tokens[i].is("Report")) {  // Report{name, Verdict::valid}, or with the name of a variable
    std::size_t open = i + (is_name(tokens[i + 1]) ? 2 : 1);
    if (tokens[open].is("=")) ++open;
    if (!tokens[open].is("{") || tokens[i - 1].is("struct")) return false;
    const auto first = tokens.begin() + static_cast<std::ptrdiff_t>(open);
    const auto last = tokens.begin() + static_cast<std::ptrdiff_t>(closing(tokens, open));
    return std::any_of(first, last, [](const Token& token) {
      return token.is("Verdict") || token.is("verdict") || token.is("reason");
    });
  }
  if (!tokens[i - 1].is(".") || !(tokens[i].is("verdict") || tokens[i].is("reason"))) return false;
  const bool changes =
      tokens[i + 1].is(".") && is_any(tokens[i + 2].text, {"append", "assign", "clear", "erase",
                                                           "insert", "replace", "resize"});
  if (!changes && !tokens[i + 1].is("=") && !tokens[i + 1].is("+=")) return false;
  Names owner = names_before(tokens, i - 1);
  if (owner.size() > 1 && is_any(owner.back(), {"front", "back", "at"})) owner.pop_back();
  return !owner.empty() && may_be_report(tokens, i, owner.back());
}

bool compares_environment(const Tokens& tokens, std::size_t i) {
  const auto is_environment = [&](std::size_t end) {
    const Names names = names_before(tokens, end);
    return !names.empty() && is_any(last_word(names.back()), {"environment", "env"});
  };
  // "local" and "containers" are the names of other things, too.
  const auto names_one = [](const Token& token) {
    return token.kind == Token::Kind::string && is_any(token.text, {"sim", "virtual", "ssh"});
  };
  const Token& next = tokens[i + 1];
  if (tokens[i].is(".") && is_any(next.text, {"starts_with", "ends_with", "compare"})) {
    return is_environment(i);
  }
  if (!is_comparison(tokens[i])) return false;
  if (names_one(tokens[i - 1]) || names_one(next)) return true;
  return (next.kind == Token::Kind::string || is_constant(next)) && is_environment(i);
}

}  // namespace

Findings check_searches(const Tree& tree) {
  std::set<std::string> shared;
  for (const SourceFile& file : tree) {
    if (!file.is_header() || lies_in(file.path, "tests")) continue;
    for (const std::string& name : phrases_in(tokens_of(file.lines))) {
      if (is_constant({Token::Kind::name, name})) shared.insert(name);
    }
  }
  return each_token(
      tree, any_file, [&](const Tokens& tokens) { return SearchFinder(tokens, shared); },
      "a new wording would change what this does; pass the fact as data");
}

Findings check_verdicts(const Tree& tree) {
  const auto wanted = [](std::string_view path) {
    return !lies_in(path, "checkers") && !lies_in(path, "workloads") &&
           !lies_in(path, "harness/core") && !lies_in(path, "harness/verdict");
  };
  const auto make_test = [](const Tokens& tokens) {
    return [&tokens](std::size_t i) { return sets_verdict(tokens, i); };
  };
  return each_token(tree, wanted, make_test,
                    "a verdict is made of findings and doubts; see harness/verdict/conclusion.hpp");
}

Findings check_environment_names(const Tree& tree) {
  const auto wanted = [](std::string_view path) {
    return path != "harness/plan/environment_traits.cpp";
  };
  const auto make_test = [](const Tokens& tokens) {
    return [&tokens](std::size_t i) { return compares_environment(tokens, i); };
  };
  return each_token(tree, wanted, make_test,
                    "ask what the environment can do; see harness/plan/environment_traits.hpp");
}

Findings without_exempt(Findings findings, std::string_view rule, const SourceFile& exemptions) {
  for (std::size_t i = 0; i < exemptions.lines.size(); ++i) {
    std::istringstream in(exemptions.lines[i]);
    std::string of_rule;
    std::string path;
    std::string reason;
    in >> of_rule >> path >> reason;
    if (of_rule != rule) continue;
    const std::size_t excused = std::erase_if(findings, [&](std::string_view finding) {
      return lies_in(finding.substr(0, finding.find(':')), path);
    });
    if (excused > 0 && !reason.empty()) continue;
    findings.push_back(fmt::format(
        "{}:{}: {}", exemptions.path, i + 1,
        excused == 0 ? "stale: nothing is found there; remove it" : "say why the file is exempt"));
  }
  return findings;
}

}  // namespace faultline::tidy
