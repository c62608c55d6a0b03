// `run --stream`: the design, frames and then the result, as JSON Lines on standard output.
#pragma once

#include "tools/faultline/commands/run_options.hpp"

namespace faultline {

/// Readies the output. Throws BadInput if other options conflict with --stream.
void begin_stream(const RunOptions& options);

/// If it cannot be written, the first frame reports that.
void print_stream_start(const Scenario& scenario);

/// For the process of the run, which it ends if the frame cannot be written.
void print_frame(const Json& frame);

/// `folder` has the files of the run.
void print_streamed_result(Json result, const Json& page, const std::string& folder);

}  // namespace faultline
