#include "harness/api/draw/acceptance.hpp"

#include <algorithm>

#include "harness/api/names.hpp"

namespace faultline::api {

std::string as_words(std::string_view text) {
  constexpr std::size_t kMaxBytes = 2'000;
  std::string words = " ";
  for (const std::string& word : words_in(text.substr(0, kMaxBytes))) words += word + " ";
  return words;
}

bool names_argument(const std::string& refusal, const std::string& name) {
  constexpr std::string_view kId = "id ";
  const std::string words = as_words(name);
  const bool is_longer_id = words.size() > kId.size() + 1 && words.ends_with(" id ");
  return words != " " && (refusal.find(words) != std::string::npos ||
                          (is_longer_id && refusal.find(words.substr(0, words.size() - kId.size()) +
                                                        "not ") != std::string::npos));
}

std::string Acceptance::of_value(const Json& literal) {
  constexpr std::size_t kMaxBytes = 60;
  return "=" + json_text(literal).substr(0, kMaxBytes);
}

void Acceptance::count(const std::string& field, const std::string& choice, bool is_accepted) {
  constexpr std::size_t kMaxFields = 20'000;
  constexpr std::size_t kMaxValues = 100;  // of one field
  if (tries_.size() == kMaxFields && !tries_.contains(field)) return;
  std::map<std::string, Tries>& choices = tries_[field];
  if (choices.size() >= kMaxValues && choice.starts_with('=') && !choices.contains(choice)) return;
  Tries& tries = choices[choice];
  ++tries.sent;
  if (is_accepted) ++tries.accepted;
}

Tries Acceptance::of(const std::string& field, const std::string& choice) const {
  const auto choices = tries_.find(field);
  if (choices == tries_.end()) return {};
  const auto found = choices->second.find(choice);
  return found == choices->second.end() ? Tries() : found->second;
}

void Acceptance::see_refusal(const std::string& call, std::string words) {
  constexpr std::size_t kMaxRefusals = 6;
  std::deque<std::string>& latest = refusals_[call];
  if (std::ranges::count(latest, words) == 0) latest.push_front(std::move(words));
  if (latest.size() > kMaxRefusals) latest.pop_back();
}

std::uint32_t Acceptance::weight_of(const Tries& tries) {
  constexpr std::int64_t kFull = 256;
  const std::int64_t part = (1 + tries.sent) * (1 + tries.sent);
  return static_cast<std::uint32_t>(tries.accepted > 0 ? kFull : std::max(kFull / part, 1L));
}

Tries Acceptance::of_values(const std::string& field, std::span<const Json> literals) const {
  Tries all;
  for (const Json& literal : literals) {
    const Tries one = of(field, of_value(literal));
    all = {all.sent + one.sent, all.accepted + one.accepted};
  }
  return all;
}

std::uint32_t Acceptance::eighths_for(const std::string& field, const std::string& above,
                                      std::uint32_t usual) const {
  const Tries with = of(field);
  const Tries all = of(above);
  const Tries without{all.sent - with.sent, all.accepted - with.accepted};
  if (with.accepted > 0 && with.odds() > 2 * without.odds()) return 7;
  if (without.accepted > 0 && without.odds() > 2 * with.odds()) return std::min(usual, 1U);
  const auto refusals = refusals_.find(field.substr(0, field.find(' ')));
  if (without.accepted > 0 || refusals == refusals_.end()) return usual;
  const auto names_it = [&field](const std::string& refusal) {
    return names_argument(refusal, field.substr(field.rfind('/') + 1));
  };
  return std::ranges::any_of(refusals->second, names_it) ? std::max(usual, 7U) : usual;
}

}  // namespace faultline::api
