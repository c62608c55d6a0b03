#include "models/family_name/model_name/model_name.hpp"
#include "sim/model/registry.hpp"

namespace faultline {

void register_family_name(Registry& registry) { registry.add_model<model_name::ModelName>(); }

}  // namespace faultline
