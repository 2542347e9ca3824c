#include "checkers/guided/guides.hpp"

#include "checkers/models/models.hpp"

namespace faultline::guided {
namespace {

template <class Function>
bool has_fitting(const Model& model, Function Model::*function) {
  if (model.*function == nullptr) return false;
  bool is_inherited = false;
  for (const Model& original : all_models()) {
    if (original.*function != model.*function) continue;
    if (original.step == model.step && original.prepare == model.prepare) return true;
    is_inherited = true;
  }
  return !is_inherited;
}

}  // namespace

bool can_guide(const Model& model) {
  return has_fitting(model, &Model::guide);
}

bool can_loosen(const Model& model) {
  return has_fitting(model, &Model::loosen);
}

}  // namespace faultline::guided
