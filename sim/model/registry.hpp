// What families of models and plug-ins add to the simulator. sim/ knows none of them: the program
// fills a registry when it starts, and hands it in.
//
//   void register_messaging(Registry& registry) {     // in models/messaging/family.cpp
//     registry.add_model<Notifier>();                 // catalog.hpp; its metrics: event_kind.hpp
//     registry.add_workload<Subscribers>();           // sim/scenario/workload/workload.hpp
//     registry.add_checker<NoDuplicates>();           // below
//     registry.add_rules<TopicRules>();               // sim/scenario/rules.hpp
//   }
#pragma once

#include <string_view>
#include <vector>

#include "sim/check/consistency/check.hpp"
#include "sim/model/catalog.hpp"

namespace faultline {

class ScenarioRules;
class Workload;
struct WorkloadType;
template <class W>
const WorkloadType& workload_type();

/// A check beside the built-in ones of consistency and isolation, declared as a class with these
/// three static members. It runs once for each service that it applies to, on the operations of the
/// workloads that reach the service (CheckOptions::workloads). Without check(), the service's
/// monitor gives the result (monitor.hpp).
struct Checker {
  std::string_view name;
  bool (*applies_to)(const Model& model);
  CheckResult (*check)(const History& history, const CheckOptions& options);
};

/// All that is added must live as long as the program, and have a name that is still free.
class Registry {
 public:
  template <class N>
  void add_model() {
    add(model<N>());
  }
  template <class W>
  void add_workload() {
    add(workload_type<W>());
  }
  template <class C>
  void add_checker() {
    if constexpr (requires { &C::check; }) {
      static constexpr Checker checker{C::name, C::applies_to, C::check};
      add(checker);
    } else {
      static constexpr Checker checker{C::name, C::applies_to, nullptr};
      add(checker);
    }
  }
  template <class R>
  void add_rules() {
    static const R rules;
    add(rules);
  }

  void add(const Model& added);
  void add(const WorkloadType& added) { workloads_.push_back(&added); }
  void add(const Checker& added) { checkers_.push_back(&added); }
  void add(const ScenarioRules& added) { rules_.push_back(&added); }

  /// In alphabetical order.
  const Catalog& models() const { return models_; }
  const std::vector<const WorkloadType*>& workloads() const { return workloads_; }
  const std::vector<const Checker*>& checkers() const { return checkers_; }
  const std::vector<const ScenarioRules*>& rules() const { return rules_; }

 private:
  Catalog models_;
  std::vector<const WorkloadType*> workloads_;
  std::vector<const Checker*> checkers_;
  std::vector<const ScenarioRules*> rules_;
};

}  // namespace faultline
