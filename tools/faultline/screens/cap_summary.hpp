// The answers of `cap` on a terminal.
#pragma once

#include <string>
#include <vector>

#include "sim/experiment/cap/answer.hpp"

namespace faultline {

/// `preface`: what stands before each setup. `verbose`: several stores have their own tables, too.
std::string cap_summary(const std::vector<cap::StoreAnswer>& stores, const std::string& preface,
                        bool verbose);

}  // namespace faultline
