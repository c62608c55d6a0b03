// Recognises what users may take for a trace file, to tell them how to get one.
#pragma once

#include <string_view>

#include "tools/import/formats/json_tape.hpp"

namespace faultline::traces {

/// The message for a file that starts with `head` and is not JSON. Empty if it is not recognised.
std::string_view advice_on_bytes(std::string_view head);
/// Like advice_on_bytes(), for a JSON object that is not a span.
std::string_view advice_on_object(TapeValue object);
/// Like advice_on_bytes(), for a span of a format that would be misread.
std::string_view advice_on_span(TapeValue span);

}  // namespace faultline::traces
