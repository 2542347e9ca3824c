// Steps: the steps of a scenario or a walk, as a plan holds them. They begin as a value or as
// stored YAML, and all copies share the other form once it is needed: see scenario::steps_of(). Any
// thread.
#pragma once

#include <memory>
#include <string>
#include <string_view>

namespace faultline {

namespace scenario {
struct ReadSteps;
}

class Steps {
 public:
  using Reader = std::shared_ptr<const scenario::ReadSteps> (*)(std::string_view yaml);
  using Writer = std::string (*)(const scenario::ReadSteps& steps);

  Steps() = default;
  Steps(std::shared_ptr<const scenario::ReadSteps> steps, Writer writer);
  // NOLINTBEGIN(google-explicit-constructor): steps may stand wherever their text does.
  Steps(std::string yaml);
  Steps(std::string_view yaml) : Steps(std::string(yaml)) {}
  Steps(const char* yaml) : Steps(std::string(yaml)) {}
  operator const std::string&() const { return text(); }
  // NOLINTEND(google-explicit-constructor)

  const std::string& text() const;
  bool empty() const { return shared_ == nullptr; }
  // Returns what `reader` has made of the text. That lives as long as any copy of these steps does.
  const scenario::ReadSteps& read(Reader reader) const;

  friend bool operator==(const Steps& a, const Steps& b) {
    return a.shared_ == b.shared_ || a.text() == b.text();
  }

 private:
  struct Shared;
  Shared& shared() const;

  std::shared_ptr<Shared> shared_;
};

}  // namespace faultline
