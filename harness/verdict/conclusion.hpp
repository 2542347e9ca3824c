// The ways in which findings and doubts become the verdict of a report. Code outside of the
// checkers never assigns a verdict: it calls one of these. Pure functions.
#pragma once

#include <string>
#include <vector>

#include "harness/core/checker.hpp"

namespace faultline {

// Returns the report of one check. It is invalid if there is a finding, else unknown if there is a
// doubt, else valid. Its reason is that of the first finding, or else of the first doubt.
Report conclude(std::string check, std::vector<Finding> findings, std::vector<Doubt> doubts = {});

// Returns a valid report whose reason has figures for the reader.
Report valid_with(std::string check, std::string figures);

// Returns a valid report that has a finding all the same, of something that does no harm by itself,
// such as a line that is no message. If the run fails and nothing else says why, decide() takes it
// for the cause; otherwise it drops the finding.
Report suspect_of(std::string check, Finding finding);

// Makes a report unknown, whatever it said: the doubt is about what the verdict rests on, as when a
// file can be read in another way. The report loses its findings, and its parts stay as they are.
void cast_doubt(Doubt doubt, Report& report);

// Returns a report that has `part` as its only part, with the same verdict and reason.
Report with_only_part(Report part);

}  // namespace faultline
