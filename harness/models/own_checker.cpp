#include "harness/models/own_checker.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "checkers/linearizable.hpp"
#include "checkers/outcome.hpp"
#include "harness/core/tools/utf8.hpp"
#include "harness/models/bound_model.hpp"

namespace faultline {
namespace {

// The evidence has the model's first line as the options have changed it, and under this question
// as it was.
constexpr const char* kOwnFirstLine = "first line";

std::string without_reads(Introduction said) {
  said.reads.clear();
  return said.line();
}

void throw_failure_of(const BoundModel& bound) {
  if (const std::string failure = bound.failure(); !failure.empty()) throw ModelError(failure);
}

class OwnChecker final : public Checker {
 public:
  OwnChecker(std::shared_ptr<OwnModel> model, OwnCheck how)
      : model_(std::move(model)), how_(std::move(how)) {}

  std::string name() const override { return "linearizable"; }

  Report check(const History& history, const Watch& watch) const override {
    try {
      const Introduction original = model_->introduce();
      Introduction said = original;
      if (how_.initial) said.initial = *how_.initial;
      if (how_.has_independent_keys && said.key.is_null()) said.key = "/key";
      const auto begin = std::chrono::steady_clock::now();
      std::optional<Report> report = search_by_guess(said, history, watch);
      Limits left = how_.limits;
      left.time -= std::min(left.time / 4, std::chrono::duration_cast<std::chrono::milliseconds>(
                                               std::chrono::steady_clock::now() - begin));
      if (!report) report = search(said, history, watch, left);
      if (!report) {
        said.reads.clear();
        report = search(said, history, watch, left);
      }
      if (how_.keeps_answers && report->evidence) {
        keep_answers(said, history, *report->evidence);
        report->evidence->answers.emplace_back(kOwnFirstLine, without_reads(original));
      }
      model_->introduce();  // It notices if a line is left over.
      return std::move(*report);
    } catch (const ModelError& error) {
      Report report;
      report.checker = name();
      set_unknown(report, DoubtKind::undecided,
                  fmt::format("the model {} {}", printable(model_->name()), error.what()));
      return report;
    }
  }

 private:
  // Returns only a valid report, whose order the model has confirmed step by step.
  std::optional<Report> search_by_guess(const Introduction& said, const History& history,
                                        const Watch& watch) const {
    BoundModel guessed(model_, said, history);
    if (!guessed.guess_growth(said.initial)) return std::nullopt;
    Limits limits = how_.limits;
    limits.time /= 4;
    Report report = make_linearizable(guessed.model(), said.initial, {}, limits)
                        ->check(guessed.history(), watch);
    throw_failure_of(guessed);
    if (report.verdict != Verdict::valid || !report.evidence || guessed.accepts_anything())
      return std::nullopt;
    const BoundModel exact(model_, said, history);
    const auto parts = verify(exact.history(), exact.model(), *report.evidence);
    const auto holds = [](const Verification& part) { return part.proof == Proof::holds; };
    if (!parts || !std::ranges::all_of(*parts, holds)) return std::nullopt;
    return report;
  }

  // Returns nullopt if the model's reads turn out not to be pure.
  std::optional<Report> search(const Introduction& said, const History& history, const Watch& watch,
                               const Limits& limits) const {
    const BoundModel bound(model_, said, history);
    Report report =
        make_linearizable(bound.model(), said.initial, {}, limits)->check(bound.history(), watch);
    throw_failure_of(bound);
    if (bound.has_narrowing_read()) return std::nullopt;
    if (report.verdict == Verdict::valid)
      model_->introduce();  // A stray line is the better reason.
    if (report.verdict == Verdict::valid && bound.accepts_anything()) {
      throw ModelError(
          "has refused no step, not even with a wrong result, so nothing was checked; it must "
          "answer [] if an operation cannot have its result");
    }
    return report;
  }

  // Does what the verifier and the report will do, and notes what they ask.
  void keep_answers(const Introduction& said, const History& history, Evidence& evidence) const {
    const BoundModel bound(model_, said, history, true);
    (void)verify(bound.history(), bound.model(), evidence);
    (void)view_counterexample(bound.history(), evidence, bound.model(), how_.limits);
    throw_failure_of(bound);
    evidence.answers = {{"", said.line()}};
    for (const auto& answer : bound.answers()) evidence.answers.emplace_back(answer);
  }

  const std::shared_ptr<OwnModel> model_;
  const OwnCheck how_;
};

}  // namespace

std::unique_ptr<Checker> make_own_checker(std::shared_ptr<OwnModel> model, OwnCheck how) {
  return std::make_unique<OwnChecker>(std::move(model), std::move(how));
}

OpResult<std::vector<Verification>> verify_by_answers(const History& history,
                                                      const Evidence& evidence,
                                                      std::shared_ptr<OwnModel> model) {
  const auto kept = std::make_shared<OwnModel>(evidence);
  Introduction said = kept->introduce();
  said.initial = evidence.initial;
  if (model) {
    const Introduction now = model->introduce();
    const std::pair<std::string, std::string> line(kOwnFirstLine, without_reads(now));
    if (std::ranges::count(evidence.answers, line) == 0)
      throw ModelError("begins with another line than the model that the evidence is about");
    said.reads = now.reads;
  }
  if (!model) model = kept;
  const BoundModel bound(std::move(model), said, history);
  auto parts = verify(bound.history(), bound.model(), evidence);
  throw_failure_of(bound);
  return parts;
}

std::optional<CounterexampleView> view_by_answers(const History& history, const Evidence& evidence,
                                                  const Limits& limits) {
  try {
    const auto kept = std::make_shared<OwnModel>(evidence);
    const BoundModel bound(kept, kept->introduce(), history);
    return view_counterexample(bound.history(), evidence, bound.model(), limits);
  } catch (const ModelError&) {
    return std::nullopt;
  }
}

}  // namespace faultline
