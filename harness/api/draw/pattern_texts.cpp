#include "harness/api/draw/pattern_texts.hpp"

#include <algorithm>
#include <boost/regex.hpp>
#include <charconv>
#include <map>
#include <optional>

#include "harness/core/rng.hpp"

namespace faultline::api {
namespace {

constexpr std::size_t kMaxPatternBytes = 2'000;
constexpr std::size_t kMaxMatchBytes = 1'000;
constexpr int kMaxGroupDepth = 30;
constexpr int kMaxSamplingSteps = 20'000;

// Boost.Regex lacks ECMAScript's "\u0041" and the classes of Unicode. We only make ASCII anyway.
std::string in_boost_syntax(std::string pattern) {
  static const boost::regex kCode(R"(\\u([0-9a-fA-F]{4}))");
  static const boost::regex kWide(R"(\\x\{(?!00)[0-9a-fA-F]{4}\})");
  pattern = boost::regex_replace(pattern, kCode, R"(\\x{$1})");
  pattern = boost::regex_replace(pattern, kWide, R"(\\x{7f})");
  for (const auto& [from, to] :
       {std::pair("\\p{L}", "\\p{alpha}"), std::pair("\\p{N}", "\\d"), std::pair("\\p{Lu}", "\\u"),
        std::pair("\\p{Ll}", "\\l"), std::pair("\\p{Nd}", "\\d"), std::pair("(?P<", "(?<")}) {
    for (std::size_t at = 0; (at = pattern.find(from, at)) != std::string::npos;)
      pattern.replace(at, std::string_view(from).size(), to);
  }
  return pattern;
}

bool matches(const std::string& text, const boost::regex& expression) try {
  return boost::regex_search(text, expression);
} catch (const std::runtime_error&) {  // The search takes too long.
  return false;
}

// Follows a pattern from left to right. It skips anchors, lookarounds and references, so its texts
// must be checked. The library says which characters a class has.
class PatternSampler {
 public:
  explicit PatternSampler(std::string pattern) : pattern_(std::move(pattern)) {}

  // `extra` is the number of repetitions beyond the least, and `variety` that of the characters.
  std::string sample(Rng& rng, int extra, std::size_t variety) {
    rng_ = &rng;
    extra_ = extra;
    variety_ = variety;
    at_ = 0;
    return alternatives(0);
  }

 private:
  bool is_at(std::string_view text) const { return pattern_.compare(at_, text.size(), text) == 0; }
  bool has_more() const { return at_ < pattern_.size() && steps_ < kMaxSamplingSteps; }

  std::string alternatives(int depth) {
    std::vector<std::string> all(1);
    while (has_more() && !is_at(")") && depth < kMaxGroupDepth) {
      if (is_at("|")) {
        all.emplace_back();
        ++at_;
      } else {
        all.back() += repeated(depth);
      }
    }
    return rng_->pick(all);
  }

  std::string repeated(int depth) {
    const std::size_t begin = at_;
    std::string text = atom(depth);
    const auto [least, most] = quantifier();
    const std::size_t end = at_;
    const std::int64_t more = rng_->chance(1, 4) ? rng_->between(0, extra_) : extra_;
    const std::int64_t count = std::min(least + more, most);
    if (count == 0) text.clear();
    for (std::int64_t i = 1; i < count && text.size() <= kMaxMatchBytes; ++i) {
      at_ = begin;
      if (has_more()) text += atom(depth);
      if (!has_more() && at_ == begin) break;
    }
    at_ = end;
    return text;
  }

  std::pair<std::int64_t, std::int64_t> quantifier() {
    constexpr auto kMany = static_cast<std::int64_t>(kMaxMatchBytes);
    std::pair<std::int64_t, std::int64_t> range(1, 1);
    const std::size_t close = pattern_.find('}', at_);
    if (is_at("*") || is_at("+") || is_at("?")) {
      range = {is_at("+") ? 1 : 0, is_at("?") ? 1 : kMany};
      ++at_;
    } else if (is_at("{") && close != std::string::npos) {
      const char* const end = pattern_.data() + close;
      const auto [stop, error] = std::from_chars(pattern_.data() + at_ + 1, end, range.first);
      if (error != std::errc()) return range;
      range.second = stop == end ? range.first : kMany;
      if (stop != end) std::from_chars(stop + 1, end, range.second);
      range.first = std::min(range.first, kMany);
      at_ = close + 1;
    } else {
      return range;
    }
    if (is_at("?") || is_at("+")) ++at_;  // It is lazy or possessive.
    return range;
  }

