#include "sim/model/deployment.hpp"

#include <algorithm>
#include <utility>

#include "sim/model/service.hpp"

namespace faultline {

Deployment::Deployment(Service& service)
    : service_(service), nodes_(service.size()), places_(service.size()) {
  for (std::size_t number = 0; number < places_.size(); ++number) {
    places_[number].cores = service.endpoint(number).machine().cores();
    most_cores_ = std::max(most_cores_, places_[number].cores);
  }
  cores_ = most_cores_;
}

void Deployment::set_nodes(std::size_t nodes, Pace pace) {
  nodes_ = std::clamp<std::size_t>(nodes, 1, places_.size());
  pace_ = pace;
  reconcile();
}

void Deployment::set_cores(int cores, Pace pace) {
  cores_ = std::clamp(cores, 1, most_cores_);
  pace_ = pace;
  reconcile();
}

Duration Deployment::bill() {
  const Duration before = std::exchange(billed_, core_time());
  return billed_ - before;
}

/// From the beginning.
Duration Deployment::core_time() const {
  Duration total{0};
  for (std::size_t number = 0; number < places_.size(); ++number) total += core_time(number);
  return total;
}

Duration Deployment::core_time(std::size_t number) const {
  const Place& place = places_[number];
  if (place.stage == Stage::away) return place.core_time;
  return place.core_time + (service_.endpoint(number).queue().now() - place.since) * place.cores;
}

/// Begins whatever brings the nodes nearer to what they should be; each change that ends comes here
/// again.
void Deployment::reconcile() {
  for (std::size_t number = 0; number < places_.size(); ++number) {
    const Place& place = places_[number];
    const bool wanted = number < nodes_;
    if (place.stage == Stage::away && wanted) {
      begin(number, Stage::starting, pace_.start_up);
    } else if (place.stage == Stage::running) {
      const bool has_its_size = place.cores == cores_at(number);
      if (!wanted || (!has_its_size && all_settled())) begin(number, Stage::leaving, pace_.drain);
    }
  }
}

void Deployment::begin(std::size_t number, Stage stage, Duration lasts) {
  Place& place = places_[number];
  place.stage = stage;
  if (stage == Stage::starting) {
    place.cores = cores_at(number);
    place.since = service_.endpoint(number).queue().now();
  } else {
    service_.expect_stop(number);
  }
  service_.endpoint(number).queue().after(lasts, on_end, this, number);
}

void Deployment::on_end(void* deployment, std::uint64_t number) {
  auto& self = *static_cast<Deployment*>(deployment);
  const bool starts = self.places_[number].stage == Stage::starting;
  if (starts && number < self.nodes_) {
    self.start(number);
  } else {
    self.stop(number);  // or it was never wanted in the end
  }
  self.reconcile();
}

void Deployment::start(std::size_t number) {
  places_[number].stage = Stage::running;
  service_.endpoint(number).machine().set_cores(places_[number].cores);
  service_.install(number);
}

void Deployment::stop(std::size_t number) {
  Place& place = places_[number];
  place.core_time = core_time(number);
  if (place.stage == Stage::leaving) service_.remove(number);
  place.stage = Stage::away;
}

int Deployment::cores_at(std::size_t number) const {
  return std::min(cores_, service_.endpoint(number).machine().most_cores());
}

bool Deployment::all_settled() const {
  return std::all_of(places_.begin(), places_.end(), [](const Place& place) {
    return place.stage == Stage::running || place.stage == Stage::away;
  });
}

}  // namespace faultline
