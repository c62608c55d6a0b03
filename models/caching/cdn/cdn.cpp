#include "models/caching/cdn/cdn.hpp"

namespace faultline::cdn {

cache::Parameters edge() {
  cache::Parameters usual;
  usual.contact = Contact::nearest;
  usual.writes = cache::Writes::around;
  usual.coalesce = true;
  usual.invalidates = true;
  return usual;
}

const ParameterTable<Parameters>& Cdn::parameters() {
  static const ParameterTable<Parameters> table{
      duration(
          "purge_takes", &Parameters::purge_takes,
          "how long after a write the other edges are told to drop what they hold; 150ms if it "
          "is not given"),
      included(&Parameters::cache, cache::Cache::parameters()),
  };
  return table;
}

void Cdn::settle(Parameters& parameters, const ServiceView& service, Settlement& out) {
  if (parameters.cache.reads == cache::Reads::aside) {
    out.problems.push_back({"reads", "clients know the edges alone (use read_through)"});
    return;
  }
  Cache::settle(parameters.cache, service, out);
  const bool purges = parameters.cache.invalidates && service.nodes.size() > 1;
  if (purges && !parameters.purge_takes) parameters.purge_takes = std::chrono::milliseconds(150);
  if (!purges && parameters.purge_takes) {
    out.problems.push_back({"purge_takes",
                            "no edge tells another to drop anything (invalidates: true, and "
                            "several nodes)"});
  }
}

const Figures& Cdn::figures() {
  static const Figures all = Cache::figures().by_region();
  return all;
}

void Cdn::invalidate_others(Key key) { spawn(purge(key)); }

Task<> Cdn::purge(Key key) {
  if (purge_takes_ > Duration::zero()) co_await sleep(purge_takes_);
  Cache::invalidate_others(key);
}

}  // namespace faultline::cdn
