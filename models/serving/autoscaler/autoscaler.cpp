#include "models/serving/autoscaler/autoscaler.hpp"

#include <algorithm>
#include <cmath>

#include "models/messaging/records/metrics.hpp"

namespace faultline::autoscaler {

using namespace std::chrono_literals;

Autoscaler::Autoscaler(Context& context, const Parameters& parameters)
    : ModelNode(context),
      parameters_(parameters),
      service_(context.service().upstreams.front()),
      deployment_(*service_.deployment),
      meters_(service_.nodes.size(), Meter(parameters.window)),
      cooldown_(parameters.cooldown_up, parameters.cooldown_down) {}

std::unique_ptr<Monitor> Autoscaler::monitor(const Parameters& parameters, const Service& service) {
  if (parameters.follows_cpu()) return nullptr;
  return std::make_unique<ResourceMonitor>(service, *parameters.resource);
}

void Autoscaler::reconfigure() {
  cooldown_.set_windows(parameters_.cooldown_up, parameters_.cooldown_down);
}

void Autoscaler::start() {
  if (auto* const monitor = static_cast<ResourceMonitor*>(context_.service().monitor)) {
    monitor->watch(service_);
  }
  // Later, when it comes back from a crash, the service is as it left it.
  if (context_.elapsed() == Time{}) {
    resize(static_cast<std::size_t>(*parameters_.first), {});
    emit(begun, size());
    emit(size_ordered, size());
  }
  spawn(look_after());
}

Task<Response> Autoscaler::serve(Request) { co_return refused(Error::unavailable); }

Task<> Autoscaler::look_after() {
  cooldown_.settle(context_.elapsed(), size(), size());
  co_await sleep(parameters_.every);
  for (;;) {
    const Time next = context_.elapsed() + parameters_.every;
    co_await measure();
    settle_accounts();
    decide();
    co_await sleep(next - context_.elapsed());
  }
}

void Autoscaler::settle_accounts() {
  emit(cores_paid, static_cast<std::uint64_t>(deployment_.bill().count()));
}

Gauges Autoscaler::gauges() const {
  Gauges gauges;
  gauges.levels = {{&fleet_size, size()}};
  return gauges;
}

void Autoscaler::decide() {
  const std::size_t needed = propose();
  const std::size_t stabilized = std::clamp(
      cooldown_.settle(context_.elapsed(), size(), std::min(needed, most())), least(), most());
  const std::size_t wanted = std::min(stabilized, std::max(growth_limit(), least()));
  report_shortage(needed, stabilized, wanted);
  emit(size_ordered, std::min(size(), wanted));
  if (wanted == size()) return;
  emit(wanted > size() ? scaled_up : scaled_down, wanted);
  if (parameters_.scales == Scales::cores) {
    emit(resized, wanted);
  } else if (wanted < size()) {
    const bool by_cpu = parameters_.target_utilisation && parameters_.follows_cpu();
    emit(by_cpu ? shrunk_by_cpu : shrunk_by_load, wanted);
  }
  resize(wanted, {parameters_.start_up, parameters_.drain});
}

/// The largest size that one evaluation may order. Of two limits the more generous applies.
std::size_t Autoscaler::growth_limit() const {
  if (!parameters_.scale_up_step && !parameters_.scale_up_factor) return most();
  const double by_factor = static_cast<double>(size()) * parameters_.scale_up_factor.value_or(1);
  return std::max(static_cast<std::size_t>(std::ceil(by_factor - 1e-9)),
                  size() + static_cast<std::size_t>(parameters_.scale_up_step.value_or(0)));
}

void Autoscaler::report_shortage(std::size_t needed, std::size_t stabilized, std::size_t wanted) {
  using enum Shortage::Cause;
  const bool of_nodes = parameters_.scales == Scales::nodes;
  const bool waits = of_nodes && awaits_nodes();
  if (needed <= size() && !waits) {
    shortage_ = {};
    return;
  }
  Shortage::Cause cause = startup;
  if (wanted < stabilized) {
    cause = rate_limit;
  } else if (needed > size() && stabilized < std::min(needed, most())) {
    cause = cooldown;
  } else if (size() == most() && !waits) {
    cause = maximum;
  }
  if (wanted > size() && is_saturated()) shortage_.add_blind_step();
  switch (shortage_.add(cause)) {
    case startup:
      if (of_nodes) emit(shortage_.blind_steps() > 1 ? grown_in_steps : grown, wanted);
      break;
    case cooldown:
      return emit(cooling_down, size());
    case rate_limit:
      return emit(rate_limited, wanted);
    case maximum:
      return emit(capped, most());
  }
}

/// Whether nodes that it has ordered are starting, or have not been measured yet.
bool Autoscaler::awaits_nodes() const {
  if (shortage_.is_empty()) return false;  // they are those of a deploy
  for (std::size_t number = 0; number < meters_.size(); ++number) {
    if (deployment_.is_wanted(number) && meters_[number].is_new()) return true;
  }
  return false;
}

/// Whether it goes by utilisation alone, and that hides how much more is needed.
bool Autoscaler::is_saturated() const {
  if (parameters_.target_requests || parameters_.target_lag) return false;
  return std::ranges::any_of(meters_, [&](const Meter& meter) {
    const auto rates = meter.rates();
    return rates && utilisation(*rates).value_or(0) >= 0.95;
  });
}

std::optional<double> Autoscaler::utilisation(const Meter::Rates& rates) const {
  // Readings that the network delays unequally can seem closer together than they were.
  return parameters_.follows_cpu() ? std::optional(std::min(1.0, rates.busy_cores / rates.cores))
                                   : rates.utilisation;
}

/// Asks all that there are to be for their load. Who is starting does not answer.
Task<> Autoscaler::measure() {
  std::vector<EndpointId> asked;
  for (std::size_t number = 0; number < meters_.size(); ++number) {
    if (deployment_.is_wanted(number)) asked.push_back(service_.nodes[number]);
  }
  auto replies = faultline::ask<Node>(context_.endpoint(), asked, LoadCheck{});
  co_await replies.all(std::min<Duration>(parameters_.every / 2, 1s));
  for (std::size_t number = 0; number < meters_.size(); ++number) {
    const EndpointId node = service_.nodes[number];
    const auto reply = std::find_if(replies.begin(), replies.end(),
                                    [&](const auto& each) { return each.from == node; });
    if (!deployment_.is_wanted(number)) {
      meters_[number].reset();
    } else if (reply == replies.end()) {
      meters_[number].miss();
    } else if (parameters_.follows_cpu()) {
      meters_[number].read(context_.elapsed(), reply->reply);
    } else {
      meters_[number].read(
          context_.elapsed(), reply->reply,
          resource_totals(context_.endpoint().world(), node, *parameters_.resource));
    }
  }
}

/// Of several targets, what the hardest one needs.
std::size_t Autoscaler::propose() const {
  std::size_t proposed = 0;
  if (const auto& target = parameters_.target_utilisation) {
    const bool whole = parameters_.scales == Scales::nodes;
    proposed = propose(1 / *target, [&](const Meter::Rates& rates) {
      // A resource that cannot be measured counts as on target.
      return (whole ? utilisation(rates).value_or(*target) : rates.busy_cores) / *target;
    });
  }
  if (const auto& target = parameters_.target_requests) {
    proposed = std::max(
        proposed, propose(1, [&](const Meter::Rates& rates) { return rates.requests / *target; }));
  }
  if (const auto& target = parameters_.target_lag) {
    // The broker knows the lag, whichever of the nodes answer.
    for (const auto& [kind, amount] : service_.monitor->gauges()) {
      if (*kind != messaging::consumer_lag) continue;
      const MeasuredLoad lag{.total = static_cast<double>(amount) / *target, .measured = size()};
      proposed = std::max(proposed, propose_size(size(), lag, parameters_.tolerance));
    }
  }
  return std::max(proposed, least());
}

/// `load_of` a node, in targets of what there is to be more of: nodes, or cores.
template <class LoadOf>
std::size_t Autoscaler::propose(double full, LoadOf load_of) const {
  MeasuredLoad load;
  load.full = full;
  for (std::size_t number = 0; number < meters_.size(); ++number) {
    if (!deployment_.is_wanted(number)) continue;
    const Meter& meter = meters_[number];
    if (const auto rates = meter.rates()) {
      load.total += load_of(*rates);
      ++load.measured;
    } else {
      ++(meter.is_starting() ? load.starting : load.silent);
    }
  }
  if (parameters_.scales == Scales::cores && load.measured > 0) {  // those of the mean node
    const double of_each = load.total / static_cast<double>(load.measured);
    load = {.total = of_each, .measured = size()};
  }
  return propose_size(size(), load, parameters_.tolerance);
}

std::size_t Autoscaler::least() const {
  return std::min(static_cast<std::size_t>(parameters_.least), most());
}

std::size_t Autoscaler::most() const {
  const std::size_t possible = parameters_.scales == Scales::nodes
                                   ? deployment_.max_nodes()
                                   : static_cast<std::size_t>(deployment_.most_cores());
  if (!parameters_.most) return possible;
  return std::min(possible, static_cast<std::size_t>(*parameters_.most));
}

std::size_t Autoscaler::size() const {
  return parameters_.scales == Scales::nodes ? deployment_.nodes()
                                             : static_cast<std::size_t>(deployment_.cores());
}

void Autoscaler::resize(std::size_t size, Deployment::Pace pace) {
  if (parameters_.scales == Scales::nodes) {
    deployment_.set_nodes(size, pace);
  } else {
    deployment_.set_cores(static_cast<int>(size), pace);
  }
}

}  // namespace faultline::autoscaler
