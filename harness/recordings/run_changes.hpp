// Says why a replay differs from its recording. For that a run in virtual time keeps a short digest
// of each file of the machine that its programs have used. The functions block.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "harness/store/run_directory.hpp"

namespace faultline {

inline constexpr const char* kMachineFiles = "machine-files.json";

// Stores what is at these paths now. Throws SystemError.
void store_machine_files(const std::vector<std::string>& paths, const RunDirectory& run);

// A search keeps one such list in a folder, together with its PATH. This takes the text of a run's
// list, and adds the new files in it with a digest of all their bytes. Throws SystemError.
void add_machine_files(std::string_view of_run, const std::filesystem::path& folder);
// Returns a sentence about a file of that list that has changed, is new or gone, or is hidden in
// PATH. Returns an empty text if there is none. Files in /etc do not count, since they differ
// between like machines and after each installation.
// An entry whose name is not a path, such as that of an image, is compared with the list `others`.
std::string first_change_of_files(const std::filesystem::path& folder,
                                  std::string_view others = {});
// Returns a sentence about a file that differs between the lists in two of these folders, or an
// empty text. It reads only the lists, which may come from other machines.
std::string first_difference_of_files(const std::vector<std::filesystem::path>& folders);

// A script makes one system call for each folder of PATH that it searches, so a run repeats only
// with the same PATH. The second function gives that to all later virtual worlds, unless the run's
// programs are gone or the user has put others first. It must be called before any thread is
// started. This process searches it only after its own.
void store_search_path(const RunDirectory& run);
void restore_search_path(const RunDirectory& run);
std::string search_path_of_world();

// Names the versions and the description that differ between the two runs, and with them the files
// of the machine that have changed. Returns "" if the versions and the description are the same.
std::string what_changed(const RunDirectory& recorded, const RunDirectory& replayed);

// Names the files of the machine that have changed between the two runs, or returns "".
std::string changed_files(const RunDirectory& recorded, const RunDirectory& replayed);

// Returns the likely reason otherwise, as sentences without the last full stop.
std::string why_it_differs(const RunDirectory& recorded, const RunDirectory& replayed);

}  // namespace faultline
