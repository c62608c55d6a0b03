// What stores have confirmed as sold, and the check no_overselling: no row gave out more than its
// stock. A key that one request can have for itself (a hold, or a put that branches on a miss) is a
// stock of one. The writes are atomic, so a store violates it only if it loses acknowledged writes,
// or if each region tests them by itself.
#pragma once

#include <cstdint>
#include <map>
#include <string_view>
#include <tuple>

#include "sim/model/registry.hpp"

namespace faultline::application {

inline constexpr Checker no_overselling{"no_overselling", [](const Model&) { return false; },
                                        nullptr};

inline constexpr EventKind item_sold =
    counter_metric("sold", {.chart = "Items sold", .headline = true});
inline constexpr EventKind item_oversold =
    counter_metric("oversold", {.headline = true, .better = MetricStyle::Better::less});

inline constexpr std::string_view tests_in_region = "tests a condition in the caller's region only";

/// The stock of one row, from when it was last full.
struct Stock {
  std::string_view seller;  ///< the service that reports on it
  bool is_claim = false;    ///< The stock is a single key.
  std::int64_t size = 0;
  std::int64_t returned = 0;
  std::int64_t applied = 0;   ///< The store has made this many decrements.
  std::int64_t sold = 0;      ///< It has confirmed this many of them.
  std::int64_t oversold = 0;  ///< It confirmed these when nothing was left.
  std::int64_t sold_out = 0;  ///< decrements that found nothing left
  Time last_sale{};
  bool is_regional = false;  ///< Each region tests conditions by itself.
};

class Sales {
 public:
  /// `store` must outlive the run. `origin`: see RowVersion.
  Stock& stock(std::string_view store, Key key, Value origin) {
    return stocks_[{store, key, origin}];
  }
  /// Whether there was still one to sell.
  static bool sell(Stock& stock, Time now);
  /// Adds the check and the findings of one service.
  void report(std::string_view seller, std::string_view caveat, MonitorReport& out) const;

 private:
  std::map<std::tuple<std::string_view, Key, Value>, Stock> stocks_;
};

}  // namespace faultline::application
