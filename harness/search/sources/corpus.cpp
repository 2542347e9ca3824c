#include "harness/search/sources/corpus.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <system_error>
#include <utility>

#include "harness/core/errors.hpp"
#include "harness/core/tools/stable_hash.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/planning/repeat_arguments.hpp"
#include "harness/store/atomic_file.hpp"
#include "harness/store/source.hpp"

namespace faultline {
namespace {

namespace fs = std::filesystem;

constexpr const char* kSuffix = ".json";
constexpr int kCorpusVersion = 1;

Json reached_to_json(const std::vector<Reached>& reached) {
  Json all = Json::array();
  for (const Reached& each : reached) {
    all.push_back({fmt::format("{:016x}", each.what), each.time, each.faults});
    if (each.score) all.back().push_back(*each.score);
  }
  return all;
}

Result<std::vector<Reached>> reached_from_json(const Json& json) {
  constexpr Time kLatest = 1'000'000'000 * kSecond;  // longer than any run
  const Error expected{"expected 'reached' to be a list of [what, time, faults]"};
  if (!json.is_array()) return expected;
  std::vector<Reached> all;
  for (const Json& each : json) {
    const bool fits = each.is_array() && (each.size() == 3 || each.size() == 4) &&
                      each[0].is_string() && each[1].is_number_unsigned() &&
                      each[2].is_number_unsigned() && each.back().is_number();
    if (!fits) return expected;
    const std::string what = each[0];
    Reached& read = all.emplace_back();
    const char* const end = what.data() + what.size();
    const auto [at, error] = std::from_chars(what.data(), end, read.what, 16);
    if (error != std::errc() || at != end) return expected;
    read.time = each[1];
    read.faults = each[2];
    if (each.size() == 4) read.score = each[3].get<double>();
    if (read.time < 0 || read.time > kLatest || read.faults < 0) return expected;
  }
  return all;
}

std::string text_of(const Corpus::Entry& entry) {
  const Json json{{"faultline", "guided-run"},
                  {"version", kCorpusVersion},
                  {"options", entry.options},
                  {"test", repeat_arguments(entry.run.plan)},
                  {"reached", reached_to_json(entry.run.first)}};
  return json.dump(-1, ' ', false, Json::error_handler_t::replace) + "\n";
}

std::string name_of(std::string_view text) {
  return fmt::format("{:016x}{}", stable_hash(text), kSuffix);
}

// Nothing if it is none, or nested deeper than ours are: that could exhaust the stack.
Json parse_shallow(std::string_view text) {
  constexpr int kDeepest = 5;
  bool is_too_deep = false;
  const auto look = [&is_too_deep](int depth, Json::parse_event_t, const Json&) {
    is_too_deep = is_too_deep || depth > kDeepest;
    return !is_too_deep;
  };
  Json json = Json::parse(text.begin(), text.end(), look, false);
  return is_too_deep ? Json() : json;
}

Result<Corpus::Entry> read_entry(const fs::path& file, Corpus::PlanOf plan_of) {
  std::error_code error;
  if (!fs::is_regular_file(file, error)) return Error{"it is not a file"};  // some have no end
  const std::uintmax_t size = fs::file_size(file, error);
  if (!error && size > Corpus::kLargestFile) return Error{"it is too large for a run"};
  const Result<Source> source = Source::open(file);
  if (!source) return source.error();
  const Json json = parse_shallow(source->text());
  if (!json.is_object() || json.value("faultline", Json()) != "guided-run" ||
      json.value("version", Json()) != kCorpusVersion) {
    return Error{fmt::format("expected a run of a guided campaign, version {}", kCorpusVersion)};
  }
  const Json options = json.value("options", Json());
  const Json test = json.value("test", Json());
  if (!options.is_string() || !test.is_string())
    return Error{"expected the strings options and test"};
  auto reached = reached_from_json(json.value("reached", Json()));
  if (!reached) return reached.error();
  try {
    return Corpus::Entry{options, {plan_of(test), std::move(*reached)}};
  } catch (const UsageError& e) {
    return Error{e.what()};
  }
}

}  // namespace

Corpus::Corpus(fs::path folder, PlanOf plan_of) : folder_(std::move(folder)), plan_of_(plan_of) {
  std::error_code ignored;
  if (!fs::exists(folder_, ignored) || fs::is_directory(folder_, ignored)) return;
  throw UsageError(fmt::format("{}: expected a folder of guided runs", folder_.string()));
}

// In the order of their names: what is learned depends on it.
std::vector<Corpus::Entry> Corpus::take_new() {
  std::vector<std::string> names;
  std::error_code ignored;
  for (const auto& file : fs::directory_iterator(folder_, ignored)) {
    const std::string name = file.path().filename().string();
    if (name.ends_with(kSuffix) && !seen_.contains(name)) names.push_back(name);
  }
  std::ranges::sort(names);
  std::vector<Entry> entries;
  for (const std::string& name : names) {
    if (seen_.size() == kMostFiles) {
      complaints_.push_back(
          fmt::format("{}: only {} of its files are read", folder_.string(), kMostFiles));
      break;
    }
    seen_.insert(name);
    Result<Entry> entry = read_entry(folder_ / name, plan_of_);
    if (entry) {
      entries.push_back(std::move(*entry));
    } else {
      complaints_.push_back(fmt::format("{}: left out: {}", printable((folder_ / name).string()),
                                        entry.error().message));
    }
  }
  return entries;
}

void Corpus::add(const Entry& entry) {
  if (seen_.size() == kMostFiles) return;
  const std::string text = text_of(entry);
  const std::string name = name_of(text);
  if (!seen_.insert(name).second) return;
  std::error_code error;
  fs::create_directories(folder_, error);
  if (error) {
    throw SystemError(
        fmt::format("{}: cannot create the folder: {}", folder_.string(), error.message()));
  }
  require(replace_file(folder_ / name, text));
}

}  // namespace faultline
