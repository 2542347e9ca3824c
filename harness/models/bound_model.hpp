// BoundModel: a user's model as the engine needs it for one history.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>

#include "harness/models/own_model.hpp"

namespace faultline {

class BoundModel {
 public:
  // The history must outlive it. If it `keeps_answers`, it notes each transition that it uses.
  // Throws ModelError, as do the steps of model().
  BoundModel(std::shared_ptr<OwnModel> own, const Introduction& said, const History& history,
             bool keeps_answers = false);

  const Model& model() const { return model_; }
  // Returns the history with the keys by which the model splits it. Each op keeps its position.
  const History& history() const { return with_keys_ ? *with_keys_ : history_; }

  // Makes model() rely on a guess (growth.hpp), if there is one. Returns whether there is.
  bool guess_growth(const Value& initial);

  // Returns whether a read has ruled out some of several possible states. Such a read is not pure,
  // so a search that took it to be must be repeated without the model's list of reads.
  bool has_narrowing_read() const;
  // Returns whether the model has refused no step so far, and refuses no wrong one either.
  bool accepts_anything() const;
  // Returns the first error of a step, also if its caller has caught it.
  std::string failure() const;
  std::map<std::string, std::string> answers() const;

  class Data;

 private:
  const History& history_;
  std::optional<History> with_keys_;
  std::shared_ptr<Data> data_;
  Model model_;
};

}  // namespace faultline
