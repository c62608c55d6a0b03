#include "sim/scenario/workload/operation_generator.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <tuple>

#include "sim/components/placement/tenants.hpp"

namespace faultline {
namespace {

/// A drawn number of things: the nearest whole number, at least `least`.
std::uint64_t whole(double drawn, std::uint64_t least) {
  constexpr double most = 1e15;
  if (!(drawn > static_cast<double>(least))) return least;
  return static_cast<std::uint64_t>(std::llround(std::min(drawn, most)));
}

bool writes(OperationKind kind) {
  return kind == OperationKind::put || kind == OperationKind::insert ||
         kind == OperationKind::read_modify_write;
}

}  // namespace

OperationGenerator::OperationGenerator(const WorkloadSettings& settings, std::uint64_t seed)
    : settings_(&settings),
      streams_{{seed, settings.name + "/keys"},
               {seed, settings.name + "/mix"},
               {seed, settings.name + "/sizes"},
               {seed, settings.name + "/contact"},
               {seed, settings.name + "/operands"}},
      keys_(settings.keys) {
  sum_mix();
}

[[gnu::noinline]] void OperationGenerator::follow(const WorkloadSettings& settings) {
  if (&settings == settings_) return;
  const auto fields = [](const KeySettings& keys) {
    return std::tuple(keys.kind, keys.count, keys.first, keys.exponent, keys.hot_key, keys.hot_keys,
                      keys.hot_operations, keys.away);
  };
  if (fields(settings.keys) != fields(settings_->keys)) keys_ = KeyChooser(settings.keys);
  settings_ = &settings;
  sum_mix();
}

void OperationGenerator::sum_mix() {
  double sum = 0;
  for (std::size_t kind = 0; kind < operation_kinds; ++kind) {
    cumulative_mix_[kind] = sum += std::max(0.0, settings_->mix[kind]);
  }
  for (const auto& endpoint : settings_->endpoints) sum += endpoint.weight;
  total_weight_ = sum;
}

void OperationGenerator::add_streams(StreamDigests& digests) const {
  digests[settings_->name + "/keys"] = streams_.keys.digest();
  digests[settings_->name + "/mix"] = streams_.mix.digest();
  digests[settings_->name + "/sizes"] = streams_.sizes.digest();
  digests[settings_->name + "/contact"] = streams_.contact.digest();
  digests[settings_->name + "/operands"] = streams_.operands.digest();
}

double OperationGenerator::records_per_operation() const {
  const double weights = total_weight_;
  const auto share = [&](OperationKind kind) {
    return weights > 0 ? settings_->mix[static_cast<std::size_t>(kind)] / weights : 0;
  };
  return 1 + 2 * share(OperationKind::read_modify_write) +
         (settings_->transaction.keys + settings_->transaction.writes) *
             share(OperationKind::transaction);
}

[[gnu::flatten]] OperationGenerator::Plan OperationGenerator::draw(
    Time intended, const TraceArrivals::Entry* entry, std::uint32_t region) {
  Plan plan{intended, 0, 0, streams_.contact.next(), 1, OperationKind::get, nil};
  if (entry != nullptr && entry->has_kind) {
    plan.kind = entry->kind;
    for (const auto& endpoint : settings_->endpoints) {
      if (endpoint.kind == plan.kind) plan.safe = endpoint.safe;
    }
  } else {
    draw_kind(plan);
  }
  if (entry != nullptr && entry->has_key) {
    plan.key = entry->key;
  } else if (plan.kind == OperationKind::insert) {
    plan.key =
        settings_->keys.tenants ? keys_.insert_for_tenant(streams_.keys) : keys_.insert(region);
  } else {
    plan.key = keys_.choose(streams_.keys, region);
  }
  if (plan.kind != OperationKind::get) draw_operands(plan, entry);
  return plan;
}

[[gnu::noinline]] void OperationGenerator::draw_operands(Plan& plan,
                                                         const TraceArrivals::Entry* entry) {
  if (plan.kind == OperationKind::add || plan.kind == OperationKind::remove) {
    plan.operand = 1 + streams_.operands.below(settings_->operands);
  } else if (writes(plan.kind) || (is_custom(plan.kind) && !plan.safe)) {
    plan.size = whole(settings_->value_size.sample(streams_.sizes), 0);
  } else if (plan.kind == OperationKind::scan) {
    plan.length = static_cast<std::uint32_t>(
        std::min<std::uint64_t>(whole(settings_->scan_length.sample(streams_.sizes), 1),
                                std::numeric_limits<std::uint32_t>::max()));
    const Key first = plan.key;
    turn_to_page(plan);
    if (const auto& tenants = settings_->keys.tenants) {
      tenants->confine_scan(first, plan.key, plan.length);
      plan.skip = static_cast<std::uint16_t>(std::min<std::uint32_t>(plan.skip, plan.length - 1));
    }
  }
  if (plan.kind == OperationKind::query) {
    plan.key = streams_.operands.below(settings_->query.values);
    plan.length = settings_->query.values;
  }
  if (plan.kind == OperationKind::transaction) {
    const bool recorded = entry != nullptr && entry->more_keys;
    plan.more_keys = recorded ? *entry->more_keys : draw_more_keys(plan.key);
    const auto keys = static_cast<std::uint32_t>(1 + plan.more_keys.size());
    plan.writes = std::min(settings_->transaction.writes, keys);
    if (recorded) plan.writes = entry->writes.value_or(plan.writes);
    plan.safe = plan.writes == 0 && settings_->transaction.is_routed_as_read;
    for (std::uint32_t i = 0; i < plan.writes; ++i) {
      plan.size += whole(settings_->value_size.sample(streams_.sizes), 0);
    }
  }
}

/// With a cursor, the client knows the key with which the page begins. With a page number, the
/// service has to count up to that key.
void OperationGenerator::turn_to_page(Plan& plan) {
  const std::uint64_t pages = whole(settings_->page.number.sample(streams_.sizes), 1) - 1;
  const std::uint64_t keys = pages * std::min(plan.length, longest_scan);
  if (settings_->page.by == PageSettings::By::cursor) {
    plan.key += keys;
  } else {
    plan.skip = static_cast<std::uint16_t>(std::min<std::uint64_t>(keys, longest_scan));
    plan.length += plan.skip;
  }
}

/// Draws a transaction's other keys, all different. If nearly all draws hit the same few keys,
/// their neighbours are used instead.
std::vector<Key> OperationGenerator::draw_more_keys(Key first) {
  constexpr int most_draws = 1000;
  const KeySettings& given = settings_->keys;
  const auto all =
      given.tenants ? given.tenants->owner(first) : Tenants::Tenant{given.first, given.count};
  std::vector<Key> keys{first};
  // With an odd count, the last key has the one before it.
  if (const Key partner = (first - all.first) ^ 1U;
      settings_->transaction.pairs == true && settings_->transaction.keys > 1)
    keys.push_back(partner < all.count ? all.first + partner : first - 1);
  for (int draws = 0; keys.size() < settings_->transaction.keys; ++draws) {
    const Key key = draws < most_draws
                        ? keys_.choose_beside(streams_.keys, first)
                        : all.first + (first - all.first + static_cast<Key>(draws)) % all.count;
    if (!std::ranges::contains(keys, key)) keys.push_back(key);
  }
  keys.erase(keys.begin());
  return keys;
}

void OperationGenerator::draw_kind(Plan& plan) {
  double point = streams_.mix.uniform() * total_weight_;
  if (point < cumulative_mix_.back()) {
    std::size_t kind = 0;
    while (point >= cumulative_mix_[kind]) ++kind;
    plan.kind = static_cast<OperationKind>(kind);
    return;
  }
  point -= cumulative_mix_.back();
  for (const auto& endpoint : settings_->endpoints) {
    plan.kind = endpoint.kind;
    plan.safe = endpoint.safe;
    point -= endpoint.weight;
    if (point < 0) return;
  }
}

}  // namespace faultline
