#include "tools/faultline/summaries/cap_summary.hpp"

#include <algorithm>
#include <vector>

#include <fmt/format.h>

#include "sim/experiment/findings/result_view.hpp"
#include "sim/summary/wording.hpp"

#include "tools/faultline/terminal/layout.hpp"
#include "tools/faultline/terminal/terminal.hpp"

namespace faultline {
namespace cap {
namespace {

using terminal::Table;
using Cells = std::vector<std::string>;

Table left_aligned(const Cells& headings) {
  Table table;
  for (const std::string& each : headings) table.add_column(each, Table::Align::left);
  return table;
}

std::string access_text(const Json& side, const char* kind) {
  return side.at(kind).is_null() ? "-" : string_at(side, {kind, "text"});
}

std::string time_text(const Json& time, const char* otherwise) {
  return time.is_null() ? otherwise : wording::duration(time.get<double>());
}

std::string guarantee_text(const Json& run) {
  const std::string name = string_at(run, {"guarantee"});
  if (name == "not_durable") return "durability violated";
  return name == "convergence" ? "eventual" : wording::in_words(name);
}

std::string count_text(const Json& count) {
  return count.is_number() ? wording::number(count.get<double>()) : "-";
}

std::string one_store(const Json& store) {
  std::string text;
  for (const Json& each : store.at("findings"))
    text += layout::wrap("- ", each.get<std::string>(), 2);
  text += layout::wrap(
      "",
      fmt::format("PACELC {}: {}.", string_at(store, {"pacelc"}), string_at(store, {"evidence"})),
      2);
  Table table = left_aligned(
      {"partition", "clients", "can read", "can write", "stale", "lost", "not violated"});
  for (const Json& row : store.at("partitions")) {
    // The last column has two lines, as most rows do.
    Cells afterwards{guarantee_text(row)};
    if (const Json& time = row.at("converged_after"); time != 0)
      afterwards.push_back(time.is_null() ? "did not converge"
                                          : "converged " + time_text(time, ""));
    const Json& sides = row.at("sides");
    for (std::size_t i = 0; i < std::max(sides.size(), afterwards.size()); ++i) {
      Cells cells(7);
      if (i == 0)
        cells = {string_at(row, {"name"}),          "", "", "", count_text(row.at("stale_reads")),
                 count_text(row.at("lost_writes")), ""};
      if (i < sides.size())
        std::ranges::copy(Cells{string_at(sides[i], {"name"}), access_text(sides[i], "reads"),
                                access_text(sides[i], "writes")},
                          cells.begin() + 1);
      if (i < afterwards.size()) cells.back() = afterwards[i];
      table.add(cells);
    }
  }
  return text + "\n" + table.text() + "\n";
}

/// A column for each store. Its first partition stands for the others.
std::string side_by_side(const Json& stores) {
  std::string text;
  Cells names{""};
  for (const Json& store : stores) {
    const Json& findings = store.at("findings");
    const std::size_t of_class = findings.size() - 2;  // the table stands for the last two
    for (std::size_t i = 0; stores.size() <= 4 && i < of_class; ++i)
      text += layout::wrap("- ", findings[i].get<std::string>(), 2);
    names.push_back(string_at(store, {"name"}));
  }
  Table table = left_aligned(names);
  const auto add = [&](const std::string& title, auto cell) {
    Cells cells{title};
    for (const Json& store : stores) cells.push_back(cell(store));
    table.add(cells);
  };
  const auto most = [](const char* metric) {
    return [metric](const Json& store) {
      Json highest;
      for (const Json& row : store.at("partitions")) highest = std::max(highest, row.at(metric));
      return count_text(highest);
    };
  };
  const auto blank = [](const Json&) { return ""; };
  add("CAP, PACELC",
      [](const Json& s) { return string_at(s, {"cap"}) + ", " + string_at(s, {"pacelc"}); });
  add("no partition", blank);
  for (const std::string kind : {"read", "write"}) {
    add("  " + kind + " latency",
        [&](const Json& s) { return time_text(s.at("calm").at(kind + "_latency"), "-"); });
  }
  add("  stale reads", [](const Json& s) {
    return wording::percent(number_at(s, {"calm", "stale_reads"}) /
                            std::max(1.0, number_at(s, {"calm", "reads"})));
  });
  add("first partition",
      [](const Json& s) { return string_at(s.at("partitions").front(), {"name"}); });
  for (const bool cut_off : {true, false}) {
    for (const char* kind : {"reads", "writes"}) {
      add(fmt::format("  {}: {}", cut_off ? "cut off" : "others", kind), [&](const Json& s) {
        const Json& sides = s.at("partitions").front().at("sides");
        return cut_off && sides.size() == 1
                   ? "-"
                   : access_text(cut_off ? sides.front() : sides.back(), kind);
      });
    }
  }
  add("worst partition", blank);
  add("  stale reads", most("stale_reads"));
  add("  lost writes", most("lost_writes"));
  add("  not violated", [](const Json& s) {
    return guarantee_text(s) + (s.at("guaranteed").is_null() ? "" : " (guaranteed)");
  });
  return text + (text.empty() ? "" : "\n") + table.text() + "\n";
}

}  // namespace
}  // namespace cap

std::string cap_summary(const Json& result, bool verbose) {
  const Json& stores = result.at("stores");
  std::string text = stores.size() > 1 ? cap::side_by_side(stores) : "";
  Json by_setup;
  for (const Json& store : stores) {
    if (verbose || stores.size() == 1) text += cap::one_store(store);
    by_setup[string_at(store, {"setup"})].push_back(store.at("name"));
  }
  for (const auto& [setup, names] : by_setup.items()) {
    text += layout::wrap(
        "",
        (by_setup.size() > 1 ? wording::listed(names.get<cap::Cells>()) + ": " : "") + setup + ".",
        2);
  }
  return text +
         layout::wrap("",
                      fmt::format("Counts are of all sides, at 10 requests/s per site and "
                                  "workload. \"Not violated\" is no guarantee.{}",
                                  stores.size() > 1 && !verbose ? " --verbose has all rows." : ""),
                      2);
}

}  // namespace faultline
