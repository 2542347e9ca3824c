#include "harness/plan/steps.hpp"

#include <mutex>
#include <utility>

namespace faultline {

struct Steps::Shared {
  std::string yaml;
  std::mutex mutex;
  std::shared_ptr<const scenario::ReadSteps> read;
  Writer writer = nullptr;  // It has yet to make `yaml`.
};

Steps::Steps(std::shared_ptr<const scenario::ReadSteps> steps, Writer writer)
    : shared_(std::make_shared<Shared>()) {
  shared_->read = std::move(steps);
  shared_->writer = writer;
}

Steps::Steps(std::string yaml) {
  if (yaml.empty()) return;
  shared_ = std::make_shared<Shared>();
  shared_->yaml = std::move(yaml);
}

Steps::Shared& Steps::shared() const {
  static Shared none;
  return shared_ ? *shared_ : none;
}

const std::string& Steps::text() const {
  Shared& its = shared();
  const std::lock_guard lock(its.mutex);
  if (its.writer != nullptr) its.yaml = std::exchange(its.writer, nullptr)(*its.read);
  return its.yaml;
}

const scenario::ReadSteps& Steps::read(Reader reader) const {
  Shared& its = shared();
  const std::lock_guard lock(its.mutex);
  if (!its.read) its.read = reader(its.yaml);
  return *its.read;
}

}  // namespace faultline
