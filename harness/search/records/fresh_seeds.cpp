#include "harness/search/records/fresh_seeds.hpp"

#include <fmt/format.h>

#include <string>

#include "harness/core/errors.hpp"
#include "harness/plan/flag_values.hpp"
#include "harness/store/atomic_file.hpp"
#include "harness/store/source.hpp"

namespace faultline {

// The seeds of two searches do not overlap, and readers of JSON keep all of their digits.
std::uint64_t draw_fresh_seed(const std::optional<std::filesystem::path>& folder) {
  constexpr std::uint64_t kSearches = 1'000'000'000;
  const std::uint64_t seed = (parse_seed("random") % kSearches + 1) * SeedSet::kMost + 1;
  if (!folder) return seed;
  const std::filesystem::path path = *folder / "first-seed";
  std::error_code ignored;  // The next lines fail then, too.
  std::filesystem::create_directories(*folder, ignored);
  Result<AtomicFile> file = AtomicFile::create(path, AtomicFile::Existing::refuse);
  Result<void> written = file ? file->write(fmt::format("{}\n", seed)) : file.error();
  if (written) written = file->commit();
  if (!exists(path, ignored)) require(written);
  const Source kept = require(Source::open(path));
  const std::string text(kept.text().substr(0, kept.text().find('\n')));
  return parse_whole(path.string(), text, 0, UINT64_MAX - SeedSet::kMost);
}

}  // namespace faultline
