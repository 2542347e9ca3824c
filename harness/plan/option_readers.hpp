// Reads the texts behind flags into the fields of a plan, for the table in options.cpp. Each
// function throws a UsageError that names the flag, the text, and what was expected.
#pragma once

#include <cstdint>
#include <string>
#include <variant>

#include "harness/plan/flag_values.hpp"
#include "harness/plan/options.hpp"

namespace faultline::option_readers {

using Reader = void(const PlanOption& option, const PlanOption::Texts& texts, TestPlan& plan);

// These fit any field of their type. A list may be "none", and a switch "--no-..." turns it off.
Reader read_switch, read_word, read_list;

template <std::uint64_t Min, std::uint64_t Max>
void read_whole(const PlanOption& option, const PlanOption::Texts& texts, TestPlan& plan) {
  plan.*std::get<int TestPlan::*>(option.field) =
      static_cast<int>(parse_whole(option.flag, texts.front(), Min, Max));
}

template <Duration Min = 0>
void read_seconds(const PlanOption& option, const PlanOption::Texts& texts, TestPlan& plan) {
  plan.*std::get<Duration TestPlan::*>(option.field) =
      parse_seconds(option.flag, texts.front(), Min);
}

// Each of these is for one option.
Reader read_nemeses, read_data, read_resend_interval, read_branches, read_start_seed, read_reseeds,
    read_lost_messages, read_preferred, read_requirements;

}  // namespace faultline::option_readers
