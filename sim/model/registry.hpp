// What families of models and plug-ins add to the simulator. sim/ knows none of them: the program
// fills a registry when it starts, and hands it in.
//
//   void register_caching(Registry& registry) {     // in models/caching/family.cpp
//     registry.add_model<cache::Cache>();
//   }
#pragma once

#include "sim/model/catalog.hpp"

namespace faultline {

class Registry {
 public:
  template <class N>
  void add_model() {
    add_model(model<N>());
  }
  /// Precondition: no model has its name, and it lives as long as the program.
  void add_model(const Model& added);

  /// In alphabetical order.
  const Catalog& models() const { return models_; }

 private:
  Catalog models_;
};

}  // namespace faultline
