#include "sim/scenario/fault/operator.hpp"

#include <algorithm>
#include <utility>

#include "sim/core/to_size.hpp"
#include "sim/model/key_layout.hpp"

namespace faultline {
namespace {

void reshard(Service& service, std::uint32_t size, std::optional<std::uint32_t> tenant) {
  std::vector<Resharding>& all = service.view().layout->reshardings;
  const std::uint32_t before = all.empty() ? *service.view().initial_size : all.back().after;
  if (size == before) return;
  all.push_back({service.world().queue.now(), before, size, tenant});
  service.reconfigure();
}

}  // namespace

Operator::Operator(EventQueue& queue, std::vector<Service*> services,
                   std::span<const ServiceSettings> settings, std::span<const FaultSettings> faults)
    : services_(std::move(services)),
      settings_(settings),
      faults_(faults),
      newest_release_(settings.size()) {
  for (std::size_t i = 0; i < settings.size(); ++i) {
    if (settings[i].part_of.empty() || settings[i].embedded) continue;
    const auto cluster = std::ranges::find(services_, settings[i].part_of, &Service::name);
    (*cluster)->deployment().restart_with_hosts(services_[i]->deployment());
  }
  for (std::size_t i = 0; i < faults.size(); ++i) {
    if (std::holds_alternative<Change>(faults[i].fault)) queue.at(faults[i].at, on_change, this, i);
  }
  for (std::uint32_t i = 0; i < settings.size(); ++i) {
    if (settings[i].members) stores_.try_emplace(i, *services_[i]);
  }
}

void Operator::on_change(void* self, std::uint64_t fault) {
  auto& that = *static_cast<Operator*>(self);
  for (const Change::Step& step : std::get<Change>(that.faults_[to_size(fault)].fault).steps) {
    Deployment& deployment = that.services_[step.service]->deployment();
    if (!step.live.empty()) that.set_live(step);
    if (step.rollout) {
      std::size_t& newest = that.newest_release_[step.service];
      newest = std::max(newest, step.rollout->release);
      deployment.roll_out(*step.rollout);
    }
    if (step.nodes) deployment.set_nodes(*step.nodes, step.pace);
    if (step.reshard_to) reshard(*that.services_[step.service], *step.reshard_to, step.isolates);
    for (const StoreOrder& order : step.orders)
      that.stores_.try_emplace(step.service, *that.services_[step.service])
          .first->second.carry_out(order);
  }
}

void Operator::set_live(const Change::Step& step) {
  const ServiceSettings& service = settings_[step.service];
  const ParameterList& list = service.model->parameters();
  for (std::size_t release = 0; release <= newest_release_[step.service]; ++release) {
    void* const parameters =
        release == 0 ? service.parameters.get() : service.releases[release - 1].parameters.get();
    for (const auto& [name, value] : step.live) {
      ParameterValue old = list.read(parameters, name);
      if (std::holds_alternative<std::monostate>(old)) continue;
      old_values_.push_back({&list, parameters, name, std::move(old)});
      list.assign(parameters, name, value, ".");
    }
  }
  services_[step.service]->reconfigure();
}

void Operator::restore() {
  for (; !old_values_.empty(); old_values_.pop_back()) {
    const OldValue& old = old_values_.back();
    old.list->assign(old.parameters, old.name, old.value, ".");
  }
}

}  // namespace faultline
