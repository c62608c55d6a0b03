#include "sim/experiment/cap/answer.hpp"

#include <algorithm>

#include "sim/run/metrics/pacelc.hpp"

namespace faultline::cap {
namespace {

bool was_checked(const Survey& store) {
  return store.calm.write_latency.known() && store.guarantee != "unchecked" &&
         (store.calm.reads > 0 || !store.calm.verdict_of("linearizable"));
}

}  // namespace

bool Side::is_refused() const { return reads.steady < served || writes.steady < served; }

std::optional<summary::Verdict> Observed::verdict_of(const std::string& level) const {
  const auto found = std::ranges::find(verdicts, level, &Level::level);
  return found == verdicts.end() ? std::nullopt : std::optional(found->verdict);
}

bool Observed::is_consistent() const {
  return !has_lost() && !verdict_of("strong_eventual") &&
         (verdicts.empty() || verdicts.front().verdict != summary::Verdict::invalid);
}

const Row* Survey::anomalous() const {
  auto found = std::ranges::find_if(partitions, &Row::has_lost);
  if (found == partitions.end()) found = std::ranges::find_if_not(partitions, &Row::is_consistent);
  return found == partitions.end() ? nullptr : &*found;
}

const Row* Survey::refusing() const {
  for (const Row& row : partitions) {
    if (row.full && std::ranges::any_of(row.sides, &Side::is_refused)) return &row;
  }
  return nullptr;
}

Doubt Survey::doubt() const {
  if (refusing() == nullptr && !clients_on_all_sides) return Doubt::one_zone;
  if (!is_consistent()) return Doubt::none;
  if (!was_checked(*this)) return Doubt::unchecked;
  if (is_pair) return Doubt::pair;
  if (too_short) return Doubt::too_short;
  return refusing() == nullptr ? Doubt::no_choice : Doubt::none;
}

std::string Survey::cap_class() const {
  const std::string letter = pacelc().partition;
  return letter.empty() ? "undecided" : letter == "-" ? "neither" : letter + "P";
}

summary::Pacelc Survey::pacelc() const {
  summary::Pacelc letters;
  if (calm.stale_reads > 0 || !calm.is_consistent()) {
    letters.otherwise = "L";
  } else if (was_checked(*this) && !setup.broker) {
    letters.otherwise = "C";
  }
  if (doubt() != Doubt::none) return letters;
  const Row* const row = anomalous();
  const PartitionBehaviour behaviour{
      .served_every_side = refusing() == nullptr,
      .consistent = is_consistent(),
      .weakened = row != nullptr && (row->has_lost() || calm.is_consistent())};
  letters.partition = behaviour.measured();
  if (behaviour.by_abadi() != behaviour.measured())
    letters.partition_by_abadi = behaviour.by_abadi();
  return letters;
}

}  // namespace faultline::cap
