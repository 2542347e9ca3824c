// DescriptionFiles: the parsed files of one description, and the references between them. One
// thread. Only this folder uses it.
#pragma once

#include <cstddef>
#include <filesystem>
#include <map>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>
#include <unordered_map>

namespace faultline::api::openapi {

// Unlike Json, it sorts its keys. Lookups are fast, and the order in the file has no effect.
using Element = nlohmann::json;

inline constexpr std::size_t kMaxReferenceChain = 100;

// All parts of the reader throw this, and read_openapi turns it into an Error.
struct BadDescription {
  const Element* place;  // If it is null, the message begins with the place.
  std::string message;
};

[[noreturn]] void reject(const Element& place, std::string message);

// These return null or "" if `parent` is not an object or lacks the key. All but the first throw if
// the value has another type.
const Element& field(const Element& parent, std::string_view key);
const Element& object_field(const Element& parent, std::string_view key);
const Element& list_field(const Element& parent, std::string_view key);
const std::string& text_field(const Element& parent, std::string_view key);

// Returns true if `parent` has the value `true` for the key.
bool is_set(const Element& parent, const std::string& key);

// Returns a string as it is, a number or boolean as JSON, and "" for anything else.
std::string scalar_text(const Element& value);

// It owns all elements, and their addresses never change.
class DescriptionFiles {
 public:
  // Reads the main file. Call it first, and once.
  const Element& open(const std::filesystem::path& file);

  // Returns what the string `reference` points to, and reads that file if necessary.
  const Element& target(const Element& reference);

  // Follows `$ref` until an element has none.
  const Element& resolved(const Element& element);

  // Counts one step of work that handles `bytes`, and throws if there have been too many. Through
  // references, a small file can describe an exponential number of shapes.
  void charge(const Element& place, std::size_t bytes = 0);

  // Returns "FILE: POINTER: MESSAGE". It searches all files for the place.
  std::string describe(const BadDescription& problem) const;

 private:
  struct File {
    std::filesystem::path path;  // as the user would write it
    Element root;
  };

  const File& load(const std::filesystem::path& path);
  const File& referenced_file(const Element& reference, const std::string& name);
  void record_owner(const Element& element, const File& file);

  std::filesystem::path folder_;                 // canonical
  std::map<std::filesystem::path, File> files_;  // by canonical path
  const File* main_ = nullptr;
  std::unordered_map<const Element*, const File*> owners_;  // of the strings outside the main file
  std::unordered_map<const Element*, const Element*> targets_;
  std::size_t bytes_ = 0;
  std::size_t steps_ = 0;
};

}  // namespace faultline::api::openapi
