#include "sim/core/same_word.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "sim/core/plain_text.hpp"

namespace faultline {
namespace {

// Both sides are folded. docs/reference/input/scenarios.md lists them.
constexpr std::pair<std::string_view, std::string_view> word_synonyms[] = {
    {"read", "get"},
    {"reads", "get"},
    {"write", "put"},
    {"writes", "put"},
    {"update", "put"},
    {"postgresql", "postgres"},
    {"linearisable", "linearizable"},
    {"serialisable", "serializable"},
};

// The old and the present names of keys and choices. docs/reference/input/scenarios.md lists them.
constexpr std::pair<std::string_view, std::string_view> old_names[] = {
    {"most_operations", "max_operations"},
    {"most_sessions", "max_sessions"},
    {"most_ttl", "max_ttl"},
    {"least_ttl", "min_ttl"},
    {"client_most_ttl", "client_max_ttl"},
    {"client_least_ttl", "client_min_ttl"},
    {"most_hints", "max_hints"},
    {"most_ejected", "max_ejected"},
    {"most_open", "max_in_flight"},
    {"refusals", "rejection_rate"},
    {"most_records", "max_records"},
    {"most_news", "max_piggyback"},
    {"news_factor", "retransmit_multiplier"},
    {"helpers", "indirect_probes"},
    {"most_counted", "max_counters"},
    {"tell_every", "sync_interval"},
    {"ask_timeout", "counter_timeout"},
    {"most", "max_size"},
    {"least", "min_size"},
    {"start_up", "startup_time"},
    {"target_utilisation", "target_utilization"},
    {"outbid", "eager_prepare"},
    {"crowding", "wait_growth"},
    {"leaver", "leaving_shard"},
    {"moves_at_once", "move_concurrency"},
    {"remembers", "retention"},
    {"purge_takes", "purge_delay"},
    {"summaries", "summary_interval"},
    {"keeps_sessions", "session_consistency"},
    {"in_turn", "sequential"},
    {"at_once", "parallel"},
    {"apart", "local"},
    {"told", "synced"},
    {"asked", "central"},
    {"nobody", "none"},
    {"write_both", "dual_write"},
    {"optimised", "optimized"},
    {"levelled", "leveled"},
};

std::string folded_name(std::string_view name) {
  std::string folded;
  for (std::size_t i = 0; i < name.size(); ++i) {
    const bool before_digit = i + 1 < name.size() && name[i + 1] >= '0' && name[i + 1] <= '9';
    if (name[i] == '-' || name[i] == '_') {
      if (before_digit) folded += '-';
    } else if (name[i] != ' ') {
      folded += name[i];
    }
  }
  folded = in_lower_case(folded);
  for (const auto& [synonym, standard] : word_synonyms) {
    if (folded == synonym) return std::string(standard);
  }
  return folded;
}

std::string folded_path(std::string_view path) {
  std::string folded;
  for (std::size_t slash = path.find('/'); slash != path.npos; slash = path.find('/')) {
    folded += folded_name(path.substr(0, slash)) + '/';
    path.remove_prefix(slash + 1);
  }
  return folded + folded_name(path);
}

}  // namespace

bool same_word(std::string_view a, std::string_view b) { return folded_path(a) == folded_path(b); }

std::optional<std::string> word_meant(std::string_view word,
                                      std::span<const std::string> candidates) {
  if (std::ranges::contains(candidates, word)) return std::string(word);
  const std::string folded = folded_path(word);
  std::optional<std::string> meant;
  for (const std::string& candidate : candidates) {
    if (folded_path(candidate) != folded) continue;
    if (meant && *meant != candidate) return std::nullopt;
    meant = candidate;
  }
  return meant;
}

std::string upgraded_name(std::string_view name) {
  static const auto by_old_name = [] {
    std::map<std::string, std::string_view> all;
    for (const auto& [old_name, present] : old_names) all[folded_name(old_name)] = present;
    return all;
  }();
  const std::size_t begin = name.find_last_of("/.") + 1;
  const auto found = by_old_name.find(folded_name(name.substr(begin)));
  if (found == by_old_name.end()) return std::string(name);
  return std::string(name.substr(0, begin)).append(found->second);
}

std::optional<std::string> setting_meant(std::string_view word,
                                         std::span<const std::string> candidates) {
  if (auto meant = word_meant(word, candidates)) return meant;
  const std::string present = upgraded_name(word);
  for (const std::string& candidate : candidates) {
    const std::string own = upgraded_name(candidate);
    if ((own != candidate || present != word) && same_word(own, present)) return candidate;
  }
  return std::nullopt;
}

}  // namespace faultline
