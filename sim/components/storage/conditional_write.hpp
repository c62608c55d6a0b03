// Conditional writes, as SQL's UPDATE ... WHERE, DynamoDB's condition expressions or Redis's
// SET ... NX: a put whose body is a WriteCondition is tested and applied in one atomic step.
#pragma once

#include <functional>
#include <string_view>

#include "sim/model/interface.hpp"
#include "sim/model/request.hpp"

namespace faultline {

/// The interface of stores that heed a WriteCondition.
struct ConditionalWrites {
  static constexpr std::string_view interface_name = "conditional writes";
};

/// The interface of services that cache rows from elsewhere.
struct CacheInterface {
  static constexpr std::string_view interface_name = "cache";
};

struct WriteCondition {
  struct Verdict {
    bool holds = false;
    std::function<void()> record = [] {};  ///< The store calls it once the verdict is final.
  };

  /// Whether `written` may replace `current`, which is nil if the key has no row. Empty: always.
  std::function<bool(Value current, Value written)> test;
  bool is_fence = false;  ///< It tests a fencing token, and not the row that the writer has read.
  bool is_lock = false;   ///< It takes or releases a lock, and so updates no data.
  /// The test without its side effects, for a store that may have to repeat it on another row. It
  /// is empty if the write has no real condition.
  std::function<Verdict(Value current, Value written)> evaluate{};

  bool admits(Value current, Value written) const { return !test || test(current, written); }
};

/// The body of the response to a put whose condition was false.
struct NotWritten {};

/// That response. It is no error, so clients do not retry it.
inline Response not_written(Value current) {
  Response response = replaced(current);
  response.body = Body::of(NotWritten{});
  return response;
}

}  // namespace faultline
