// `faultline check --model txn`: the isolation levels of a history of transactions.
#pragma once

#include <string>

#include "tools/faultline/commands/check/verdict.hpp"

namespace faultline::checking {

/// The exit status. Throws BadInput.
int check_transactions(const std::string& text, CheckRequest& options);

}  // namespace faultline::checking
