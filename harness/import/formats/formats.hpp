// The formats that have a reader of their own, because their fields have no names or fixed ones.
// Each reader takes the whole text and gives the history or an error that names the place; each
// `looks_like` is a cheap guess from the beginning of the text. All other files are read as
// records (harness/import/records).
#pragma once

#include <string_view>

#include "harness/core/result.hpp"
#include "harness/store/recorded_history.hpp"
#include "harness/store/source.hpp"

namespace faultline::formats {

// Jepsen's console logs and jepsen.log, among them the etcd logs of Knossos, ahorn and Porcupine.
bool looks_like_console_log(std::string_view text);
Result<RecordedHistory> read_console_log(const Source& source, bool is_literal = false);

// Jepsen's history.txt.
bool looks_like_history_txt(std::string_view text);
Result<RecordedHistory> read_history_txt(const Source& source, bool is_literal = false);

// The operations.json of etcd's robustness tests.
bool looks_like_operations_json(std::string_view text);
Result<RecordedHistory> read_operations_json(const Source& source);

// Jepsen's, Knossos's and Elle's history.edn, and Porcupine's key-value logs; they are records.
bool looks_like_edn(std::string_view text);

}  // namespace faultline::formats
