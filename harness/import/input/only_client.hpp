// The files of one run's clients, a file each, are one history: apart, each has reads of what
// nobody wrote. Reads files; any thread.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "harness/store/schema.hpp"
#include "harness/store/source.hpp"

namespace faultline {

// The client whose operations a file has, if it has no other's, and says whose they are.
std::optional<std::string> only_client(const std::filesystem::path& file, const Schema& given);

// Whether each of them, which are several, has the operations of one client, and of another one
// than the others have.
bool are_of_a_client_each(const std::vector<std::filesystem::path>& files, const Schema& given);

// Returns whether the files are named as clients are, each with a number of its own: client-0,
// client-1, worker2.csv.
bool are_named_as_clients(const std::vector<std::filesystem::path>& files);

// Whether each says whose operations it begins with, and no two name the same client.
bool begin_with_own_clients(const std::vector<Source>& files, const Schema& given);

// Whether some file begins with several clients, of which another one has operations, too: then it
// is a history of its own, or nothing tells who is who.
bool begin_with_several_shared(const std::vector<std::filesystem::path>& files,
                               const Schema& given);

}  // namespace faultline
