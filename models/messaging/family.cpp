#include "models/messaging/notifier/notifier.hpp"
#include "models/messaging/notifier/subscribers.hpp"
#include "sim/model/registry.hpp"

namespace faultline {

void register_messaging(Registry& registry) {
  registry.add_model<notifier::Notifier>();
  registry.add_workload<Subscribers>();
}

}  // namespace faultline
