#include "models/messaging/notifier/notifier.hpp"
#include "sim/model/registry.hpp"

namespace faultline {

void register_messaging(Registry& registry) { registry.add_model<notifier::Notifier>(); }

}  // namespace faultline
