#include "harness/plan/steps.hpp"

#include <mutex>
#include <utility>

namespace faultline {

struct Steps::Shared {
  std::string yaml;
  std::mutex mutex;
  std::shared_ptr<const scenario::ReadSteps> read;
};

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
  return shared().yaml;
}

const scenario::ReadSteps& Steps::read(Reader reader) const {
  Shared& its = shared();
  const std::lock_guard lock(its.mutex);
  if (!its.read) its.read = reader(its.yaml);
  return *its.read;
}

}  // namespace faultline
