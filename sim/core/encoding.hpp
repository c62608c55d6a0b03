// Text files as editors and shells save them.
#pragma once

#include <string>

namespace faultline {

/// The text of a file in UTF-8, without a byte order mark. UTF-16 is recognised by its mark or by
/// its zero bytes, UTF-32 by its mark; what is malformed in them becomes U+FFFD. Any other bytes
/// are returned as they are, without a copy.
std::string decoded_text(std::string bytes);

}  // namespace faultline
