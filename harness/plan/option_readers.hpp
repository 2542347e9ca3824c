// The readers of the table in options.cpp. Each puts the texts of one flag into a request, or
// throws a UsageError that names the flag, the text, and what was expected.
#pragma once

#include "harness/plan/flag_values.hpp"
#include "harness/plan/request.hpp"

namespace faultline::option_table {

using Texts = PlanOption::Texts;
using Reader = void(const PlanOption& option, const Texts& texts, Request& request);

Reader read_word, read_list, read_nemeses, read_data, read_resend_interval, read_branches,
    read_start_seed, read_reseeds, read_lost_messages, read_preferred, read_requirements,
    read_failure_rate, read_nodes, read_concurrency, read_seed, read_compose, read_containers;

template <std::uint64_t Min, std::uint64_t Max>
void read_whole(const PlanOption& option, const Texts& texts, Request& request) {
  request.values.*std::get<int TestPlan::*>(option.field) =
      static_cast<int>(parse_whole(option.flag, texts.front(), Min, Max));
}

template <Duration Min = 0>
void read_seconds(const PlanOption& option, const Texts& texts, Request& request) {
  request.values.*std::get<Duration TestPlan::*>(option.field) =
      parse_seconds(option.flag, texts.front(), Min);
}

template <std::optional<std::string> Request::*Member>
void read_member(const PlanOption& /*option*/, const Texts& texts, Request& request) {
  request.*Member = texts.front();
}

}  // namespace faultline::option_table
