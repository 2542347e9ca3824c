// Rereader: reads the file of a history again, by a schema in which one more field has a role.
// Called from the main thread; the name of the file must outlive it.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <vector>

#include "harness/import/history_reader.hpp"
#include "harness/import/judgement/recorded_judgement.hpp"

namespace faultline {

class Rereader {
 public:
  Rereader(const std::string& file, const RecordedHistory& history, const HowToJudge& how);

  // Returns the fields that may have the role: the unknown ones, unless the user gave the role.
  std::span<const std::string> candidates(Role role, std::size_t most) const;

  // Returns what the user would state to give the field the role. It joins the fields that hold
  // values or results, but replaces a key.
  Schema stated(const std::string& name, Role role) const;

  Result<RecordedHistory> whole(const std::string& name, Role role) const;
  // Reads the first operations. They show whether a field can have the role, so that the whole file
  // is read for few fields.
  Result<RecordedHistory> beginning(const std::string& name, Role role) const;

 private:
  ReadOptions options_with(const std::string& name, Role role) const;

  const std::string& file_;
  const Schema known_;
  const std::vector<std::string> unknown_;
  ReadOptions options_;
};

}  // namespace faultline
