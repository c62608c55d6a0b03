// An autoscaler: as many nodes of a service as its load needs, or as large ones.
//
//     clients -> a balancer -> the nodes of a service      how busy are you?  <- an autoscaler
//                                      ^--------- start two, stop one ------------'
//
// Every so often it asks each node for its load, compares that with a target, and orders what is
// missing. It is a control loop, and has the troubles of all of them:
//
// 1. What to measure. The cores of a node cannot be more than busy. With a target of 50 %, a look
//    at them at most doubles the service, however many wait; requests a second say at once how much
//    is asked. The formula is in proposal.hpp.
//
// 2. It is late. A node is there `startup_time` after its order, and until then the others have its
//    load. So a service needs room for whatever comes within that time (a *flash crowd*), and the
//    target says how much: at a target of u it can bear 1 / u times its load.
//
// 3. It overshoots. Who looks at the mean of a long `window` still sees a load that has long been
//    shared, orders more for it, and then sees idle nodes, and stops too many. A correction by the
//    whole of a mean over w looks dies out for w up to 4, and grows from 5 on. A `cooldown_down`
//    does not make the loop stable, but keeps the service up: dear, and calm (cooldown.hpp).
//
// 4. More can be less. If nodes have to agree on something, each makes the others slower (the
//    universal scalability law: models/serving/microservice). Busier nodes look like more load, so
//    more are ordered, until the service does less than before. Only `max_size` stops that.
//
// Horizontally (`scales: nodes`) it starts and stops nodes; they register with balancers and
// callers. Vertically (`scales: cores`) it changes the size of their machines, up to what the host
// has; each node is away meanwhile, which a service of one node notices.
//
// It sees what nodes say, and is gone with its own host: then the service stays as it is.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "models/serving/autoscaler/cooldown.hpp"
#include "models/serving/autoscaler/events.hpp"
#include "models/serving/autoscaler/meter.hpp"
#include "models/serving/autoscaler/proposal.hpp"
#include "models/serving/autoscaler/shortage.hpp"
#include "sim/model/catalog.hpp"
#include "sim/model/deployment.hpp"

namespace faultline::autoscaler {

enum class Scales : std::uint8_t { nodes, cores };

/// See parameters() for meanings, ranges and defaults in words.
struct Parameters {
  Scales scales = Scales::nodes;
  std::optional<double> target_utilisation{};
  std::optional<double> target_requests{};
  std::optional<double> target_lag{};
  double tolerance = 0.1;
  std::int64_t least = 1;
  std::optional<std::int64_t> most{};
  std::optional<std::int64_t> first{};
  Duration every = std::chrono::seconds(15);
  Duration window = std::chrono::seconds(15);
  Duration cooldown_up{0};
  Duration cooldown_down = std::chrono::seconds(300);
  Duration start_up = std::chrono::seconds(30);
  Duration drain = std::chrono::seconds(30);
  std::optional<std::string> resource{};
  std::optional<std::int64_t> scale_up_step{};
  std::optional<double> scale_up_factor{};
  std::optional<double> target_cores{};

  bool follows_cpu() const { return !resource || *resource == resources::cpu.name; }
};

class Autoscaler : public ModelNode<Autoscaler> {
 public:
  using Parameters = autoscaler::Parameters;
  static constexpr std::string_view name = "autoscaler";
  static constexpr std::string_view summary =
      "Horizontal or vertical autoscaling by load (Kubernetes HPA, EC2 Auto Scaling).";
  static constexpr bool answers = false;

  static const ParameterTable<Parameters>& parameters();
  static void settle(Parameters& parameters, const ServiceView& service, Settlement& out);
  static const Figures& figures();
  static std::unique_ptr<Monitor> monitor(const Parameters& parameters, const Service& service);

  Autoscaler(Context& context, const Parameters& parameters);

  void start() override;
  Task<Response> serve(Request request) override;
  void settle_accounts() override;
  void reconfigure() override;
  Gauges gauges() const override;

 private:
  Task<> look_after();
  Task<> measure();
  void decide();
  void report_shortage(std::size_t needed, std::size_t stabilized, std::size_t wanted);
  std::size_t growth_limit() const;
  bool awaits_nodes() const;
  bool is_saturated() const;
  std::optional<double> utilisation(const Meter::Rates& rates) const;
  std::size_t propose() const;
  template <class LoadOf>
  std::size_t propose(double full, LoadOf load_of) const;
  std::size_t least() const;
  std::size_t most() const;
  std::size_t size() const;
  void resize(std::size_t size, Deployment::Pace pace);

  const Parameters& parameters_;
  const Upstream& service_;
  Deployment& deployment_;
  std::vector<Meter> meters_;  ///< by node
  Cooldown cooldown_;
  Shortage shortage_;
};

}  // namespace faultline::autoscaler
