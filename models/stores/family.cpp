#include "models/stores/inference/inference.hpp"
#include "models/stores/inference/rules.hpp"
#include "sim/model/registry.hpp"

namespace faultline {

void register_stores(Registry& registry) {
  registry.add_model<inference::Inference>();
  registry.add_rules<inference::InferenceRules>();
}

}  // namespace faultline
