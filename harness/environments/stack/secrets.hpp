// Secrets: finds the values that must not leave a CI job, replaces them in texts by placeholders
// such as [withheld:DB_PASSWORD], and puts them back. Nothing here blocks.
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace faultline::stack {

// Returns whether a variable looks like a secret, as DB_PASSWORD does, or has one in a URL or
// in a connection string.
bool has_secret(const std::string& name, const std::string& value);

// Returns the text as it stands between the quotes of a JSON string.
std::string json_escaped(const std::string& text);

// Returns a secret that was read from a file without the line ends after it, as a shell would.
std::string without_line_end(std::string text);

// Replaces the placeholders for which `values` has a name.
std::string with_secrets(std::string text, const std::map<std::string, std::string>& values);

class Secrets {
 public:
  using Found = std::map<std::string, std::string>;  // the origin of each placeholder's name

  // Takes the test.json of a run. Call it before any secret is added: a secret that also occurs in
  // a plan is an ordinary word there, as the password "postgres" is also the name of an image.
  void add_plan(const std::string& json);
  // Adds the secrets among the arguments of `faultline run`. Call it last, since a variable with
  // the same value has a better name.
  void add_arguments_of_plans();

  // Adds the secret of a variable, if it has one. `owner` completes "the variable NAME of ...".
  void add_variable(const std::string& name, const std::string& value, const std::string& owner);
  // A value keeps its first name. A name that another value has gets a number: PASSWORD_2.
  void add(const std::string& name, const std::string& value, const std::string& origin);

  // Replaces the secrets in the text, and returns those that it had. An ordinary word or a short
  // value is replaced only in a line that names its variable, as an argument, or if it is the whole
  // text. With `keeps_length`, asterisks take the place of the placeholders.
  Found withhold(std::string& text, bool keeps_length) const;

 private:
  struct Secret {
    std::string name;
    std::string value;
    std::string origin;
    bool is_ordinary = false;
    std::set<std::string> variables;  // that have this value
    std::set<std::string> leads = {};  // as in ArgumentValue

    bool is_in_its_place(std::string_view before, std::string_view after) const;
    bool is_meant(std::string_view text, std::size_t at, std::size_t size) const;
  };

  std::string known_text_ = "process invoke nemesis";  // Every history has these words.
  std::vector<std::vector<std::string>> commands_;
  std::vector<Secret> all_;
};

}  // namespace faultline::stack
