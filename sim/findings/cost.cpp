// A design's bill and its largest item.
#include "sim/findings/topics.hpp"

namespace faultline::findings {
namespace {

struct MonthlyCost {
  Measured monthly;
  std::string currency;
  bool before_resharding;
  std::string largest_item{};
  Measured largest = -1;
  FAULTLINE_FINDING("cost", monthly, currency, before_resharding, largest_item, largest)

  Finding text() const {
    return {fmt::format("{} costs {} {} a month, {} of it for {}.", before_resharding ? "Before the resharding it" : "It",
                        wording::number(monthly), currency, wording::whole_percent(largest / monthly), largest_item),
            Tone::plain, "cost"};
  }
};

}  // namespace

std::optional<Finding> finding_of_cost(const Summary& run) {
  const summary::Bill& bill = run.bill();
  if (!run.cost || !(bill.monthly > 0)) return std::nullopt;
  const auto is_resharded = [](const summary::Sharding& each) { return !each.reshardings.empty(); };
  MonthlyCost facts{bill.monthly, run.cost->currency, run.billed_phase() == "before" && std::ranges::any_of(run.diagnosis.sharding, is_resharded)};
  const auto consider = [&](const std::string& item, Measured amount) {
    if (amount > facts.largest) std::tie(facts.largest_item, facts.largest) = std::pair(item, amount);
  };
  consider("traffic to the internet", bill.internet);
  consider("traffic between zones", bill.between_zones);
  consider("traffic between regions", bill.between_regions);
  for (const Service& each : run.services) {
    const summary::Bill& own = each.phases[run.billed_phase()].cost;
    consider("the hosts of " + each.name, own.compute);
    consider("storage in " + each.name, own.storage);
    consider("requests to " + each.name, own.requests);
  }
  return finding(facts);
}

}  // namespace faultline::findings
