// A service behind the balancer: its fleet of servers, who is bound to which, and the calls there.
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "models/serving/load_balancer/fleet.hpp"
#include "models/serving/load_balancer/parameters.hpp"
#include "models/serving/load_balancer/sessions.hpp"
#include "sim/components/rpc/caller.hpp"
#include "sim/model/context.hpp"
#include "sim/model/obstacle.hpp"

namespace faultline::load_balancer {

class Backend {
 public:
  /// All must outlive the backend. `weights`: of its servers.
  Backend(Context& context, const Upstream& upstream, const Parameters& parameters,
          std::span<const double> weights);

  /// Begins to check the servers' health, if that is wanted.
  void start();
  /// Does the balancer's own work, and calls a server.
  Task<Response> serve(Request request);
  bool any_fit();
  /// Why a client's request finds no server, or why the balancer's own went to one that is away.
  Obstacle obstacle(const Inquiry& inquiry) const;
  void reconfigure();
  /// Whoever had opened this connection to the balancer has closed it.
  void hung_up(std::uint32_t connection);

 private:
  class Turn;

  std::optional<ServerNumber> choose(const Request& request, std::span<const ServerNumber> asked);
  std::optional<ServerNumber> choose_anew(std::uint64_t client,
                                          std::span<const ServerNumber> asked);
  std::span<const ServerNumber> avoided(std::span<const ServerNumber> asked);
  std::optional<ServerNumber> choose_rival(const Request& request,
                                           std::span<const ServerNumber> asked);
  std::uint64_t client_of(const Request& request) const;
  std::optional<std::uint64_t> bond_of(const Request& request) const;
  bool may_stay(ServerNumber server) const;
  void lose(const Request& request, ServerNumber server);
  void unbind(const Request& request);
  void answered(ServerNumber server, bool well, Duration took);
  void follow_registration();
  Task<> keep_checking(ServerNumber server);
  Task<Error> call_endpoint(ServerNumber server);
  void report_failed_endpoint(ServerNumber server, Time sent, Error error);
  Task<> readmit(ServerNumber server, Duration after);
  Time now() const { return context_.elapsed(); }

  Context& context_;
  const Upstream& upstream_;
  const Parameters& parameters_;
  const bool connections_;  ///< layer 4: the first request on a connection decides for all
  Fleet fleet_;
  BoundClients bound_;
  std::vector<Time> heard_;  ///< when each server last answered anybody
  /// When the latest request was sent that each server answered well within a check's timeout.
  std::vector<Time> served_;
  bool failed_open_ = false;                  ///< at the latest request
  std::optional<std::uint32_t> revision_;     ///< of the deployment, as last seen
  std::vector<std::uint32_t> registrations_;  ///< how often each server has been registered
  std::vector<ServerNumber> avoided_;         ///< what avoided() has returned
  std::vector<bool> retired_;                 ///< by a change or an autoscaler, which is no loss
  std::shared_ptr<std::vector<std::uint32_t>> in_flight_;  ///< by server: see Draining
  Caller caller_;
};

}  // namespace faultline::load_balancer
