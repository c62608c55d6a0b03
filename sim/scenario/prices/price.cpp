#include "sim/scenario/prices/price.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace faultline {

double Rate::cost(double amount, double unit) const {
  double sum = 0;
  double below = 0;
  for (const Tier& tier : tiers) {
    const double reached = std::min(amount, tier.up_to);
    sum += (reached - below) / unit * tier.price;
    below = reached;
  }
  return sum;
}

const Rate* Price::named(std::string_view region) const {
  const auto found = std::find_if(rates.rbegin(), rates.rend(), [&](const Rate& rate) {
    return std::ranges::contains(rate.regions, region);
  });
  return found == rates.rend() ? nullptr : &*found;
}

const Rate& Price::in(std::string_view region) const {
  static const Rate free_of_charge{{}, {Tier{}}};
  if (!given()) return free_of_charge;
  const Rate* own = named(region);
  if (own == nullptr && !rates.front().regions.empty()) own = named(rates.front().regions.front());
  return own != nullptr ? *own : rates.front();
}

void BorrowedPrices::use(const Price& price, const std::string& region, const std::string& item) {
  if (!price.given() || price.rates.front().regions.empty() || price.named(region) != nullptr) {
    return;
  }
  items_[{region, price.rates.front().regions.front()}].insert(item);
}

std::vector<std::string> BorrowedPrices::notes(const std::set<std::string>& known) const {
  std::vector<std::string> sentences;
  sentences.reserve(items_.size());
  for (const auto& [regions, items] : items_) {
    const std::string what =
        known.contains(regions.first) ? fmt::format(" for {}", fmt::join(items, ", ")) : "";
    sentences.push_back(fmt::format("no prices{} in {}: those of {} are used", what, regions.first,
                                    regions.second));
  }
  return sentences;
}

}  // namespace faultline
