#include <algorithm>
#include <numeric>

#include <fmt/format.h>

#include "models/serving/load_balancer/hashes.hpp"
#include "models/serving/load_balancer/load_balancer.hpp"
#include "models/serving/load_balancer/loads.hpp"
#include "sim/components/rpc/weights.hpp"
#include "sim/core/period.hpp"

namespace faultline::load_balancer {

using namespace std::chrono_literals;

const ParameterTable<Parameters>& LoadBalancer::parameters() {
  static const ParameterTable<Parameters> table{
      choice("balances", &Parameters::balances, "what it decides on",
             {{"requests", Balances::requests, "each request: layer 7"},
              {"connections", Balances::connections,
               "a session's first request, for all that follow: layer 4"}}),
      choice("rule", &Parameters::rule, "which server it asks",
             {{"round_robin", RuleKind::round_robin, "all in turn"},
              {"weighted_round_robin", RuleKind::weighted_round_robin,
               "in turn, each as often in a row as it is heavy"},
              {"smooth_weighted_round_robin", RuleKind::smooth_weighted_round_robin,
               "the same shares, evenly spread"},
              {"random", RuleKind::random, "any, by weight"},
              {"random_choices", RuleKind::random_choices, "the less busy of two at random"},
              {"least_requests", RuleKind::least_requests,
               "the least busy; with connections, the one that has the fewest"},
              {"least_response_time", RuleKind::least_response_time,
               "of two at random the one whose answer is expected first (peak EWMA)"},
              {"hash", RuleKind::hash, "by the remainder of a hash: one client, one server"},
              {"bounded_ring", RuleKind::bounded_ring,
               "by consistent hashing, but past servers that are full"},
              {"maglev", RuleKind::maglev, "by Maglev's table: even, and few clients move"}}),
      text("weights", &Parameters::weights,
           "a number for each server, as in \"3,1,1\", for the rules that heed them; all alike if "
           "it is empty"),
      integer("choices", &Parameters::choices,
              "at how many servers random_choices and least_response_time look")
          .between(1, most_choices),
      duration("response_memory", &Parameters::response_memory,
               "how soon least_response_time forgets that a server was slow")
          .above(0ns),
      number("load_bound", &Parameters::load_bound, Unit::none,
             "the most that a server has under way, over the mean of all: bounded_ring")
          .between(1.01, 1000),
      choice("hash_by", &Parameters::hash_by, "what hash, bounded_ring and maglev keep together",
             {{"session", HashBy::session, "a client's requests"},
              {"key", HashBy::key, "requests for one key"}}),
      boolean("sticky", &Parameters::sticky,
              "whether a session stays with the server that had its first request"),
      period("idle_timeout", &Parameters::idle_timeout,
             "after what silence a session's server, or its connection, is forgotten"),
      text("routes", &Parameters::routes,
           "of several services behind it, which gets what, as in \"get scan -> readers, keys "
           "0..999 -> hot, sessions 5% -> canary\"; the first has everything else"),
      choice("prefer", &Parameters::prefer, "whose servers are asked first",
             {{"nobody", Prefer::nobody, "all are alike, wherever they are"},
              {"zone", Prefer::zone, "those of the balancer's zone, then of its region"},
              {"region", Prefer::region, "those of the balancer's region"}}),
      number("overprovisioning", &Parameters::overprovisioning, Unit::none,
             "how much more than their share the preferred servers can bear, before others help")
          .between(1, 100),
      included(&Parameters::check, health_parameters(), "check_"),
      duration("drain", &Parameters::drain,
               "how long sessions stay with a server that wants no new requests"),
      integer("eject_after", &Parameters::eject_after,
              "requests in a row that fail before a server is ejected; never if it is not given")
          .between(1, 1'000'000),
      duration("eject_for", &Parameters::eject_for,
               "for how long, the first time; twice as long the second time in a row, and so on")
          .above(0ns),
      number("most_ejected", &Parameters::most_ejected, Unit::fraction,
             "of all servers, so that some are left"),
      duration("slow_start", &Parameters::slow_start,
               "how long the weight of a server that is back grows to its full"),
      choice("pair", &Parameters::pair, "whom clients ask if there are several balancers",
             {{"active_active", Pair::active_active, "the nearest; in turn if several are"},
              {"active_passive", Pair::active_passive, "the first; the others when it fails"}}),
      distribution("work", &Parameters::work, Unit::duration, "CPU time of a request here"),
      included(&Parameters::call, call_parameters()),
  };
  return table;
}

namespace {

class Settler {
 public:
  Settler(Parameters& parameters, const ServiceView& service, Settlement& out)
      : parameters_(parameters), service_(service), out_(out) {}

