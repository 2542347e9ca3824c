// The list of all models. A new one is one file beside this header, one line here, and one line
// in models.cpp.
#pragma once

#include "checkers/model.hpp"

namespace faultline {

const std::vector<Model>& all_models();
const Model* find_model(std::string_view name);  // null if there is none of that name

namespace models {
Model register_model();
Model cas_register();
Model versioned_register();
Model multi_register();
Model kv_append();
Model kv();
Model counter();
Model set();
Model mutex();
Model owner_aware_mutex();
Model reentrant_mutex();
Model fenced_mutex();
Model semaphore();
Model read_write_lock();
Model fifo_queue();
Model bag();
Model at_least_once_queue();
Model priority_queue();
Model stack();
Model lossy_register();
Model versioned_kv();

// Returns the model's `prepare`, or one that needs less memory if the model is a set with the usual
// step. That one leaves long reads unsorted, which another step may not expect.
decltype(Model::prepare) cheapest_prepare(const Model& model);
}  // namespace models

}  // namespace faultline
