// One price of a price list, which may differ by region and fall with the amount.
#pragma once

#include <limits>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace faultline {

struct Tier {
  double up_to = std::numeric_limits<double>::infinity();  ///< bytes or calls a month, from 0
  double price = 0;
};

/// A price in a group of regions, whose use counts together towards its tiers.
struct Rate {
  std::vector<std::string> regions;  ///< empty: all
  std::vector<Tier> tiers;           ///< ascending; the last has no limit

  /// What `amount` costs in a month, if prices are those of `unit` of it.
  double cost(double amount, double unit) const;
};

struct Price {
  /// A later one overrides an earlier one. The first stands in for regions that have none.
  std::vector<Rate> rates;

  bool given() const { return !rates.empty(); }
  /// Null unless a rate names the region.
  const Rate* named(std::string_view region) const;
  /// Zero if the price is not given.
  const Rate& in(std::string_view region) const;
  /// Returns the price of the first tier.
  double base(std::string_view region) const { return in(region).tiers.front().price; }
};

/// The prices that a bill has taken from another region.
class BorrowedPrices {
 public:
  /// The bill uses `price`, which is that of `item`, in `region`.
  void use(const Price& price, const std::string& region, const std::string& item);
  /// A sentence for each region. `known`: the regions that the list has any price for.
  std::vector<std::string> notes(const std::set<std::string>& known) const;

 private:
  /// By the region that lacks the price and the one that has it.
  std::map<std::pair<std::string, std::string>, std::set<std::string>> items_;
};

}  // namespace faultline
