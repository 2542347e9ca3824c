#include "harness/api/openapi/description_files.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <fstream>
#include <optional>
#include <sstream>

#include "harness/api/api.hpp"
#include "harness/api/json_nesting.hpp"
#include "harness/core/tools/lower_ascii.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/yaml/yaml_node.hpp"

namespace faultline::api::openapi {
namespace {

namespace fs = std::filesystem;

constexpr int kMaxJsonNesting = 128;
constexpr std::size_t kMaxReadingSteps = 3'000'000;
constexpr std::size_t kBytesPerStep = 32;
constexpr std::size_t kBytesPerFileLookup = 512;  // Its system calls are charged as so many bytes.

[[noreturn]] void reject_file(const fs::path& file, std::string_view problem) {
  throw BadDescription{nullptr, fmt::format("{}: {}", file.string(), problem)};
}

std::string at_line(std::string_view text, std::size_t offset, std::string_view problem) {
  text = text.substr(0, offset);
  return fmt::format("line {}: {}", 1 + std::count(text.begin(), text.end(), '\n'), problem);
}

Result<Element> parse_json_file(const std::string& text) {
  if (const auto offset = find_deep_nesting(text, kMaxJsonNesting)) {
    return Error{at_line(text, *offset, "lists and objects are nested too deeply")};
  }
  std::istringstream in(text);  // Not every exception has a position, but the stream does.
  try {
    return Result<Element>(boost::system::in_place_value, Element::parse(in));
  } catch (const Element::exception& exception) {
    // "[json.exception.parse_error.101] parse error at ... - unexpected '}'; last read: ..."
    std::string_view cause = exception.what();
    const std::size_t dash = cause.find(" - ");
    cause.remove_prefix(dash == std::string_view::npos ? cause.find(' ') + 1 : dash + 3);
    in.clear();
    return Error{at_line(text, static_cast<std::size_t>(in.tellg()) - 1,
                         fmt::format("this is not valid JSON: {}", cause))};
  }
}

Element element_of(const YamlNode& node) {
  if (node.is_null()) return nullptr;
  if (node.is_scalar()) {
    if (node.is_quoted) return node.text;
    const std::string lower = lower_ascii(node.text);
    if (lower == "true" || lower == "false") return lower == "true";
    if (lower.find_first_not_of("0123456789+-.e") != std::string::npos) return node.text;
    const Element number = Element::parse(lower, nullptr, false);
    return number.is_number() ? number : Element(node.text);
  }
  Element out = node.is_map() ? Element::object() : Element::array();
  for (const YamlNode& child : node.children) {
    (node.is_map() ? out[child.key] : out.emplace_back()) = element_of(child);
  }
  return out;
}

Element parse_file(const fs::path& file, std::string text) {
  if (text.starts_with("\xFF\xFE") || text.starts_with("\xFE\xFF") || text.find('\0') < 2) {
    reject_file(file, "line 1: the file seems to be in UTF-16 or UTF-32; save it as UTF-8");
  }
  if (text.starts_with("\xEF\xBB\xBF")) text.erase(0, 3);
  // YAML may begin with a brace, too, but then its first key has no quotes.
  const std::size_t first_key = text.find_first_not_of(" \t\r\n{[");
  if (text.find('{') < first_key && text.find('"') == first_key) {
    Result<Element> json = parse_json_file(text);
    if (!json) reject_file(file, json.error().message);
    return std::move(*json);
  }
  const Result<YamlNode> yaml = parse_yaml(text, {});
  if (!yaml) reject_file(file, yaml.error().message);
  return element_of(*yaml);
}

std::string percent_decoded(std::string_view text) {
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    unsigned char byte = 0;
    const char* const digits = text.data() + i + 1;
    const bool is_escape = text[i] == '%' && i + 2 < text.size() &&
                           std::from_chars(digits, digits + 2, byte, 16).ptr == digits + 2;
    out += is_escape ? static_cast<char>(byte) : text[i];
    if (is_escape) i += 2;
  }
  return out;
}

// Returns true if `wanted` is in `tree`, and then has appended its position to `pointer`.
bool find_pointer(const Element& tree, const Element* wanted, Element::json_pointer& pointer) {
  if (&tree == wanted) return true;
  if (!tree.is_structured()) return false;
  for (const auto& [key, child] : tree.items()) {
    pointer.push_back(key);
    if (find_pointer(child, wanted, pointer)) return true;
    pointer.pop_back();
  }
  return false;
}

std::string abridged(const std::string& text) {
  constexpr std::size_t kEnd = 200;
  if (text.size() <= 2 * kEnd) return printable(text);
  return printable(text.substr(0, kEnd) + "..." + text.substr(text.size() - kEnd));
}

}  // namespace

void reject(const Element& place, std::string message) {
  throw BadDescription{&place, std::move(message)};
}

const Element& field(const Element& parent, std::string_view key) {
  static const Element kMissing;
  const auto it = parent.find(key);
  return it == parent.end() ? kMissing : *it;
}

const Element& object_field(const Element& parent, std::string_view key) {
  const Element& value = field(parent, key);
  if (!value.is_null() && !value.is_object()) reject(value, "this must be an object");
  return value;
}

const Element& list_field(const Element& parent, std::string_view key) {
  const Element& value = field(parent, key);
  if (!value.is_null() && !value.is_array()) reject(value, "this must be a list");
  return value;
}

