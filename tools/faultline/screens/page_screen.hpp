// Renders a page in the terminal.
#pragma once

#include <optional>
#include <string>

#include "sim/findings/page.hpp"

namespace faultline {

/// The short screen, up to its remarks.
std::string page_text(const findings::Page& page);
/// A list, which includes the details if `verbose`.
std::string findings_text(const findings::Findings& findings, bool verbose);
std::string table_text(const findings::Table& table);
/// The page's details with this ID, or only those about one workload or service.
std::string details_text(const findings::Page& page, const std::string& id,
                         const std::optional<std::string>& of = {});
/// The page's notes with this ID about one workload or service, or about none.
std::string notes_text(const findings::Page& page, const std::string& id,
                       const std::string& of = "");

}  // namespace faultline
