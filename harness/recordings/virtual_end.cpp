#include "harness/recordings/virtual_end.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <vector>

#include "harness/core/errors.hpp"
#include "harness/core/tools/utf8.hpp"

namespace faultline {
namespace {

// In the run's directory: how the virtual world went.
constexpr const char* kVirtualFile = "virtual.json";
constexpr const char* kWhyForced = "why_forced";
constexpr const char* kRefused = "refused";

// Returns the features of the processor that programs ask for, and then behave differently. Others,
// such as AVX, made no difference to any history.
std::vector<std::string> features() {
  std::vector<std::string> there;
#ifdef __x86_64__
  if (__builtin_cpu_supports("aes")) there.emplace_back("aes");
  if (__builtin_cpu_supports("popcnt")) there.emplace_back("popcnt");
  if (__builtin_cpu_supports("sse4.1")) there.emplace_back("sse4.1");
#endif
  return there;
}

}  // namespace

void store_virtual_end(const virtual_time::VirtualEnd& end, const RunDirectory& run) {
  Json told{{"fingerprint", end.fingerprint},
            {"stops", end.stops},
            {"forced", end.forced},
            {"processor", features()},
            {kRefused, end.refusals}};
  if (!end.why_forced.empty()) told[kWhyForced] = end.why_forced;
  require(run.write_json(kVirtualFile, told));
}

std::string missing_features(const RunDirectory& run) {
  const auto told = run.read_json(kVirtualFile);
  if (!told || !told->contains("processor")) return {};
  const std::vector<std::string> here = features();
  std::string missing;
  for (const Json& feature : (*told)["processor"]) {
    const std::string name = feature;
    if (std::ranges::find(here, name) == here.end())
      missing += (missing.empty() ? "" : ", ") + name;
  }
  return missing;
}

std::string why_unrepeatable(const RunDirectory& run) {
  const auto told = run.read_json(kVirtualFile);
  if (!told || !told->is_object() || told->value("forced", Json(0)) == 0) return {};
  const Json why = told->value(kWhyForced, Json());
  return why.is_string() ? printable(why.get<std::string>())
                         : "a thread was interrupted by the real clock";
}

std::string refused_features(const RunDirectory& run) {
  const auto told = run.read_json(kVirtualFile);
  if (!told || !told->is_object()) return {};
  std::string all;
  for (const Json& one : told->value(kRefused, Json())) {
    if (one.is_string()) all += (all.empty() ? "" : "; ") + one.get<std::string>();
  }
  return printable(all);
}

}  // namespace faultline
