#include "harness/environments/linux/finding.hpp"

namespace faultline::local {

Finding not_possible(const Obstacle& obstacle, const std::string& otherwise) {
  Finding finding;
  finding.detail = obstacle.cause;
  finding.remedy = obstacle.remedy.empty() ? otherwise : obstacle.remedy;
  return finding;
}

}  // namespace faultline::local
