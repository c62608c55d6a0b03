#include <chrono>
#include <string>

#include <fmt/format.h>

#include "models/caching/cache/cache.hpp"
#include "sim/core/period.hpp"

namespace faultline::cache {

using namespace std::chrono_literals;

const ParameterTable<Parameters>& Cache::parameters() {
  static const ParameterTable<Parameters> table{
      choice("contact", &Parameters::contact, "which node clients ask",
             {{"by_key", Contact::by_key,
               "the one that a hash of the key prefers: each holds its own part"},
              {"nearest", Contact::nearest, "the nearest: each holds what is read there"},
              {"random", Contact::random, "any"},
              {"round_robin", Contact::round_robin, "one after the other"}}),
      choice("reads", &Parameters::reads, "who asks the store for what is not here",
             {{"read_through", Reads::through, "the node, which is the clients' only way"},
              {"cache_aside", Reads::aside,
               "whoever wants to know, who leaves it here: a microservice with both upstream"}}),
      choice("writes", &Parameters::writes, "what becomes of a write",
             {{"write_around", Writes::around, "it goes to the store, and its entry is dropped"},
              {"write_through", Writes::through, "it goes to the store, then it is the entry"},
              {"write_back", Writes::back,
               "it is acknowledged at once and flushed later; a crash loses it"}}),
      integer("entries", &Parameters::entries,
              "how many entries a node holds; 10000 if `memory` is not given either")
          .between(1, 100'000'000),
      number("memory", &Parameters::memory, Unit::size,
             "how many bytes a node holds, each answer with 32 bytes besides its value")
          .between(1, 1e15),
      choice("eviction", &Parameters::eviction, "what is dropped to make room", eviction_choices()),
      duration("ttl", &Parameters::ttl, "how long an entry is good; for ever if it is not given")
          .above(0ns),
      number("ttl_jitter", &Parameters::ttl_jitter, Unit::fraction,
             "by what share of it `ttl` is shortened at most, for each entry at random"),
      duration("negative_ttl", &Parameters::negative_ttl,
               "how long it is good that there is no such key; 0s: not kept; `ttl` if not given"),
      duration("stale_while_revalidate", &Parameters::stale_while_revalidate,
               "for how long after it has expired an entry is still read, while it is asked for "
               "anew")
          .above(0ns),
      duration("stale_if_error", &Parameters::stale_if_error,
               "for how long after it has expired an entry is read if the store does not answer")
          .above(0ns),
      number("refresh_ahead", &Parameters::refresh_ahead, Unit::fraction,
             "the share of its time after which an entry that is read is asked for anew"),
      number("early_expiry", &Parameters::early_expiry, Unit::none,
             "XFetch's beta: how much before its time an entry expires, at random; 1 is the choice "
             "of its authors")
          .above(0.0),
      boolean("warm", &Parameters::warm,
              "whether it starts with what the workloads would have left in it, so that the hit "
              "ratio is steady from the start; by default it starts empty"),
      boolean("coalesce", &Parameters::coalesce,
              "whether misses of a key wait for the answer to the first of them"),
      boolean("invalidates", &Parameters::invalidates,
              "whether a node that has taken a write tells the others to drop their entry"),
      boolean("keeps_sessions", &Parameters::keeps_sessions,
              "whether an entry is a miss for a session that has seen more, as the store's tokens "
              "tell"),
      duration("flush_after", &Parameters::flush_after,
               "write_back: how long a write waits at most; 1s if it is not given")
          .above(0ns),
      integer("dirty_entries", &Parameters::dirty_entries,
              "write_back: keys whose writes wait at most; then all are flushed, and further ones "
              "written through; 1000 if it is not given")
          .between(1, 10'000'000),
      integer("filter_keys", &Parameters::filter_keys,
              "for how many keys there is a Bloom filter, which stops reads of keys that were "
              "never written; there is none if it is not given")
          .between(1, 1'000'000'000),
      number("filter_false_positives", &Parameters::filter_false_positives, Unit::fraction,
             "the share of such reads that pass the filter once it has so many keys")
          .between(1e-9, 0.5),
      integer("filter_hashes", &Parameters::filter_hashes,
              "places that each key has in the filter; if it is not given, as many as make it the "
              "smallest")
          .between(1, 100),
      period("summaries", &Parameters::summaries,
             "how often a node tells the others which entries it has; then who misses asks them "
             "before the store. Never if it is not given"),
      number("summary_bits", &Parameters::summary_bits, Unit::none,
             "bits an entry of the Bloom filter by which it does")
          .between(1, 100),
      integer(
          "summary_hashes", &Parameters::summary_hashes,
          "places that each entry has in it; if it is not given, as many as let the fewest keys "
          "pass by mistake: ln 2 times the bits")
          .between(1, 100),
      distribution("work", &Parameters::work, Unit::duration, "CPU time of a request"),
      included(&Parameters::call, call_parameters()),
  };
  return table;
}

namespace {

class Settler {
 public:
  Settler(Parameters& parameters, const ServiceView& service, Settlement& out)
      : parameters_(parameters), service_(service), out_(out) {}

  void settle() {
    check_place();
    check_lifetimes();
    if (parameters_.entries && parameters_.memory) {
      problem("memory", "the node is bounded by `entries` already (give one of them)");
    }
    const bool bounded = parameters_.entries || parameters_.memory || parameters_.passes_on;
    if (!bounded) parameters_.entries = 10'000;
    settle_write_back();
    settle_filter();
    check_summaries();
  }

 private:
  void problem(const std::string& parameter, const std::string& message) {
    out_.problems.push_back({parameter, message});
  }

  void check_place() {
    if (parameters_.reads == Reads::through) {
      if (service_.upstreams.empty()) {
        problem("upstream", "a cache needs a store behind it (name its service)");
      } else if (service_.upstreams.size() > 1) {
        problem("upstream", "a cache has one store behind it (name one)");
      }
      return;
    }
    if (!service_.upstreams.empty()) {
      problem("upstream",
              "a cache that stands aside asks nobody (let the service that uses it have both "
              "upstream, first the store, then the cache)");
    }
    const auto needs_store = [&](const char* parameter, bool given) {
      if (given) problem(parameter, "a cache that stands aside has no store (use read_through)");
    };
    needs_store("writes", parameters_.writes == Writes::back);
    needs_store("coalesce", parameters_.coalesce);
    needs_store("refresh_ahead", parameters_.refresh_ahead.has_value());
    needs_store("early_expiry", parameters_.early_expiry.has_value());
    needs_store("stale_while_revalidate", parameters_.stale_while_revalidate.has_value());
    needs_store("stale_if_error", parameters_.stale_if_error.has_value());
    needs_store("filter_keys", parameters_.filter_keys.has_value());
    needs_store("keeps_sessions", parameters_.keeps_sessions);
    needs_store("summaries", parameters_.summaries.has_value());
  }

  void check_lifetimes() {
    if (parameters_.ttl) return;
    const auto needs_ttl = [&](const char* parameter, bool given) {
      if (given) problem(parameter, "entries never expire (give a ttl)");
    };
    needs_ttl("ttl_jitter", parameters_.ttl_jitter > 0);
    needs_ttl("refresh_ahead", parameters_.refresh_ahead.has_value());
    needs_ttl("early_expiry", parameters_.early_expiry.has_value());
    needs_ttl("stale_while_revalidate", parameters_.stale_while_revalidate.has_value());
    needs_ttl("stale_if_error", parameters_.stale_if_error.has_value());
  }

  void settle_write_back() {
    if (parameters_.writes == Writes::back) {
      if (!parameters_.flush_after) parameters_.flush_after = 1s;
      if (!parameters_.dirty_entries) parameters_.dirty_entries = 1000;
      return;
    }
    const auto needs_back = [&](const char* parameter, bool given) {
      if (given) problem(parameter, "no write waits here (use write_back)");
    };
    needs_back("flush_after", parameters_.flush_after.has_value());
    needs_back("dirty_entries", parameters_.dirty_entries.has_value());
  }

  void check_summaries() {
    if (!parameters_.summaries) {
      if (parameters_.summary_hashes) {
        problem("summary_hashes", "there are no summaries (say how often: \"summaries\")");
      }
      return;
    }
    if (service_.nodes.size() == 1) {
      problem("summaries", "there is no other node to tell (give it more \"nodes\")");
    } else if (parameters_.contact == Contact::by_key) {
      problem("summaries", "no other node has what belongs to one (use contact: nearest)");
    } else if (!parameters_.entries) {
      problem("summaries", "a filter is made for so many keys (give \"entries\", not \"memory\")");
    }
  }

  void settle_filter() {
    if (!parameters_.filter_keys) {
      if (parameters_.filter_hashes) {
        problem("filter_hashes", "there is no filter (give \"filter_keys\")");
      }
      return;
    }
    if (service_.nodes.size() > 1) {
      problem("filter_keys",
              "each of several nodes would deny what others have written (use nodes: 1)");
      return;
    }
    const FilterShape shape = filter_shape(parameters_);
    out_.notes.push_back(fmt::format("its filter takes {} bytes and has {} hashes",
                                     (shape.places + 7) / 8, shape.hashes));
  }

  Parameters& parameters_;
  const ServiceView& service_;
  Settlement& out_;
};

}  // namespace

FilterShape filter_shape(const Parameters& parameters) {
  return FilterShape::for_keys(static_cast<std::uint64_t>(*parameters.filter_keys),
                               parameters.filter_false_positives, parameters.filter_hashes);
}

void Cache::settle(Parameters& parameters, const ServiceView& service, Settlement& out) {
  settle_calls(parameters.call, out);
  Settler(parameters, service, out).settle();
}

const Figures& Cache::figures() {
  static const Figures all(
      {&cache_hit, &cache_miss, &stale_hit, &miss_coalesced, &miss_filtered, &entry_borrowed,
       &asked_in_vain, &entry_refreshed, &entry_evicted, &entry_invalidated, &write_flushed},
      {{"hit_ratio", {&cache_hit}, {&cache_hit, &cache_miss}}});
  return all;
}

}  // namespace faultline::cache
