#include "harness/import/input/files_together.hpp"

#include <fmt/format.h>

#include <string>
#include <utility>

#include "harness/import/input/only_client.hpp"
#include "harness/import/schema/other_names.hpp"
#include "harness/store/order/event_order.hpp"

namespace faultline {

Result<RecordedHistory> read_together(const std::filesystem::path& path,
                                      const std::vector<std::filesystem::path>& files,
                                      const ReadOptions& options) {
  std::vector<Source> sources;
  std::string places;
  std::size_t line = 1;
  for (const std::filesystem::path& file : files) {
    Result<Source> source = Source::open(file);
    if (!source) return source.error();
    constexpr std::size_t kMostPlaces = 5;
    if (sources.size() < kMostPlaces) {
      places += fmt::format(", {} at line {}", source->name(), line);
    }
    line += source->line_at(source->text().size()) - (source->text().ends_with('\n') ? 1 : 0);
    sources.push_back(std::move(*source));
  }
  ReadOptions of_all = options;
  const std::string_view process = options.given.first(Role::process);
  if (process == kClientFile || (process.empty() && are_named_as_clients(files) &&
                                 !begin_with_own_clients(sources, options.given))) {
    of_all.given = of_all.given.with(kClientFile, Role::process);
  }
  Result<RecordedHistory> history = read_history(Source::joined(path.string(), sources), of_all);
  if (!history) return history;
  if (!is_order_known(*history)) {
    return Error{fmt::format(
        "{}: its files are of a client each, and nothing tells whose operations were first; give "
        "every op its time",
        path.string())};
  }
  history->has_file_of_each_client = true;
  history->notes.insert(history->notes.begin(),
                        fmt::format("the files of {} clients are one history, whose lines are "
                                    "counted through them{}{}",
                                    files.size(), places, files.size() > 5 ? ", ..." : ""));
  return history;
}

}  // namespace faultline
