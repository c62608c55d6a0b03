#include "sim/components/overload/backoff.hpp"

namespace faultline {

using namespace std::chrono_literals;

const ParameterTable<RetrySettings>& retry_parameters() {
  static const ParameterTable<RetrySettings> table{
      integer("attempts", &RetrySettings::attempts, "sends, the first included").between(1, 100),
      ParameterLines<RetrySettings>(backoff_parameters().lines()),
  };
  return table;
}

const ParameterTable<RetrySettings>& backoff_parameters() {
  static const ParameterTable<RetrySettings> table{
      choice(
          "backoff", &RetrySettings::backoff, "how long to wait before the next attempt",
          {{"none", Backoff::none, "not at all"},
           {"constant", Backoff::constant, "always the base"},
           {"exponential", Backoff::exponential, "the base, doubled every time, up to the cap"},
           {"full_jitter", Backoff::full_jitter, "anything up to the exponential"},
           {"equal_jitter", Backoff::equal_jitter, "half the exponential and up to as much again"},
           {"decorrelated_jitter", Backoff::decorrelated_jitter,
            "from the base up to three times the last wait, up to the cap"}}),
      duration("base", &RetrySettings::base, "the first wait").above(0ns),
      duration("cap", &RetrySettings::cap, "the longest wait").above(0ns),
  };
  return table;
}

}  // namespace faultline