const std::string& text_field(const Element& parent, std::string_view key) {
  static const std::string kEmpty;
  const Element& value = field(parent, key);
  if (value.is_null()) return kEmpty;
  if (!value.is_string()) reject(value, "this must be a string");
  return value.get_ref<const std::string&>();
}

bool is_set(const Element& parent, const std::string& key) {
  const Element& value = field(parent, key);
  return value.is_boolean() && value.get<bool>();
}

std::string scalar_text(const Element& value) {
  if (value.is_string()) return value.get<std::string>();
  return value.is_number() || value.is_boolean() ? value.dump() : "";
}

const Element& DescriptionFiles::open(const fs::path& file) {
  main_ = &load(file);
  folder_ = fs::canonical(fs::absolute(file).parent_path());
  return main_->root;
}

const DescriptionFiles::File& DescriptionFiles::load(const fs::path& path) {
  std::error_code failure;
  const fs::path canonical = fs::canonical(path, failure);
  if (failure) reject_file(path, failure.message());
  if (const auto known = files_.find(canonical); known != files_.end()) return known->second;
  if (!fs::is_regular_file(canonical)) reject_file(path, "this is not a regular file");
  const std::size_t size = fs::file_size(canonical);
  if (size > kMaxDescriptionBytes - bytes_) {
    reject_file(path, fmt::format("the description is larger than {} MiB; remove some paths",
                                  kMaxDescriptionBytes >> 20U));
  }
  bytes_ += size;
  std::string text(size, '\0');
  std::ifstream in(canonical, std::ios::binary);
  if (!in.read(text.data(), std::ssize(text))) reject_file(path, "the file cannot be read");
  Element root = parse_file(path, std::move(text));
  const File& file = files_[canonical] = File{path, std::move(root)};
  if (main_ != nullptr) record_owner(file.root, file);
  return file;
}

void DescriptionFiles::record_owner(const Element& element, const File& file) {
  // The charge limits what the YAML aliases of all files expand to.
  charge(element, element.is_string() ? element.get_ref<const std::string&>().size() : 0);
  if (element.is_string()) owners_[&element] = &file;
  if (!element.is_structured()) return;
  for (const auto& [key, child] : element.items()) {
    if (key.size() > kBytesPerStep) charge(child, key.size());
    record_owner(child, file);
  }
}

const DescriptionFiles::File& DescriptionFiles::referenced_file(const Element& reference,
                                                                const std::string& name) {
  const auto owner = owners_.find(&reference);
  const File& from = owner == owners_.end() ? *main_ : *owner->second;
  if (name.empty()) return from;
  if (name.starts_with('/') || name.find(':') != std::string::npos) {
    reject(reference, fmt::format("\"{}\" is a URL or an absolute path; copy the file into the "
                                  "folder of the description, and use a relative path",
                                  name));
  }
  charge(reference, kBytesPerFileLookup);
  const fs::path path = (from.path.parent_path() / name).lexically_normal();
  std::error_code failure;
  const fs::path relative = fs::canonical(path, failure).lexically_relative(folder_);
  if (relative.empty() || *relative.begin() == ".." || !fs::is_regular_file(path, failure)) {
    reject(reference,
           fmt::format("\"{}\" is not a regular file in or below the folder of the description",
                       name));
  }
  return load(path);
}

const Element& DescriptionFiles::target(const Element& reference) {
  charge(reference);
  if (const auto known = targets_.find(&reference); known != targets_.end()) return *known->second;
  if (!reference.is_string()) reject(reference, "a reference must be a string in quotes");
  const std::string_view text = reference.get_ref<const std::string&>();
  charge(reference, text.size());
  const std::size_t hash = text.find('#');
  const File& file = referenced_file(reference, percent_decoded(text.substr(0, hash)));
  const std::string pointer =
      hash == std::string_view::npos ? "" : percent_decoded(text.substr(hash + 1));
  if (!pointer.empty() && !pointer.starts_with('/')) {
    reject(reference, fmt::format("\"{}\" needs a JSON pointer that begins with \"#/\"", text));
  }
  try {
    const Element& found = file.root.at(Element::json_pointer(pointer));
    targets_[&reference] = &found;
    return found;
  } catch (const Element::exception&) {
    reject(reference, fmt::format("\"{}\" does not exist", text));
  }
}

const Element& DescriptionFiles::resolved(const Element& element) {
  const Element* current = &element;
  for (std::size_t length = 0; current->contains("$ref"); ++length) {
    if (length == kMaxReferenceChain) {
      reject(*current, fmt::format("$ref forms a cycle, or a chain of more than {}", length));
    }
    current = &target(field(*current, "$ref"));
  }
  return *current;
}

void DescriptionFiles::charge(const Element& place, std::size_t bytes) {
  steps_ += 1 + bytes / kBytesPerStep;
  if (steps_ > kMaxReadingSteps) {
    reject(place, "the description is too large once $ref, allOf and oneOf are expanded");
  }
}

std::string DescriptionFiles::describe(const BadDescription& problem) const {
  if (problem.place == nullptr) return abridged(problem.message);
  Element::json_pointer pointer;
  const auto found = std::find_if(files_.begin(), files_.end(), [&](const auto& entry) {
    return find_pointer(entry.second.root, problem.place, pointer);
  });
  const File& file = found == files_.end() ? *main_ : found->second;
  return fmt::format("{}: {}{}{}", printable(file.path.string()), abridged(pointer.to_string()),
                     pointer.empty() ? "" : ": ", abridged(problem.message));
}

}  // namespace faultline::api::openapi
