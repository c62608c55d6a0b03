#include "models/messaging/log/log.hpp"
#include "models/messaging/notifier/notifier.hpp"
#include "models/messaging/notifier/subscribers.hpp"
#include "models/messaging/outbox/outbox.hpp"
#include "models/messaging/queue/queue.hpp"
#include "models/messaging/records/checks.hpp"
#include "models/messaging/records/producers.hpp"
#include "models/messaging/records/rules.hpp"
#include "models/messaging/worker/worker.hpp"
#include "sim/model/registry.hpp"

namespace faultline {

void register_messaging(Registry& registry) {
  registry.add_model<notifier::Notifier>();
  registry.add_workload<Subscribers>();

  registry.add_model<commit_log::Log>();
  registry.add_model<outbox::Outbox>();
  registry.add_model<queue::Queue>();
  registry.add_model<worker::Worker>();
  registry.add_workload<messaging::Producers>();
  registry.add_rules<messaging::TopicRules>();
  messaging::add_delivery_checks(registry);
}

}  // namespace faultline