  void check() {
    if (service_.upstreams.empty()) {
      return problem("upstream", "there is nothing to balance (name the service behind it)");
    }
    for (const Upstream& upstream : service_.upstreams) {
      if (upstream.resolver == nullptr) continue;
      problem("upstream", fmt::format("\"{}\" is a name, and no server to be balanced (name the "
                                      "service behind it)",
                                      upstream.name));
    }
    check_services();
    check_weights();
    if (parameters_.hash_by == HashBy::key && !keeps_clients(parameters_.rule)) {
      problem("hash_by", "the rule keeps nothing together (such as bounded_ring or maglev)");
    }
    if (parameters_.balances == Balances::connections) check_connections();
    check_bound_sessions();
    if (parameters_.rule == RuleKind::maglev) check_table();
  }

 private:
  void problem(const std::string& parameter, const std::string& message) {
    out_.problems.push_back({parameter, message});
  }

  void check_services() {
    if (service_.upstreams.size() > 1 && parameters_.routes.empty()) {
      problem("upstream",
              "it does not know which of them gets what (say so with \"routes\", or name one)");
    } else {
      parameters_.ways =
          settle_routes(parameters_.routes, service_.upstreams, Routes::Otherwise::first, out_);
    }
  }

  void check_weights() {
    const bool heeded = heeds_weights(parameters_.rule);
    if (!heeded && parameters_.slow_start > Duration::zero()) {
      problem("slow_start",
              "the rule knows no weights, and so no slow start (such as "
              "smooth_weighted_round_robin or least_requests)");
    }
    if (parameters_.weights.empty()) return;
    if (!heeded) {
      return problem("weights",
                     "the rule heeds no weights (such as smooth_weighted_round_robin or "
                     "least_requests)");
    }
    std::size_t servers = 0;
    for (const Upstream& upstream : service_.upstreams) servers += upstream.nodes.size();
    try {
      const std::vector<double> weights = read_weights(parameters_.weights, servers);
      auto first = weights.begin();
      for (const Upstream& upstream : service_.upstreams) {
        const auto last = first + static_cast<std::ptrdiff_t>(upstream.nodes.size());
        if (std::accumulate(first, last, 0.0) == 0) {
          problem("weights",
                  fmt::format("no server of \"{}\" would ever be asked (give one a weight "
                              "above 0)",
                              upstream.name));
        }
        first = last;
      }
    } catch (const BadValue& error) {
      problem("weights", error.what());
    }
  }

  /// On layer 4 nobody reads requests.
  void check_connections() {
    const auto needs_requests = [&](const char* parameter, const char* why) {
      problem(parameter, fmt::format("{} (balance requests, or leave it out)", why));
    };
    if (parameters_.call.retry.attempts > 1) {
      needs_requests("retry_attempts", "who balances connections cannot send a request again");
    }
    if (!parameters_.routes.empty()) {
      needs_requests("routes", "who balances connections cannot tell requests apart");
    }
    if (parameters_.hash_by == HashBy::key) {
      needs_requests("hash_by", "who balances connections does not see keys");
    }
  }

  void check_bound_sessions() {
    if (!parameters_.sticky && parameters_.balances != Balances::connections) return;
    const char* const why =
        "sessions keep to one server, so no other can be asked as well (leave it out)";
    if (parameters_.call.hedge_quantile) problem("hedge_quantile", why);
    if (parameters_.call.tie_after) problem("tie_after", why);
  }

  void check_table() {
    for (const Upstream& upstream : service_.upstreams) {
      if (upstream.nodes.size() <= MaglevTable::places) continue;
      problem("rule", fmt::format("Maglev's table has room for {} servers (not {})",
                                  MaglevTable::places, upstream.nodes.size()));
    }
  }

  Parameters& parameters_;
  const ServiceView& service_;
  Settlement& out_;
};

}  // namespace

void LoadBalancer::settle(Parameters& parameters, const ServiceView& service, Settlement& out) {
  settle_calls(parameters.call, out);
  Settler(parameters, service, out).check();
}

const Figures& LoadBalancer::figures() {
  static const Figures all({&server_lost, &server_ejected, &server_returned, &session_moved});
  return all;
}

}  // namespace faultline::load_balancer
