#include "models/stores/object_store/object_store.hpp"
#include "models/stores/object_store/rules.hpp"
#include "models/stores/inference/inference.hpp"
#include "models/stores/inference/rules.hpp"
#include "sim/model/registry.hpp"

namespace faultline {

void register_stores(Registry& registry) {
  registry.add_model<object_store::ObjectStore>();
  registry.add_rules<object_store::Rules>();
  registry.add_model<inference::Inference>();
  registry.add_rules<inference::InferenceRules>();
}

}  // namespace faultline
