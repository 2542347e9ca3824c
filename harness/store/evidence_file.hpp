// The evidence for a verdict as a file, evidence.jsonl: JSON Lines, a header with the history that
// it is about, then a line for each key. Positions are those of ops in the history, the first being
// 0.
//
//   {"faultline-evidence":1,"history":"history.jsonl","events":9,"model":"register","initial":null,
//    "said":{"check":"linearizable","verdict":"invalid","reason":"..."}}
//   {"key":3,"verdict":"valid","linearization":[0,4,2]}
//   {"key":4,"verdict":"invalid","core":{"from":1,"to":8,"ops":[3,5]}}
//   {"key":5,"verdict":"unknown","reason":"..."}
//
// Of transactions (TransactionAnomaly), for all keys together:
//
//   {"verdict":"invalid","anomaly":"G2-item","transactions":[{"invoked":0,"text":"..."},...],
//    "steps":[{"kind":"rw","from":0,"to":1,"key":"x","earlier":null,"later":1,"why":"..."},...]}
//   {"verdict":"valid","linearization":[0,1,0,1],"level":"snapshot-isolation"}
#pragma once

#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "harness/core/evidence.hpp"
#include "harness/core/result.hpp"
#include "harness/store/schema.hpp"
#include "harness/store/source.hpp"

namespace faultline {

inline constexpr std::string_view kEvidenceFile = "evidence.jsonl";

struct EvidenceFile {
  std::string history;       // its file, relative to the evidence's
  bool independent = false;  // its values were taken apart into keys
  std::size_t events = 0;    // that it has
  Evidence evidence;
  std::string check;  // that left it; empty: nobody noted that
  // What was said of the history in the end, by all checks together.
  std::optional<Verdict> verdict;
  std::string reason;
  Schema given = {};  // what the user said about how to read the history
};

// As text, in pieces.
Result<void> write_evidence(const EvidenceFile& file,
                            const std::function<Result<void>(std::string_view piece)>& write);
// A file of that name is replaced, when all has been written.
Result<void> write_evidence(const std::filesystem::path& path, const EvidenceFile& file);

// Whether there is a file that begins as evidence does.
bool is_evidence(const std::filesystem::path& path);

// On bad input the error names the file, the line, and what was expected.
Result<EvidenceFile> read_evidence(const std::filesystem::path& path);
Result<EvidenceFile> read_evidence(const Source& source);

}  // namespace faultline
