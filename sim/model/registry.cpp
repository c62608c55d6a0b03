#include "sim/model/registry.hpp"

#include <algorithm>

namespace faultline {

void Registry::add(const Model& added) {
  models_.insert(std::ranges::upper_bound(models_, added.name(), {}, &Model::name), &added);
}

}  // namespace faultline
