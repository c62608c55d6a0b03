// SIGINT and SIGTERM for commands that keep their results so far. The first signal stops the
// simulations, and lets all other work finish. The second ends the child processes at once.
#pragma once

#include "sim/experiment/jobs/progress.hpp"

namespace faultline {

/// Thrown, after a second signal, by whatever waits for a child process. All children have ended.
struct Aborted {};

/// From now on the signals do not end this process or its children. Ignored signals stay ignored.
void catch_interrupts();

/// Whether a signal has come, to any of these processes.
bool interrupted();
/// Whether a second one has come. False in a child.
bool aborted();
/// Whether simulations should stop. For signal handlers, too.
bool runs_should_stop();
/// Lets further simulations run to their end, in spite of the first signal.
void resume_runs();

/// Tells the user, once, what follows the first signal.
void announce_interrupt(Progress& progress);
/// Ends the process by the signal that came, if one did, as whoever waits for it expects.
void end_if_interrupted();

}  // namespace faultline
