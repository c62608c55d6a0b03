// A resolver: finds the addresses behind a name, and keeps them for as long as the name's owner
// says.
//
//   Resolver resolver(endpoint, name);             // `name`: a service that knows addresses
//   std::optional<Addresses> found = resolver.kept();
//   if (!found) found = co_await resolver.ask(patience);
//   ... found->nodes() ...                         // none: there are none, or nobody could say
//
// A name server answers with addresses, or knows who knows more: then those are asked, and so on
// (RFC 1034, section 5.3.3). Every answer on the way is kept, so that the next time only what has
// expired is asked for again, from the last name server on that is still known.
//
// Nobody tells a resolver that an address has changed. For as long as it keeps the old one, that is
// where everybody goes who relies on it.
//
// Who loses patience with a question that is on its way goes without an answer, or with an old one
// (RFC 8767, section 5). The question stays on its way, for those who come after him.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "sim/components/replication/waiting.hpp"
#include "sim/core/parameters.hpp"
#include "sim/model/addresses.hpp"
#include "sim/model/context.hpp"

namespace faultline {

/// See resolver_parameters() for meanings, ranges and defaults in words.
struct ResolverSettings {
  Duration timeout = std::chrono::seconds(5);  ///< as resolv.conf(5) has it
  std::int64_t attempts = 2;
  Duration least_ttl{0};
  std::optional<Duration> most_ttl{};
  Duration serve_stale{0};
  /// Whom of those who are named its clients ask. The model of the name says it.
  Contact contact = Contact::in_order;
};
const ParameterTable<ResolverSettings>& resolver_parameters();

class Peers;

class Resolver {
 public:
  /// Precondition: name.resolver, by which it goes; that and `endpoint` must outlive the resolver.
  /// `turn`: where it begins among name servers that are equally near. `known`: may be null;
  /// resolvers that share it need not each wait for a name server that is down.
  Resolver(Endpoint& endpoint, const Upstream& name, std::uint64_t turn = 0, Peers* known = nullptr)
      : endpoint_(endpoint),
        settings_(*name.resolver),
        servers_(in_order(name.contact, name.nodes)),
        turn_(turn),
        known_(known) {}

  /// What it knows without asking, with the time that is left.
  std::optional<Addresses> kept() const;
  /// Asks for it anew, or waits with whoever does so already; for so long at most.
  Task<Addresses> ask(Duration patience = std::chrono::hours(1));
  /// Whom to ask of those that it finds.
  Contact contact() const { return settings_.contact; }

 private:
  /// What one of the name servers on the way has said.
  struct Record {
    Addresses answer;
    Time good_until{};
    Time stale_until{};  ///< better than nothing for so long
  };

  Task<> find_out();
  bool concludes(std::size_t step, const Addresses& answer);
  NodeOrder in_order(Contact rule, const std::vector<EndpointId>& servers) const;
  const NodeOrder& servers_to_ask(std::size_t step, std::optional<NodeOrder>& other) const;
  std::size_t first_step() const;
  void keep(std::size_t step, const Addresses& answer);
  Addresses in_need();
  Time now() const { return endpoint_.queue().now(); }

  Endpoint& endpoint_;
  const ResolverSettings& settings_;
  const NodeOrder servers_;  ///< the name's own
  std::uint64_t turn_;
  Peers* known_;
  /// The answers of the name's own servers, of those whom they have named, and so on.
  std::vector<Record> way_;
  bool asking_ = false;
  std::uint64_t questions_ = 0;  ///< so far
  Addresses latest_;
  WaitingLine<std::uint64_t> answered_;  ///< those who wait, each for the answer to one of them
};

}  // namespace faultline
