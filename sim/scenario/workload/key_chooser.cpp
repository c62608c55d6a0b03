#include "sim/scenario/workload/key_chooser.hpp"

#include <algorithm>
#include <bit>
#include <cmath>

#include "sim/components/placement/tenants.hpp"
#include "sim/model/key_tags.hpp"

namespace faultline {
namespace {

/// log1p(x) / x and expm1(x) / x, continued to x = 0: they keep the hat exact for exponents near 1.
double log1p_over(double x) { return std::abs(x) > 1e-8 ? std::log1p(x) / x : 1 - x / 2; }
double expm1_over(double x) { return std::abs(x) > 1e-8 ? std::expm1(x) / x : 1 + x / 2; }

}  // namespace

Zipf::Zipf(std::uint64_t count, double exponent)
    : exponent_(exponent),
      one_minus_exponent_(1 - exponent),
      left_area_(hat_integral(1.5) - 1),
      acceptance_(2 - hat_integral_inverse(hat_integral(2.5) - weight(2))) {
  grow(count);
}

void Zipf::grow(std::uint64_t count) {
  count_ = std::max<std::uint64_t>(count, 1);
  right_area_ = hat_integral(static_cast<double>(count_) + 0.5);
}

/// The integral of x^-exponent, up to a constant: (x^(1-exponent) - 1) / (1-exponent), or log x.
double Zipf::hat_integral(double x) const {
  const double log_x = std::log(x);
  return expm1_over(one_minus_exponent_ * log_x) * log_x;
}

double Zipf::hat_integral_inverse(double area) const {
  const double t = std::max(-1.0, one_minus_exponent_ * area);  // rounding may go below its bound
  return std::exp(log1p_over(t) * area);
}

double Zipf::weight(double rank) const { return std::exp(-exponent_ * std::log(rank)); }

[[gnu::noinline]] std::uint64_t Zipf::draw(RandomStream& random) const {
  const auto last = static_cast<double>(count_);
  for (;;) {
    const double area = right_area_ + random.uniform() * (left_area_ - right_area_);
    const double x = hat_integral_inverse(area);
    const double rank = std::clamp(std::floor(x + 0.5), 1.0, last);
    if (rank - x <= acceptance_ || area >= hat_integral(rank + 0.5) - weight(rank)) {
      return static_cast<std::uint64_t>(rank);
    }
  }
}

Permutation::Permutation(std::uint64_t count) : count_(std::max<std::uint64_t>(count, 1)) {
  const auto bits = static_cast<unsigned>(std::bit_width(count_ - 1));
  half_bits_ = std::max(1U, (bits + 1) / 2);
}

[[gnu::noinline]] std::uint64_t Permutation::operator()(std::uint64_t index) const {
  constexpr std::uint64_t max_known = 16'384;
  if (index >= max_known) return walk(index);
  if (index >= known_.size()) known_.resize(to_size(index + 1), count_);
  if (known_[to_size(index)] == count_) known_[to_size(index)] = walk(index);
  return known_[to_size(index)];
}

std::uint64_t Permutation::walk(std::uint64_t index) const {
  const std::uint64_t mask = (std::uint64_t{1} << half_bits_) - 1;
  do {
    std::uint64_t left = index >> half_bits_;
    std::uint64_t right = index & mask;
    for (std::uint64_t round = 1; round <= 4; ++round) {
      const std::uint64_t mixed = left ^ (scatter((round << 48U) ^ right) & mask);
      left = right;
      right = mixed;
    }
    index = (left << half_bits_) | right;
  } while (index >= count_);
  return index;
}

std::size_t home_for(const KeySettings& keys, std::uint32_t region) {
  const auto own = std::ranges::find(keys.homes, region);
  return own == keys.homes.end() ? region % keys.homes.size()
                                 : static_cast<std::size_t>(own - keys.homes.begin());
}

KeyChooser::KeyChooser(const KeySettings& settings)
    : settings_(settings),
      count_(std::max<std::uint64_t>(settings.count, 1)),
      first_count_(count_),
      hot_(std::clamp<std::uint64_t>(
          static_cast<std::uint64_t>(std::llround(settings.hot_keys * static_cast<double>(count_))),
          1, count_)),
      zipf_(count_, settings.exponent),
      scattered_(count_) {
  // The ranges are cut as the geographic partitioner cuts them.
  for (std::size_t home = 0; settings.away && home < settings.homes.size(); ++home) {
    KeySettings range = settings;
    range.first += settings.count * home / settings.homes.size();
    range.count /= settings.homes.size();
    range.away.reset();
    ranges_.emplace_back(range);
  }
  if (!settings.tenants) return;
  for (const Tenants::Tenant& tenant : settings.tenants->all) {
    KeySettings range = settings;
    range.first = tenant.first;
    range.count = tenant.count;
    range.tenants.reset();
    ranges_.emplace_back(range);
  }
}

[[gnu::noinline]] std::size_t KeyChooser::choose_home(RandomStream& random,
                                                      std::uint32_t region) const {
  if (settings_.tenants)
    return settings_.tenants->of(settings_.first + random.below(first_count_)).value_or(0);
  const std::size_t homes = ranges_.size();
  const std::size_t own = home_for(settings_, region);
  if (settings_.homes[own] != region) return to_size(random.below(homes));
  return random.chance(*settings_.away) ? (own + 1 + to_size(random.below(homes - 1))) % homes
                                        : own;
}

Key KeyChooser::choose_beside(RandomStream& random, Key key) const {
  if (ranges_.empty()) return choose_here(random);
  if (settings_.tenants) return ranges_[settings_.tenants->of(key).value_or(0)].choose_here(random);
  std::size_t home = ranges_.size() - 1;
  while (home > 0 && ranges_[home].settings_.first > key) --home;
  if (key >= settings_.first + first_count_ && (key & home_tag_mask) != 0)
    home = to_size(tagged_home(key) % ranges_.size());
  return ranges_[home].choose_here(random);
}

Key KeyChooser::choose_among(RandomStream& random) const {
  switch (settings_.kind) {
    case KeySettings::Kind::uniform:
      return random.below(count_);
    case KeySettings::Kind::zipfian:
      return scattered_(zipf_.draw(random) - 1);
    case KeySettings::Kind::latest:
      return count_ - zipf_.draw(random);
    case KeySettings::Kind::hotspot:
      return choose_hotspot(random);
  }
  return 0;
}

[[gnu::noinline]] Key KeyChooser::choose_hotspot(RandomStream& random) const {
  const bool hot = hot_ == first_count_ || random.chance(settings_.hot_operations);
  return scattered_(hot ? random.below(hot_) : hot_ + random.below(first_count_ - hot_));
}

[[gnu::noinline]] Key KeyChooser::insert(std::uint32_t region) {
  Key key = settings_.first + count_++;
  KeyChooser* range = this;
  if (!settings_.homes.empty()) {
    const std::size_t home = home_for(settings_, region);
    if (!ranges_.empty()) range = &ranges_[home];
    range->tagged_.push_back(key |= home_tag(home));
    range->count_ = range->first_count_ + range->tagged_.size();
  }
  if (settings_.kind == KeySettings::Kind::latest) range->zipf_.grow(range->count_);
  return key;
}

Key KeyChooser::insert_for_tenant(RandomStream& random) {
  const std::size_t tenant = choose_home(random, no_region);
  KeyChooser& range = ranges_[tenant];
  range.insert();  // It counts the key, which must be unique among all tenants.
  return range.tagged_.emplace_back((settings_.first + count_++) | tenant_tag(tenant));
}

}  // namespace faultline
