// The questions that the values of a run can answer about its mapping. README.md explains each.
// None of them asks whether a rule is broken, because the server may have a bug.
#pragma once

#include "harness/messages/study/study.hpp"

namespace faultline::messages {

// kind_questions.cpp: what kind a message is of
void ask_for_receipts(Study& study);
void ask_for_replies(Study& study);
void ask_for_pairs(Study& study);
void ask_for_pre_votes(Study& study);
void ask_for_groups(Study& study);

// field_questions.cpp: the fields that both protocols have
void ask_for_round(Study& study);
void ask_for_lists(Study& study);
void ask_for_zeros(Study& study);
void ask_for_rounds_of_replies(Study& study);

// answer_questions.cpp: how a reply says yes
void ask_for_answers(Study& study);

// raft_questions.cpp: terms, indexes and commands
void ask_for_previous(Study& study);
void ask_for_entries(Study& study);
void ask_for_positions(Study& study);
void ask_for_first_term(Study& study);
void ask_for_relays(Study& study);

// paxos_questions.cpp: ballots, slots and values
void ask_for_decisions(Study& study);
void ask_for_ballots(Study& study);
void ask_for_slots(Study& study);
void ask_for_values(Study& study);

// Returns the readings in which a field that was not found is one whose name contains a usual one.
std::vector<Study::Alternative> readings_by_similar_names(Study& study);

}  // namespace faultline::messages
