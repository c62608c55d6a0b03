// What a reader of histories left out or inferred, so that the user can be told.
#pragma once

#include <cstddef>
#include <map>
#include <string>

namespace faultline {

struct ReadingNotes {
  std::map<std::string, std::size_t> other_processes;    ///< events of :nemesis and the like
  std::map<std::string, std::size_t> unknown_functions;  ///< events, by their :f
  std::size_t first_unknown_line = 0;
  std::size_t other_lines = 0;  ///< lines of a log that are not events
  /// Reads that returned nil from an object that never holds nil. Knossos takes them for reads
  /// without a result.
  std::size_t nil_reads = 0;
  std::size_t independent_keys = 0;  ///< 0 unless values are [key value] tuples

  void skip_function(const std::string& function, std::size_t line) {
    if (unknown_functions.empty()) first_unknown_line = line;
    ++unknown_functions[function];
  }
};

}  // namespace faultline
