// Template: a text with placeholders in braces, such as {address} or {peers:7000}, read once and
// filled in often. Braces around anything else stand for themselves, and {{word}} for {word}. A
// plain value.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace faultline::folder {

struct Placeholder {
  std::string name;      // "peers"
  std::string argument;  // "7000"; empty: none
  std::string text() const;
};

// What is done to a value where it goes.
enum class Quoting {
  none,
  url,        // percent-encoded
  json,       // as a JSON value: 3, "text"
  json_text,  // within a JSON string
};

class Template {
 public:
  Template() = default;
  explicit Template(std::string_view text, Quoting quoting = Quoting::none);

  // `text` as it is, and a placeholder.
  void add(std::string_view text);
  void add(Placeholder placeholder, Quoting quoting);
  void add(const Template& more);

  using Fill = std::function<std::string(const Placeholder&, Quoting)>;  // already quoted
  std::string fill(const Fill& value_of) const;

  bool empty() const { return pieces_.empty(); }
  std::vector<Placeholder> placeholders() const;

 private:
  struct Piece {
    std::string text;
    Placeholder placeholder;  // behind the text; without a name: none
    Quoting quoting = Quoting::none;
  };
  std::vector<Piece> pieces_;
};

// Returns true iff one of the words has a placeholder of that name.
bool uses_placeholder(const std::vector<Template>& words, std::string_view name);

}  // namespace faultline::folder
