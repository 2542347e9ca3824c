#include "harness/messages/study/calibration.hpp"

#include <set>

namespace faultline::messages {
namespace {

struct Fit {
  MappedField field;
  std::vector<std::int64_t> values = {};  // by sample
  std::size_t hits = 0;
  bool has_majority = false;
  std::size_t distinct = 0;   // So many different values were hit.
  bool fits_at_first = true;  // A way of counting holds from the first message on.
};

std::vector<FieldFinder*> finders_for(Study& study, const std::vector<Quantity::Sample>& samples) {
  std::vector<FieldFinder*> finders;
  for (const auto& [seen, expected, item] : samples) {
    FieldFinder& outer = study.finder(*seen);
    const bool is_promise = (*seen)->kind == MessageKind::prepare_reply;
    finders.push_back(
        item < 0 ? &outer
                 : &study.finder(outer,
                                 outer.items(is_promise ? FieldRole::accepted : FieldRole::entries)
                                     .at(static_cast<std::size_t>(item))));
  }
  return finders;
}

std::int64_t value_in(FieldFinder& finder, const MappedField& field, Quantity::Form form) {
  if (form == Quantity::Form::number) return finder.number(field);
  if (form == Quantity::Form::ballot) return finder.ballot(field);
  const Json* const value = finder.at(field.at.front());
  return value == nullptr ? ProtocolMessage::kUnknown
                          : static_cast<std::int64_t>(finder.digest(value) | 1U);
}

Fit fit_of(MappedField field, Quantity::Form form, const std::vector<Quantity::Sample>& samples,
           const std::vector<FieldFinder*>& finders) {
  Fit fit{std::move(field)};
  std::set<std::int64_t> hit;
  bool is_first = true;
  for (std::size_t i = 0; i < samples.size(); ++i) {
    const std::int64_t value = fit.values.emplace_back(value_in(*finders[i], fit.field, form));
    if (value == ProtocolMessage::kUnknown) continue;
    if (std::exchange(is_first, false)) fit.fits_at_first = value == samples[i].expected;
    if (value != samples[i].expected) continue;
    ++fit.hits;
    hit.insert(value);
  }
  fit.distinct = hit.size();
  fit.has_majority = 2 * fit.hits > samples.size();
  return fit;
}

// `fits` has the best one first. If only the first message supports an offset, that is left open.
void correct_named(Study& study, const Quantity& quantity, Fit kept, const std::vector<Fit>& fits) {
  const auto shifted = std::ranges::find_if(fits, [&](const Fit& one) {
    return one.field.at == kept.field.at && one.has_majority && one.hits > kept.hits;
  });
  if (shifted != fits.end()) {
    kept = *shifted;
    study.adopt(line_for(quantity, kept.field));
  }
  for (const Fit& other : fits) {
    const bool is_possible = other.field.at == kept.field.at
                                 ? other.fits_at_first || other.hits >= kept.hits
                                 : other.hits > kept.hits && other.distinct > 1;
    if (is_possible && other.values != kept.values)
      study.leave_open({line_for(quantity, kept.field), line_for(quantity, other.field)});
  }
}

// If two fields fit about equally, the one that differs may be the one that shows a bug.
void choose_unnamed(Study& study, const Quantity& quantity, const std::vector<Fit>& fits) {
  const Fit& best = fits.front();
  const auto is_rival = [&](const Fit& one) {
    return &one != &best && 4 * one.hits >= 3 * best.hits;
  };
  const auto differs = [&](const Fit& one) { return is_rival(one) && one.values != best.values; };
  if (std::ranges::any_of(fits, differs)) return;
  const Mapping line = line_for(quantity, best.field);
  study.adopt(line, best.distinct > 1 && std::ranges::none_of(fits, is_rival));
  for (const Fit& other : fits) {
    if (is_rival(other)) study.leave_open({line, line_for(quantity, other.field)});
  }
  if (quantity.is_optional) study.leave_open({line, line_for(quantity, {}), true});
}

// This holds the values of one field in all copies of the entries.
struct Copies {
  std::set<std::int64_t> distinct;  // digests
  std::set<std::int64_t> changed;   // The copies of these entries differ.
  bool is_number = true;
};

Copies copies_of(const FieldPath& path, const std::vector<Quantity::Sample>& samples,
                 const std::vector<FieldFinder*>& finders) {
  const MappedField field{{path}};
  Copies copies;
  std::map<std::int64_t, std::int64_t> digests;  // by entry
  for (std::size_t i = 0; i < samples.size(); ++i) {
    const std::int64_t digest = value_in(*finders[i], field, Quantity::Form::digest);
    if (digests.try_emplace(samples[i].expected, digest).first->second != digest)
      copies.changed.insert(samples[i].expected);
    copies.distinct.insert(digest);
    copies.is_number &= finders[i]->number(field) != ProtocolMessage::kUnknown;
  }
  return copies;
}

}  // namespace

Mapping line_for(const Quantity& quantity, const MappedField& field) {
  Mapping lines;
  for (const MessageKind kind : quantity.kinds)
    add_lines(line_for_field(kind, quantity.role, field), lines);
  return lines;
}

void calibrate(Study& study, const Quantity& quantity) {
  const MessageKind kind = quantity.kinds.front();
  if (!study.is_open(kind, quantity.role) || quantity.samples.empty()) return;
  const std::vector<Quantity::Sample> samples = thinned(quantity.samples);
  const std::vector<FieldFinder*> finders = finders_for(study, samples);
  const FieldPath* const named = study.path_of(kind, quantity.role);
  Fit kept;
  if (named != nullptr) {
    const MappedField* const mapped = study.mapping().field(kind, quantity.role);
    kept = fit_of(mapped != nullptr ? *mapped : MappedField{{*named}}, quantity.form, samples,
                  finders);
    if (kept.hits == samples.size()) return;
  }
  std::vector<Fit> fits;
  std::vector<FieldPath> paths = study.free_paths(kind, quantity.role, finders);
  // An encoder that leaves out zeros may have left the field out of all samples.
  if (named != nullptr && std::ranges::count(paths, *named) == 0) paths.push_back(*named);
  for (const std::int64_t offset : quantity.offsets) {
    for (const FieldPath& path : paths) {
      Fit fit = fit_of({{path}, offset}, quantity.form, samples, finders);
      const bool is_named = named != nullptr && path == *named;
      const bool is_telling = is_named || fit.distinct > 1 ||
                              (!quantity.is_optional && offset == 0 && fit.hits == samples.size());
      const bool is_supported = fit.has_majority || (is_named && fit.fits_at_first && fit.hits > 0);
      if (is_supported && (offset == 0 || fit.fits_at_first) && is_telling)
        fits.push_back(std::move(fit));
    }
  }
  std::ranges::stable_sort(fits, std::greater(), &Fit::hits);
  if (named != nullptr) return correct_named(study, quantity, std::move(kept), fits);
  if (!fits.empty()) choose_unnamed(study, quantity, fits);
}

void doubt_near_numbers(Study& study, const Quantity& quantity) {
  constexpr std::int64_t kNear = 2;
  const MessageKind kind = quantity.kinds.front();
  const FieldPath* const found = study.path_of(kind, quantity.role);
  // A field that the user has mapped for all kinds may be meant for other ones.
  const bool is_of_others =
      found == nullptr && study.given().field(kind, quantity.role) ==
                              study.given().field(MessageKind::other, quantity.role);
  if (!study.is_open(kind, quantity.role) && !is_of_others) return;
  const std::vector<Quantity::Sample> samples = thinned(quantity.samples);
  const std::vector<FieldFinder*> finders = finders_for(study, samples);
  const MappedField* const mapped = study.mapping().field(kind, quantity.role);
  const MappedField kept = mapped != nullptr  ? *mapped
                           : found != nullptr ? MappedField{{*found}}
                                              : MappedField();
  for (const FieldPath& path : study.free_paths(kind, quantity.role, finders)) {
    std::size_t near = 0;
    for (std::size_t i = 0; i < samples.size(); ++i)
      near +=
          std::abs(finders[i]->number(MappedField{{path}}) - samples[i].expected) <= kNear ? 1 : 0;
    if (2 * near >= samples.size() && (found == nullptr || path != *found) &&
        !study.names_node(path, true) && !study.names_node(path, false))
      study.leave_open({line_for(quantity, kept), line_for(quantity, {{path}}), true});
  }
}

void find_payload(Study& study, const Quantity& quantity) {
  const MessageKind kind = quantity.kinds.front();
  if (!study.is_open(kind, quantity.role)) return;
  const FieldPath* const named = study.path_of(kind, quantity.role);
  if (named != nullptr && study.replay().report.breaches.empty()) return;
  // The first ones are taken, because copies of an entry are mostly sent one after the other.
  std::vector<Quantity::Sample> samples = quantity.samples;
  samples.resize(std::min<std::size_t>(samples.size(), named == nullptr ? 200 : 2000));
  const std::vector<FieldFinder*> finders = finders_for(study, samples);
  // A part of a command may change as it is copied, but then it does so in many entries.
  if (named != nullptr && copies_of(*named, samples, finders).changed.size() < 2) return;
  MappedField best;
  std::size_t most = 1;
  for (const FieldPath& path : study.free_paths(kind, quantity.role, thinned(finders, 20))) {
    const Copies copies = copies_of(path, samples, finders);
    // A number may be the index under another name, which would hide a wrong command.
    const bool is_part = named == nullptr || lies_within(path, *named);
    if (!is_part || copies.is_number || copies.distinct.size() <= most ||
        copies.changed.size() > (named == nullptr ? copies.distinct.size() / 10 : 0))
      continue;
    best = {{path}};
    most = copies.distinct.size();
  }
  if (best.at.empty()) return;
  if (named == nullptr) return study.adopt(line_for(quantity, best));
  study.leave_open({line_for(quantity, {{*named}}), line_for(quantity, best)});
}

}  // namespace faultline::messages
