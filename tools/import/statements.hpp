// What the text of a SQL or CQL statement shows.
#pragma once

#include <string_view>

namespace faultline::traces {

/// The text after the blanks and comments with which it begins.
std::string_view after_comments(std::string_view text);

/// Whether any of its statements changes data, also within or after a WITH clause or in a batch.
bool statement_writes(std::string_view text);

}  // namespace faultline::traces
