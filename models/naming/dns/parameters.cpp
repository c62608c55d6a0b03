#include <algorithm>

#include <fmt/format.h>

#include "models/naming/dns/dns.hpp"
#include "sim/components/rpc/weights.hpp"
#include "sim/model/unheeded.hpp"

namespace faultline::dns {

const ParameterTable<Parameters>& Dns::parameters() {
  static const ParameterTable<Parameters> table{
      boolean(
          "recursive", &Parameters::recursive,
          "whether it asks other name servers for its clients, and keeps what they say; else it "
          "knows the addresses behind it"),
      choice("answers", &Parameters::answers,
             "which addresses an answer has; those of a service in one region are a site",
             {{"all", Rule::all, "all, beginning with another one each time"},
              {"weighted", Rule::weighted, "those of one site, drawn by weight"},
              {"nearest", Rule::nearest,
               "those of the site that is nearest to whoever asks, the resolver of many clients "
               "perhaps"},
              {"failover", Rule::failover, "those of the first site where anybody is alive"}}),
      text(
          "weights", &Parameters::weights,
          "a number for each site, in the order of the upstream, as in \"9,1\"; all alike if it is "
          "empty"),
      duration("ttl", &Parameters::ttl, "how long others may keep an answer"),
      duration("negative_ttl", &Parameters::negative_ttl,
               "the same, if the answer is that there is no address"),
      included(&Parameters::check, health_parameters(), "check_"),
      boolean("fails_open", &Parameters::fails_open,
              "whether it names all if all are dead, since the fault may be in the checks; else it "
              "says that there is no address"),
      included(&Parameters::resolver, resolver_parameters()),
      included(&Parameters::client, resolver_parameters(), "client_"),
      distribution("work", &Parameters::work, Unit::duration, "CPU time of a lookup here"),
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
      return problem("upstream", "the name stands for nothing (name the service behind it)");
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
      problem("upstream", "a recursive one looks up one name (give a dns that is not recursive)");
    }
    if (parameters_.check.every) {
      problem("check_every", "it has no addresses of its own to check (let the dns behind it)");
    }
    refuse_unheeded(Dns::parameters(), &parameters_,
                    {"answers", "weights", "ttl", "negative_ttl", "check_timeout", "check_fall",
                     "check_rise", "fails_open"},
                    "it hands on what others say (say it of the dns behind it)", out_);
  }

  void check_records(std::ptrdiff_t names) {
    if (names != 0 && names != std::ssize(behind_)) {
      problem("upstream", "some of them are names and some are not (put a dns before these, too)");
    }
    for (const Upstream& upstream : behind_) {
      if (upstream.keeper == behind_.front().keeper) continue;
      problem("upstream", fmt::format("\"{}\" has other data than \"{}\" (clients would find now "
                                      "these and now those)",
                                      upstream.name, behind_.front().name));
    }
    if (!parameters_.weights.empty()) check_weights();
    if (!parameters_.check.every) {
      refuse_unheeded(Dns::parameters(), &parameters_,
                      {"check_timeout", "check_fall", "check_rise", "fails_open"},
                      "nobody is ever taken for dead (give check_every)", out_);
    } else if (parameters_.fails_open) {
      refuse_unheeded(Dns::parameters(), &parameters_, {"negative_ttl"},
                      "it never says that there is no address (with \"fails_open\": false it does)",
                      out_);
    }
    for (const char* name : {"timeout", "attempts", "least_ttl", "most_ttl", "serve_stale"}) {
      refuse_unheeded(Dns::parameters(), &parameters_, {name},
                      fmt::format("it asks no others and keeps no answers (say it of a recursive "
                                  "one, or of its clients: client_{})",
                                  name),
                      out_);
    }
  }

  void check_weights() {
    if (parameters_.answers != Rule::weighted) {
      return problem("weights", "only weighted answers heed them (set answers)");
    }
    const std::vector<std::uint32_t> sites = sites_of(behind_);
    const std::size_t count = *std::max_element(sites.begin(), sites.end()) + std::size_t{1};
    try {
      const std::vector<double> weights = read_weights(parameters_.weights, count, "sites");
      if (std::count(weights.begin(), weights.end(), 0.0) == std::ssize(weights)) {
        problem("weights", "no site would ever be named (give one a weight above 0)");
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
  static const Figures all({&lookup_hit, &lookup_miss, &stale_answer, &lookup_failed,
                            &negative_answer, &address_withdrawn, &address_returned},
                           {{"hit_ratio", {&lookup_hit}, {&lookup_hit, &lookup_miss}}});
  return all;
}

}  // namespace faultline::dns
