#include "sim/model/monitor.hpp"

#include "sim/model/service.hpp"

namespace faultline {

Time Monitor::now() const { return service_.world().queue.now(); }

void Monitor::emit(const EventKind& kind, std::uint64_t number) const {
  Observer* const observer = service_.world().observer;
  if (observer != nullptr) observer->event(now(), service_.view().nodes.front(), kind, number);
}

}  // namespace faultline