  std::string group(int depth) {
    const bool is_look = is_at("?=") || is_at("?!") || is_at("?<=") || is_at("?<!");
    if (is_at("?")) {
      const std::size_t end = pattern_.find_first_of(is_look ? "=!" : ":>)", at_);
      at_ = end == std::string::npos ? pattern_.size() : pattern_[end] == ')' ? end : end + 1;
    }
    const std::string text = alternatives(depth + 1);
    if (is_at(")")) ++at_;
    return is_look ? "" : text;
  }

  std::string atom(int depth) {
    ++steps_;
    const std::size_t begin = at_;
    const char first = pattern_[at_++];
    if (first == '(') return group(depth);
    if (first == '^' || first == '$') return "";
    if (first == '\\') skip_escape();
    if (first == '[') skip_class();
    if (first != '\\' && first != '[' && first != '.') return {first};
    const std::string& all = members_of(pattern_.substr(begin, at_ - begin));
    return all.empty() ? "" : all.substr(rng_->below(std::min(all.size(), variety_)), 1);
  }

  void skip_escape() {
    const bool has_braces = is_at("p{") || is_at("P{") || is_at("x{");
    const std::size_t last = has_braces ? pattern_.find('}', at_) : at_ + (is_at("x") ? 2 : 0);
    at_ = std::min(last, pattern_.size() - 1) + 1;
  }

  void skip_class() {
    while (at_ < pattern_.size() && !is_at("]")) {
      const std::size_t end = is_at("[:") ? pattern_.find(":]", at_) : std::string::npos;
      at_ = end != std::string::npos ? end + 2 : at_ + (is_at("\\") ? 2 : 1);
    }
    at_ = std::min(at_ + 1, pattern_.size());
  }

  // The plainest characters come first. An anchor such as "\b" has none.
  const std::string& members_of(const std::string& set) {
    constexpr std::string_view kAll =
        "abcdefghijklmnopqrstuvwxyz1234567890ABCDEFGHIJKLMNOPQRSTUVWXYZ-_.!#$%&*+,/:;<=>?@^`|~()[]"
        "{}'\"\\ ";
    const auto [entry, is_new] = members_.try_emplace(set);
    if (!is_new) return entry->second;
    const boost::regex one(set, boost::regex::perl | boost::regex::no_except);
    for (const char& c : kAll) {
      if (one.status() == 0 && boost::regex_match(&c, &c + 1, one)) entry->second += c;
    }
    return entry->second;
  }

  const std::string pattern_;
  std::map<std::string, std::string> members_;
  Rng* rng_ = nullptr;
  std::size_t at_ = 0;
  std::size_t variety_ = 0;
  int extra_ = 0;
  int steps_ = 0;  // of all samples
};

}  // namespace

std::vector<std::string> texts_matching(const std::string& pattern, std::int64_t min,
                                        std::int64_t max,
                                        const std::vector<std::string>& preferred) {
  constexpr std::size_t kWanted = 4;
  constexpr int kMaxSamples = 200;
  std::vector<std::string> found;
  if (pattern.size() > kMaxPatternBytes) return found;
  const std::string plain = in_boost_syntax(pattern);
  const boost::regex expression(plain, boost::regex::perl | boost::regex::no_except);
  if (expression.status() != 0) return found;
  const auto offer = [&](const std::string& text) {
    const bool fits = std::ssize(text) >= std::max<std::int64_t>(min, 1) && std::ssize(text) <= max;
    if (found.size() < kWanted && fits && std::ranges::count(found, text) == 0 &&
        matches(text, expression))
      found.push_back(text);
  };
  std::ranges::for_each(preferred, offer);
  PatternSampler sampler(plain);
  Rng rng(1);
  for (int i = 0; i < kMaxSamples && found.size() < kWanted; ++i) {
    // Later samples differ more, in case the plain ones are too short or lack a kind of character.
    const std::int64_t longest = std::min<std::int64_t>(min + 3, kMaxMatchBytes);
    const int extra = i < 10 ? 2 : static_cast<int>(rng.between(0, longest));
    offer(sampler.sample(rng, extra, i < 30 ? 9 : SIZE_MAX));
  }
  return found;
}

}  // namespace faultline::api
