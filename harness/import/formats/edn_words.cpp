// What the parts of an op in EDN say, as words.
#include <algorithm>
#include <string>

#include "harness/core/tools/utf8.hpp"
#include "harness/import/formats/edn_ops.hpp"
#include "harness/store/jsonl/op_words.hpp"

namespace faultline::formats {

std::string word_of(const Edn& edn) {
  switch (edn.kind) {
    case Edn::Kind::keyword: return std::string(edn.keyword());
    case Edn::Kind::text:
    case Edn::Kind::string: {
      std::string text = edn.text();
      if (text.size() > 1 && text.starts_with(':')) text.erase(0, 1);
      return text;
    }
    case Edn::Kind::symbol: return std::string(edn.source);
    default: return {};
  }
}

std::optional<OpType> type_in(const Edn& word) {
  const std::optional<OpType> type = op_type(word.name());
  return type ? type : op_type(word_of(word));
}

const Edn* find_keyword(const Edn& map, std::string_view name) {
  if (map.kind != Edn::Kind::map) return nullptr;
  for (std::size_t i = 0; i + 1 < map.items.size(); i += 2) {
    if (map.items[i].name() == name) return &map.items[i + 1];
  }
  return nullptr;
}

Symbol error_symbol(std::string_view text) {
  constexpr std::size_t kMost = 200;
  std::string line;
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t length = std::max<std::size_t>(utf8_length(text.substr(at)), 1);
    if (line.size() + length > kMost) break;
    if (static_cast<unsigned char>(text[at]) <= ' ') {
      if (!line.empty() && line.back() != ' ') line += ' ';
    } else {
      line.append(text.substr(at, length));
    }
    at += length;
  }
  if (line.ends_with(' ')) line.pop_back();
  return Symbol::of(line);
}

Symbol error_symbol(const Edn& error) {
  if (error.kind == Edn::Kind::nil) return {};
  const std::string word = word_of(error);
  return error_symbol(word.empty() ? error.source : std::string_view(word));
}

}  // namespace faultline::formats
