// Which of several services behind gets a request, for whoever reads requests (*layer 7*). A
// scenario says it as rules, the first of which that fits decides:
//
//   "get scan -> readers, keys 0..999 -> hot shop, sessions 5% -> canary"
//
// A rule names kinds of operations (the method of an HTTP request), a range of keys (they stand for
// its path), or a share of the sessions (a header or a cookie: whoever is in it once always is). Of
// several such conditions all have to fit. Of a transaction the first key counts.
// A larger share contains a smaller one: of "sessions 5% -> a, sessions 15% -> b" b has a tenth.
//
// All have the same data in the end, since clients cannot know whom they have asked.
#pragma once

#include <bitset>
#include <cstdint>
#include <limits>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/model/catalog.hpp"
#include "sim/model/context.hpp"

namespace faultline {

class Routes {
 public:
  /// Where requests go that no rule is for.
  enum class Otherwise : std::uint8_t {
    first,  ///< to the first service
    dealt   ///< to any, but those for one key always to the same
  };

  /// One service, which gets everything.
  Routes() = default;
  /// Throws BadValue if the rules make no sense for these services.
  Routes(std::string_view rules, std::span<const Upstream> services,
         Otherwise otherwise = Otherwise::first);

  /// The position of the service that gets it.
  std::size_t choose(const Request& request) const {
    for (const Rule& rule : rules_) {
      if (rule.fits(request)) return rule.service;
    }
    return request.key % dealt_;
  }
  /// Whether the service at this position may get operations of this kind.
  bool may_get(std::size_t service, OperationKind kind) const;

 private:
  struct Rule {
    std::bitset<256> kinds;  ///< a bit for each; none: all
    Key first = 0;
    Key last = std::numeric_limits<Key>::max();
    double sessions = 1;
    std::size_t service = 0;

    bool is_for(OperationKind kind) const {
      return kinds.none() || kinds[static_cast<std::size_t>(kind)];
    }
    bool fits(const Request& request) const;
    /// Whether it decides for all operations of the kinds that it is for.
    bool takes_all() const {
      return first == 0 && last == std::numeric_limits<Key>::max() && sessions == 1;
    }
  };
  static Rule read(std::string_view text, std::span<const Upstream> services);

  std::vector<Rule> rules_;
  std::size_t dealt_ = 1;  ///< among so many services, what no rule is for
};

/// For a model's settle(): the routes by its parameter `routes`. What is wrong with them, or with
/// the services, becomes a problem.
Routes settle_routes(const std::string& rules, std::span<const Upstream> services,
                     Routes::Otherwise otherwise, Settlement& out);

}  // namespace faultline
