// The events with which a node begins or ceases to lead.
#pragma once

#include "sim/model/event_kind.hpp"

namespace faultline {

inline bool begins_to_lead(const EventKind& kind) {
  return kind == EventKind::leader_elected || kind == EventKind::leader_appointed;
}

inline bool about_leaders(const EventKind& kind) {
  return begins_to_lead(kind) || kind == EventKind::leader_stepped_down;
}

}  // namespace faultline
