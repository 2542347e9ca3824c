#include "harness/store/evidence_file.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "harness/json/long_numbers.hpp"
#include "harness/store/atomic_file.hpp"
#include "harness/store/json_value.hpp"

namespace faultline {
namespace {

constexpr int kEvidenceVersion = 1;
constexpr const char* kMark = "faultline-evidence";

std::string as_line(const Json& json) {
  return json.dump(-1, ' ', false, Json::error_handler_t::replace) + "\n";
}

Json header_of(const EvidenceFile& file) {
  Json json;
  json[kMark] = kEvidenceVersion;
  json["history"] = file.history;
  if (file.independent) json["independent"] = true;
  for (const auto& [option, value] : options_of(file.given)) json["options"][option] = value;
  json["events"] = file.events;
  json["model"] = file.evidence.model;
  json["initial"] = to_json(file.evidence.initial);
  if (file.evidence.nil_read_unconstrained) json["nil_read_unconstrained"] = true;
  if (!file.evidence.answers.empty()) {
    Json& answers = json["answers"] = Json::array();
    for (const auto& [question, answer] : file.evidence.answers)
      answers.push_back(Json::array({question, answer}));
  }
  if (!file.verdict) return json;
  json["said"] = {
      {"check", file.check}, {"verdict", to_string(*file.verdict)}, {"reason", file.reason}};
  return json;
}

void add_anomaly(const TransactionAnomaly& anomaly, Json& json) {
  json["anomaly"] = anomaly.name;
  Json& transactions = json["transactions"] = Json::array();
  for (const TransactionAnomaly::Transaction& transaction : anomaly.transactions) {
    transactions.push_back({{"invoked", transaction.invoked}, {"text", transaction.text}});
  }
  Json& steps = json["steps"] = Json::array();
  for (const TransactionAnomaly::Step& step : anomaly.steps) {
    Json made{{"kind", step.kind}, {"from", step.from}, {"to", step.to}};
    if (!step.key.is_nothing()) {
      made["key"] = to_json(step.key);
      made["earlier"] = to_json(step.earlier);
      made["later"] = to_json(step.later);
    }
    if (!step.witnesses.empty()) made["witnesses"] = step.witnesses;
    made["why"] = step.why;
    steps.push_back(std::move(made));
  }
}

Json line_of(const Evidence::Part& part) {
  Json json;
  if (!part.key.is_nothing()) json["key"] = to_json(part.key);
  json["verdict"] = to_string(part.verdict);
  if (!part.reason.empty()) json["reason"] = part.reason;
  if (part.verdict == Verdict::valid) json["linearization"] = part.linearization;
  if (!part.level.empty()) json["level"] = part.level;
  if (part.anomaly) add_anomaly(*part.anomaly, json);
  if (!part.core) return json;
  Json& core = json["core"];
  core["from"] = part.core->from;
  if (part.core->to != Core::kEnd) core["to"] = part.core->to;
  core["ops"] = part.core->ops;
  return json;
}

[[noreturn]] void expected(const char* what, const Json& found) {
  throw Json::other_error::create(500, what, &found);
}

// The states and keys of a program's model may be any JSON.
Value value_of(const Json& json, bool is_of_program = false) {
  std::optional<Value> value = is_of_program ? any_value(json, "") : to_value(json);
  if (!value) expected("a value", json);
  return std::move(*value);
}

Verdict verdict_of(const Json& json) {
  for (const Verdict verdict : {Verdict::valid, Verdict::unknown, Verdict::invalid}) {
    if (json == to_string(verdict)) return verdict;
  }
  expected("a verdict", json);
}

std::size_t position_of(const Json& json) {
  if (json.is_number_unsigned()) return json.get<std::size_t>();
  expected("a position", json);
}

std::vector<std::size_t> positions_of(const Json& json) {
  if (!json.is_array()) expected("positions", json);
  std::vector<std::size_t> positions;
  positions.reserve(json.size());
  for (const Json& position : json) positions.push_back(position_of(position));
  return positions;
}

// A line of JSON that is not nested deeper than any of ours, which could exhaust the stack.
Json parse_line(std::string_view line) {
  constexpr int kDeepest = 300;
  return Json::parse(line.begin(), line.end(), [](int depth, Json::parse_event_t, Json& value) {
    if (depth > kDeepest) expected("less depth", value);
    return true;
  });
}

TransactionAnomaly anomaly_of(const Json& json) {
  TransactionAnomaly anomaly;
  json.at("anomaly").get_to(anomaly.name);
  for (const Json& transaction : json.at("transactions")) {
    anomaly.transactions.push_back(
        {position_of(transaction.at("invoked")), transaction.value("text", "")});
  }
  for (const Json& step : json.at("steps")) {
    const auto end = [&](const char* name) {
      const std::size_t place = position_of(step.at(name));
      if (place >= anomaly.transactions.size()) expected("one of the transactions", step);
      return place;
    };
    anomaly.steps.push_back({step.at("kind").get<std::string>(), end("from"), end("to"),
                             value_of(step.value("key", Json())),
                             value_of(step.value("earlier", Json())),
                             value_of(step.value("later", Json())), step.value("why", ""),
                             positions_of(step.value("witnesses", Json::array()))});
  }
  return anomaly;
}

// Throws Json::exception if something is missing or of another type.
Evidence::Part part_of(const Json& json, bool is_of_program) {
  Evidence::Part part;
  part.key = value_of(json.value("key", Json()), is_of_program);
  part.verdict = verdict_of(json.at("verdict"));
  part.reason = json.value("reason", "");
  part.level = json.value("level", "");
  if (part.verdict == Verdict::valid) part.linearization = positions_of(json.at("linearization"));
  if (json.contains("anomaly")) part.anomaly = anomaly_of(json);
  if (!json.contains("core")) return part;
  const Json& core = json.at("core");
  const auto bound = [](std::size_t position) {
    return static_cast<std::uint32_t>(std::min<std::size_t>(position, Core::kEnd));
  };
  part.core = Core{bound(position_of(core.at("from"))),
                   core.contains("to") ? bound(position_of(core.at("to"))) : Core::kEnd,
                   positions_of(core.at("ops"))};
  return part;
}

// A number is converted only if it is an integer: others need not be in range.
bool is_header(const Json& json) {
  if (!json.is_object() || !json.contains(kMark)) return false;
  return json.at(kMark).is_number_integer() && json.at(kMark) == kEvidenceVersion;
}

EvidenceFile header_of(const Json& json) {
  EvidenceFile file;
  json.at("history").get_to(file.history);
  file.independent = json.value("independent", false);
  SchemaOptions options;
  const Json stated = json.value("options", Json::object());
  for (const auto& option : stated.items()) {
    options.emplace_back(option.key(), option.value().get<std::string>());
  }
  Result<Schema> given = schema_of(options);
  if (!given) expected("options", stated);
  file.given = std::move(*given);
  file.events = position_of(json.at("events"));
  json.at("model").get_to(file.evidence.model);
  if (json.contains("answers")) json.at("answers").get_to(file.evidence.answers);
  file.evidence.initial = value_of(json.at("initial"), !file.evidence.answers.empty());
  file.evidence.nil_read_unconstrained = json.value("nil_read_unconstrained", false);
  if (!json.contains("said")) return file;
  const Json& said = json.at("said");
  said.at("check").get_to(file.check);
  file.verdict = verdict_of(said.at("verdict"));
  said.at("reason").get_to(file.reason);
  return file;
}

}  // namespace

Result<void> write_evidence(const EvidenceFile& file,
                            const std::function<Result<void>(std::string_view piece)>& write) {
  auto written = write(as_line(header_of(file)));
  for (const Evidence::Part& part : file.evidence.parts) {
    if (written) written = write(as_line(line_of(part)));
  }
  return written;
}

Result<void> write_evidence(const std::filesystem::path& path, const EvidenceFile& file) {
  auto out = AtomicFile::create(path, AtomicFile::Existing::replace);
  if (!out) return out.error();
  const auto written =
      write_evidence(file, [&](std::string_view piece) { return out->write(piece); });
  return written ? out->commit() : written;
}

bool is_evidence(const std::filesystem::path& path) {
  const auto source = Source::open(path);
  return source && source->text().starts_with(fmt::format("{{\"{}\":", kMark));
}

Result<EvidenceFile> read_evidence(const std::filesystem::path& path) {
  const auto source = Source::open(path);
  if (!source) return source.error();
  return read_evidence(*source);
}

Result<EvidenceFile> read_evidence(const Source& source) {
  std::optional<EvidenceFile> file;
  Lines lines(source.text());
  Line line;
  while (lines.next(line)) {
    try {
      const Json json = parse_line(line.text);
      if (!file) {
        if (!is_header(json)) break;
        file = header_of(json);
      } else {
        file->evidence.parts.push_back(part_of(json, !file->evidence.answers.empty()));
      }
    } catch (const Json::exception&) {
      if (!file) break;
      return source.error(line.offset, "expected the evidence for a key, as faultline writes it");
    }
  }
  if (!file) {
    return source.error(
        0, fmt::format("expected evidence: a first line with \"{}\":{}", kMark, kEvidenceVersion));
  }
  return std::move(*file);
}

}  // namespace faultline
