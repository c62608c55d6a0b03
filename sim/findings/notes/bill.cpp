// Tabulates the monthly bill, and says what it assumes.
#include <fmt/ranges.h>

#include "sim/core/lists.hpp"
#include "sim/findings/notes/notes.hpp"

namespace faultline::findings {
namespace {

using summary::Bill;

Cell money_cell(Measured amount) {
  return amount >= 0.005 ? Cell{wording::money(amount), amount} : Cell{"-", 0};
}

Names storage_clauses(const Summary& run) {
  Names clauses;
  for (const Service& each : run.services) {
    const Bill& bill = each.phases[run.billed_phase()].cost;
    if (!run.cost->hosts.contains(each.name) || !(bill.stored_bytes > 0)) continue;
    clauses.push_back(fmt::format("{} {}", each.name, wording::bytes(bill.stored_bytes)));
    if (bill.daily_growth_bytes > 0)
      clauses.back() += fmt::format(" (+{} on day 1)", wording::bytes(bill.daily_growth_bytes));
  }
  if (!clauses.empty())
    clauses[0].insert(0,
                      fmt::format("storage at the end of month {:g}: ", run.cost->storage_month));
  return clauses;
}

}  // namespace

std::optional<Table> bill_table(const Summary& run) {
  if (!run.cost) return std::nullopt;
  Table table{.id = "bill", .columns = {"hosts"}, .text_columns = {"hosts"}};
  std::vector<Bill> bills;
  for (const Service& each : run.services) {
    if (!run.cost->hosts.contains(each.name)) continue;
    table.rows.push_back({each.name, {{run.cost->hosts(each.name)}}});
    bills.push_back(each.phases[run.billed_phase()].cost);
  }
  if (bills.size() != 1) {
    table.rows.push_back({"total", {Cell{}}, "cost.monthly"});
    bills.push_back(run.bill());
  }
  for (const auto& [heading, item] : {std::pair{"compute", &Bill::compute},
                                      {"storage", &Bill::storage},
                                      {"requests", &Bill::requests},
                                      {"cross-zone", &Bill::between_zones},
                                      {"cross-region", &Bill::between_regions},
                                      {"internet", &Bill::internet},
                                      {"total", &Bill::monthly}})
    table.add_column(heading, collect(bills, [&](const Bill& of) { return money_cell(of.*item); }),
                     true);
  for (std::size_t i = 0; i < bills.size(); ++i) {
    const Measured price = bills[i].per_million_requests;
    table.put("per million requests", {price > 0 ? wording::rounded(price) : "-", price}, i);
  }
  return table;
}

void add_bill_notes(Notes& notes, const Summary& run) {
  const Summary::Prices& about = *run.cost;
  const Bill& bill = run.bill();
  std::string total = fmt::format(
      "{} {} a month",
      run.trials.known() ? interval_cell(bill.monthly, "none").text : wording::money(bill.monthly),
      about.currency);
  if (bill.per_million_requests.known())
    total += fmt::format(", {} per million requests", wording::rounded(bill.per_million_requests));
  if (run.billed_phase() != "all") total += ", without faults";
  if (about.steady_from > run.warmup || about.steady_to < run.duration)
    total += fmt::format(", as from {:.4g} s to {:.4g} s", about.steady_from, about.steady_to);
  NoteList{notes, "cost", ""}.add(total);

  const NoteList below{notes, "bill", ""};
  below.add_clauses(storage_clauses(run));
  if (about.one_off >= 0.005)
    below.add(fmt::format("one-off costs: {} {}", wording::money(about.one_off), about.currency));
  for (const Names* texts : {&about.notes, &about.borrowed_prices}) {
    for (const std::string& text : *texts) below.add(text);
  }
  below.add(fmt::format("prices: {}, {}", about.prices, about.date));
  if (!about.not_billed.empty())
    below.add(fmt::format("not billed: {}", fmt::join(about.not_billed, "; ")));
}

}  // namespace faultline::findings
