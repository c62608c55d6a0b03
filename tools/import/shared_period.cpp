#include "tools/import/shared_period.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <map>
#include <optional>
#include <set>

#include <fmt/format.h>

#include "sim/core/plain_text.hpp"
#include "sim/run/wording.hpp"

#include "tools/import/names.hpp"

namespace faultline::traces {
namespace {

constexpr std::size_t min_traces_for_period = 10;

struct Period {
  double from = std::numeric_limits<double>::infinity();
  double to = -std::numeric_limits<double>::infinity();
  std::size_t traces = 0;

  void add(double time) { *this = {std::min(from, time), std::max(to, time), traces + 1}; }
  double length() const { return to - from; }
  bool contains(double time) const { return time >= from && time <= to; }
};

/// The traces that begin at one service.
struct Entry {
  std::map<std::uint64_t, double> starts;  ///< They are keyed by the trace's id.
  std::map<Index, Period> files;
};

/// Returns nothing if the files do not differ in their rates, as those of a rotated log do not.
std::optional<Period> period_to_keep(Entry& entry) {
  std::erase_if(entry.files,
                [](const auto& each) { return each.second.traces < min_traces_for_period; });
  if (entry.files.size() < 2) return std::nullopt;
  Period shared = entry.files.begin()->second;
  Period shortest = shared;
  Period whole = shared;
  double covered = 0;
  for (const auto& [file, own] : entry.files) {
    shared = {std::max(shared.from, own.from), std::min(shared.to, own.to)};
    whole = {std::min(whole.from, own.from), std::max(whole.to, own.to)};
    if (own.length() < shortest.length()) shortest = own;
    covered += own.length();
  }
  const auto is_denser = [&](const Period& period, double factor) {
    const auto traces = static_cast<double>(std::ranges::count_if(
        entry.starts, [&](const auto& each) { return period.contains(each.second); }));
    const double expected = static_cast<double>(entry.starts.size()) * period.length() /
                            std::min(covered, whole.length());
    return period.length() > 0 && traces >= min_traces_for_period &&
           traces > std::max(factor * expected, expected + 3 * std::sqrt(expected));
  };
  if (is_denser(shared, 1.1)) return shared;
  // Downloads that were made one after the other may not overlap.
  return is_denser(shortest, 3) ? std::optional(shortest) : std::nullopt;
}

std::set<std::string> services_in(const std::deque<CompactSpan>& spans) {
  std::set<std::string> services;
  for (const CompactSpan& span : spans) services.insert(span.type->service);
  return services;
}

}  // namespace

void keep_shared_period(std::deque<CompactSpan>& spans, std::vector<std::string>& notes) {
  std::map<std::pair<std::string, bool>, Entry> entries;
  for (auto begin = spans.begin(), end = begin; begin != spans.end(); begin = end) {
    end = std::find_if(begin, spans.end(), [&](const CompactSpan& each) {
      return each.trace != begin->trace || each.busy != begin->busy;
    });
    const CompactSpan& root = *std::ranges::min_element(begin, end, {}, [](const CompactSpan& of) {
      return std::tuple(!of.has_start, of.parent != 0, of.start);
    });
    if (!root.has_start) continue;
    Entry& entry = entries[{root.type->service, root.busy}];
    entry.starts[root.trace] = root.start;
    for (auto each = begin; each != end; ++each) {
      if (each->id == root.id) entry.files[each->file].add(root.start);
    }
  }
  std::set<std::pair<std::uint64_t, bool>> outside;
  for (auto& [key, entry] : entries) {
    const std::optional<Period> period = period_to_keep(entry);
    if (!period) continue;
    const std::size_t before = outside.size();
    for (const auto& [trace, start] : entry.starts) {
      if (!period->contains(start)) outside.emplace(trace, key.second);
    }
    notes.push_back(
        fmt::format("The files cover different periods, so the requests to {} come from a period "
                    "of {}, without {} from other times.",
                    key.first, wording::duration(period->length()),
                    with_count(outside.size() - before, "trace")));
  }
  if (outside.empty()) return;
  std::set<std::string> lost = services_in(spans);
  std::erase_if(spans, [&](const auto& each) { return outside.contains({each.trace, each.busy}); });
  for (const std::string& each : services_in(spans)) lost.erase(each);
  note_names("Missing, since only those traces show them (export one period from all services)",
             lost, notes);
}

}  // namespace faultline::traces
