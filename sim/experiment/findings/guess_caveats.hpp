// The sentences that say which guesses an answer rests on. Each begins with a blank, or is empty.
// `result` is anything with the "guesses" of guesses.hpp.
#pragma once

#include <string>

#include "sim/summary/guesses.hpp"

namespace faultline {

/// " This rests on a guess: pool_size 10 of orders (answer it in mine.overlay.json)."
std::string guess_caveat(const Json& result, const GuessList& candidates,
                         const std::string& subject = "This");

/// Names the busiest guessed limits that are not among `named`.
std::string other_limits_caveat(const Json& result, const GuessList& named);

/// For a statement that `limit` is saturated at the scenario's load, or that it is not.
std::string load_caveat(const Json& result, const Json& limit);

/// For the worst episode of a run, or else for its busiest resource.
std::string leading_caveat(const Json& result, const std::string& subject = "This");

/// Lines for the terminal: the number of open guesses, or with `listed` all of them.
std::string open_guesses_text(const Json& guesses, bool listed);

/// What traces do not tell about the fault with this label. `failed`: requests or records did.
std::string fault_assumptions(const Json& result, const std::string& label, bool failed);
/// Of a consumer: its own guessed timeout, and those of the services that process its records.
std::string processing_caveat(const Json& result, const std::string& consumer);

}  // namespace faultline
