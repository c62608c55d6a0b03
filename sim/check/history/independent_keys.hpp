// Jepsen tests many objects in one history by wrapping each value in a tuple [key value]
// (jepsen.independent). A tuple is printed like any other pair, so the invocations decide: a read
// is invoked with [key nil] in such a history, and with nil in one whose values are just pairs.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "sim/check/history/event_source.hpp"

namespace faultline {

/// What a function is invoked with: a read, a write, a compare-and-set.
enum class Argument : std::uint8_t { none, value, pair };

class IndependentKeys {
 public:
  /// Nothing for a function that the model does not know.
  using ArgumentOf = std::optional<Argument> (*)(std::string_view function);

  /// Reads `text` up to the first invocation that decides. Throws HistoryFormatError if the values
  /// could be either tuples or pairs.
  IndependentKeys(std::string_view text, ArgumentOf argument_of);

  bool present() const { return present_; }
  /// Moves the key of a tuple to `event.key`. Throws HistoryFormatError if the event contradicts
  /// the one that decided. Precondition: the model knows the function.
  void unwrap(Event& event) const;

 private:
  ArgumentOf argument_of_;
  bool present_ = false;
  std::size_t decided_in_ = 0;  ///< This is a line number.
};

}  // namespace faultline
