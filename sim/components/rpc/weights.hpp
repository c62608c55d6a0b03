// Weights as a scenario writes them: "3,1,1".
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

namespace faultline {

/// One for each of `count` servers, or whatever they are `of`; all 1 if the text is empty. Throws
/// BadValue if they are no weights, or not as many.
std::vector<double> read_weights(const std::string& text, std::size_t count,
                                 std::string_view of = "servers");

}  // namespace faultline
