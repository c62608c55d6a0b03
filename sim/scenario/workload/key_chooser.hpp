// Which key an operation is about: uniform, zipfian, latest or hotspot popularity.
//
// Popularity is scattered: the hottest keys are not neighbours, but always the same ones, whatever
// the seed, so that a hot key has the same home in all trials of a scenario.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/core/random.hpp"
#include "sim/core/to_size.hpp"
#include "sim/scenario/workload/settings.hpp"

namespace faultline {

/// Zipf's law: rank r in 1..n with probability proportional to 1/r^exponent. Exact and in constant
/// time and memory for any n, by rejection-inversion (Hörmann and Derflinger, "Rejection-inversion
/// to generate variates from monotone discrete distributions", ACM TOMACS 1996); n may grow between
/// draws.
class Zipf {
 public:
  /// `count` >= 1, `exponent` >= 0 (0: uniform).
  Zipf(std::uint64_t count, double exponent);

  std::uint64_t draw(RandomStream& random) const;
  void grow(std::uint64_t count);
  std::uint64_t count() const { return count_; }

 private:
  double hat_integral(double x) const;
  double hat_integral_inverse(double area) const;
  double weight(double rank) const;

  double exponent_;
  double one_minus_exponent_;
  double left_area_;   ///< hat_integral(1.5) - weight(1)
  double acceptance_;  ///< how far left of its rank a point is accepted without looking at weights
  std::uint64_t count_ = 0;
  double right_area_ = 0;  ///< hat_integral(count + 0.5)
};

/// A fixed permutation of 0..count-1 in bounded memory: a Feistel network over the next power of
/// four, walked until it lands inside (Black and Rogaway, "Ciphers with arbitrary finite domains",
/// 2002).
class Permutation {
 public:
  explicit Permutation(std::uint64_t count);
  std::uint64_t operator()(std::uint64_t index) const;

 private:
  std::uint64_t walk(std::uint64_t index) const;

  std::uint64_t count_;
  unsigned half_bits_ = 1;
  /// Of the first indexes, which are the popular ones; `count_` where it is not known yet.
  mutable std::vector<std::uint64_t> known_;
};

/// The home of the rows that a client in `region` adds. Precondition: the keys have homes.
std::size_t home_for(const KeySettings& keys, std::uint32_t region);

class KeyChooser {
 public:
  explicit KeyChooser(const KeySettings& settings);

  /// The key of the next operation, from the settings' first on. `uniform` and `latest` know keys
  /// that were inserted; `zipfian` and `hotspot` keep to those that were there from the start,
  /// whose popularity does not change.
  Key choose(RandomStream& random) const { return choose(random, no_region); }
  /// The same for a client in `region`, which matters if the keys have home regions.
  Key choose(RandomStream& random, std::uint32_t region) const {
    if (settings_.hot_key && random.chance(*settings_.hot_key)) return hottest();
    return (ranges_.empty() ? *this : ranges_[choose_home(random, region)]).choose_here(random);
  }
  /// A further key with the same home region or tenant as `key`.
  Key choose_beside(RandomStream& random, Key key) const;
  /// A new key, the next number after all others. Counts as present at once, so that choices do not
  /// depend on what becomes of the insert. If the keys have homes, it is tagged with the client's.
  Key insert(std::uint32_t region = no_region);
  /// A new key for a tenant that is drawn by its share. Precondition: the keys have tenants.
  Key insert_for_tenant(RandomStream& random);
  std::uint64_t count() const { return count_; }

 private:
  static constexpr std::uint32_t no_region = ~std::uint32_t{0};

  /// Returns the position of the range that the request is for.
  std::size_t choose_home(RandomStream& random, std::uint32_t region) const;
  Key choose_here(RandomStream& random) const {
    const std::uint64_t index = choose_among(random);
    return index < first_count_ || tagged_.empty() ? settings_.first + index
                                                   : tagged_[to_size(index - first_count_)];
  }
  /// The most popular key of a Zipf distribution, in the first range.
  Key hottest() const {
    return ranges_.empty() ? settings_.first + scattered_(0) : ranges_.front().hottest();
  }
  Key choose_among(RandomStream& random) const;
  Key choose_hotspot(RandomStream& random) const;

  KeySettings settings_;
  std::uint64_t count_;
  std::uint64_t first_count_;  ///< This is the count before any insert.
  std::uint64_t hot_;
  Zipf zipf_;
  Permutation scattered_;
  std::vector<KeyChooser> ranges_;  ///< Each tenant has a chooser, as has each home with `away`.
  std::vector<Key> tagged_;         ///< These are the inserted keys, if they have tags.
};

}  // namespace faultline
