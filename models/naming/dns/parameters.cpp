#include <algorithm>

#include <fmt/format.h>

#include "models/naming/dns/dns.hpp"
#include "sim/components/rpc/weights.hpp"
#include "sim/model/unheeded.hpp"

namespace faultline::dns {

const ParameterTable<Parameters>& Dns::parameters() {
  static const ParameterTable<Parameters> table{
      boolean("recursive", &Parameters::recursive,
              "act as a recursive resolver, which queries other name servers and caches their "
              "answers; otherwise it is authoritative for its upstreams"),
      choice("answers", &Parameters::answers,
             "routing policy: which addresses an answer lists; a site is the nodes of one service "
             "in one region",
             {{"all", Rule::all, "all addresses, rotated for each answer (round-robin DNS)"},
              {"weighted", Rule::weighted, "those of one site, picked at random by weight"},
              {"nearest", Rule::nearest,
               "those of the site nearest to the sender of the query, which may be a shared "
               "resolver (GeoDNS)"},
              {"failover", Rule::failover, "those of the first site that has a healthy server"}})
          .as(ParameterInfo::Role::site_policy),
      text("weights", &Parameters::weights,
           "one weight per site, in upstream order, as in \"9,1\"; equal weights if empty")
          .as(ParameterInfo::Role::site_weights),
      duration("ttl", &Parameters::ttl,
               "time to live: how long resolvers and clients may cache an answer"),
      duration("negative_ttl", &Parameters::negative_ttl,
               "time to live of an answer without addresses"),
      included(&Parameters::check, health_parameters(), "check_"),
      boolean(
          "fails_open", &Parameters::fails_open,
          "list all addresses when all fail their health checks; otherwise answer with no address"),
      included(&Parameters::resolver, resolver_parameters()),
      included(&Parameters::client, resolver_parameters(), "client_"),
      distribution("work", &Parameters::work, Unit::duration, "CPU time per lookup"),
  };
  return table;
}

namespace {

class Settler {
 public:
  Settler(const Parameters& parameters, const ServiceView& service, Settlement& out)
      : parameters_(parameters), behind_(service.upstreams), out_(out) {}

  void check() {
    if (behind_.empty()) {
      return problem("upstream", "a dns needs a service to resolve to (set upstream)");
    }
    const auto names = std::count_if(behind_.begin(), behind_.end(), is_name);
    if (parameters_.recursive) {
      check_resolver(names);
    } else {
      check_records(names);
    }
  }

 private:
  static bool is_name(const Upstream& upstream) { return upstream.resolver != nullptr; }

  void problem(const std::string& parameter, const std::string& message) {
    out_.problems.push_back({parameter, message});
  }

  void check_resolver(std::ptrdiff_t names) {
    if (names != 1 || behind_.size() != 1) {
      problem("upstream",
              "a recursive resolver needs exactly one upstream, a dns (name an authoritative dns)");
    }
    if (parameters_.check.every) {
      problem("check_every",
              "a recursive resolver has no addresses to check (set it on the authoritative dns)");
    }
    refuse_unheeded(Dns::parameters(), &parameters_,
                    {"answers", "weights", "ttl", "negative_ttl", "check_timeout", "check_fall",
                     "check_rise", "fails_open"},
                    "has no effect on a recursive resolver (set it on the authoritative dns)",
                    out_);
  }

  void check_records(std::ptrdiff_t names) {
    if (names != 0 && names != std::ssize(behind_)) {
      problem(
          "upstream",
          "the upstreams mix name servers with other services (put a dns in front of those too)");
    }
    for (const Upstream& upstream : behind_) {
      if (upstream.keeper == behind_.front().keeper) continue;
      problem("upstream", fmt::format("\"{}\" and \"{}\" serve different data, so clients would "
                                      "see either at random (put the same store behind both)",
                                      upstream.name, behind_.front().name));
    }
    if (!parameters_.weights.empty()) check_weights();
    if (!parameters_.check.every) {
      refuse_unheeded(Dns::parameters(), &parameters_,
                      {"check_timeout", "check_fall", "check_rise", "fails_open"},
                      "has no effect without health checks (set check_every)", out_);
    } else if (parameters_.fails_open) {
      refuse_unheeded(
          Dns::parameters(), &parameters_, {"negative_ttl"},
          "has no effect, because an answer always has addresses (set \"fails_open\": false)",
          out_);
    }
    for (const char* name : {"timeout", "attempts", "min_ttl", "max_ttl", "serve_stale"}) {
      refuse_unheeded(Dns::parameters(), &parameters_, {name},
                      fmt::format("has no effect on an authoritative server (set it on a recursive "
                                  "resolver, or set client_{} for the clients)",
                                  name),
                      out_);
    }
  }

  void check_weights() {
    if (parameters_.answers != Rule::weighted) {
      return problem("weights", "applies only to weighted answers (set answers: weighted)");
    }
    const std::vector<std::uint32_t> sites = sites_of(behind_);
    const std::size_t count = *std::max_element(sites.begin(), sites.end()) + std::size_t{1};
    try {
      const std::vector<double> weights = read_weights(parameters_.weights, count, "sites");
      if (std::count(weights.begin(), weights.end(), 0.0) == std::ssize(weights)) {
        problem("weights", "all weights are 0 (give at least one site a weight above 0)");
      }
    } catch (const BadValue& error) {
      problem("weights", error.what());
    }
  }

  const Parameters& parameters_;
  const std::vector<Upstream>& behind_;
  Settlement& out_;
};

}  // namespace

void Dns::settle(Parameters& parameters, const ServiceView& service, Settlement& out) {
  Settler(parameters, service, out).check();
}

const Figures& Dns::figures() {
  static const Figures all(
      {&lookup_hit, &lookup_miss, &stale_answer, &lookup_failed, &negative_answer,
       &address_withdrawn, &address_returned, &dead_address},
      {{"hit_ratio",
        {&lookup_hit},
        {&lookup_hit, &lookup_miss},
        MetricStyle{.unit = Unit::fraction, .chart = "Resolver cache hit ratio"}}});
  return all;
}

}  // namespace faultline::dns
