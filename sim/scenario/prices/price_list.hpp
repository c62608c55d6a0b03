// A price list: the built-in one (prices/aws.json), extended or replaced by a scenario's "prices".
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "sim/scenario/json/json.hpp"
#include "sim/scenario/prices/price.hpp"

namespace faultline {

inline constexpr const char* built_in_prices = "aws";
inline constexpr double hours_per_month = 730;
/// What cloud providers call a GB.
inline constexpr double bytes_per_billed_gb = 1024.0 * 1024 * 1024;

struct InstanceType {
  Price per_hour;
  int cores = 0;
  std::optional<double> memory;  ///< in bytes
  std::optional<double> uplink;  ///< sustained, in bytes a second
  std::string accelerator;
  std::int64_t accelerators = 0;
  /// The managed service that rents it out, if any: that row has the price of its disks, and
  /// replication within a region is free.
  std::string managed;
};

/// The tariff of a managed service. It bills the preset of the same name.
struct ManagedPrices {
  std::string model;           ///< it also bills services of this model that have no preset
  Json when = Json::object();  ///< Those services must have these parameter values.

  Price per_hour;       ///< for each region that the service is in
  Price per_zone_hour;  ///< for each zone
  Price per_gb_month;
  Price per_million_writes;
  Price per_million_reads;
  Price per_gb_processed;  ///< It applies to all traffic, in both directions.
  Price internet;          ///< if given, in place of the list's
  /// The price of data written through a CDN. If it is given, all other origin traffic is free.
  Price per_gb_to_origin;

  /// A write counts once for each unit of its size that is begun.
  std::optional<double> write_unit;
  /// Reads are counted like writes. If it is given, a scan is a read and a delete is a write.
  std::optional<double> read_unit;
  double stale_read_factor = 1;  ///< what a read counts if it may be stale
  /// For a model that declares its calls (Billing::calls), these are the rate metric of those
  /// events' bytes, and the number of calls per event that carry the bytes.
  std::string payload_metric;
  double payload_calls = 0;
  /// The parameter above whose size an upload is a write for each part, and two more to begin and
  /// to complete it; unless the parameters have the values of `whole_when`.
  std::string part_parameter;
  Json whole_when = Json::object();
  bool replicated = false;  ///< each of its regions bills all writes and all data

  std::string not_billed;  ///< what the vendor bills beside all this
};

/// What a scenario's own list gives.
struct OwnPrices {
  std::set<std::string> instance_types;
  std::set<std::string> managed;
  std::set<std::string> regions;  ///< Its prices name these regions.
  /// Single prices that it need not have given: "disk_per_gb_month", "managed/s3/per_gb_month".
  std::set<std::string> keys;
};

struct PriceList {
  std::string name;  ///< "{regions}" stands for those whose prices a bill uses
  std::string date;
  std::string currency;
  std::map<std::string, InstanceType> instance_types;
  std::map<std::string, ManagedPrices> managed;
  Price disk_per_gb_month;
  Price between_zones_per_gb;  ///< both ends together
  /// By the sender's region, or by a pair of regions: "us-east-1>us-east-2".
  Price between_regions_per_gb;
  Price internet;
  std::set<std::string> regions;  ///< The built-in list has prices for these.
  std::string home;               ///< the one that stands in for all others
  std::string not_billed;         ///< what no bill includes
  /// The bill is for the bytes that are stored at the end of this month.
  std::size_t storage_month = 12;
  OwnPrices own;
};

class Reading;
struct Located;

/// The list that "prices" gives; the built-in one if `at` is null. After a problem, what could be
/// read. `named_types`: the instance types that the scenario names, as it spells them.
PriceList read_price_list(Reading& reading, const Located* at,
                          const std::set<std::string>& named_types);

}  // namespace faultline
