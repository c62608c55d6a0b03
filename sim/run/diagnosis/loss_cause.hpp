// Why acknowledged writes were lost.
#pragma once

#include "sim/record/diagnosis.hpp"
#include "sim/run/diagnosis/diagnosis.hpp"

namespace faultline {

/// Why a node of the service loses data in a crash, with the settings at `at`; empty if none does.
std::string why_it_forgets(const Scenario& scenario, OwnerId service, Time at = {});

/// On a host of the service, at any time.
bool has_wrong_clock(const Scenario& scenario, OwnerId service);

/// Fills in `losses` and `split_brain`.
void explain_losses(const Run& run, summary::Diagnosis& diagnosis);

/// Whether the store acknowledges writes from a log buffer, which any crash loses.
bool commits_asynchronously(const ServiceSettings& store);

}  // namespace faultline
