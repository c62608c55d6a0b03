#include "tools/faultline/summaries/cost_summary.hpp"

#include <array>
#include <cmath>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/experiment/findings/result_view.hpp"
#include "sim/summary/wording.hpp"

#include "tools/faultline/summaries/trial_summary.hpp"
#include "tools/faultline/terminal/terminal.hpp"

namespace faultline {
namespace {

const Json& bill_of(const Json& result, const Json& subject) {
  return member_at(subject, {"phases", billed_phase(result), "cost"});
}

std::string bill_table(const Json& result) {
  constexpr std::array<std::pair<const char*, const char*>, 7> items{
      {{"compute", "compute"},
       {"storage", "storage"},
       {"requests", "requests"},
       {"between_zones", "cross-zone"},
       {"between_regions", "cross-region"},
       {"internet", "internet"},
       {"monthly", "total"}}};
  terminal::Table table;
  table.add_column("", terminal::Table::Align::left);
  table.add_column("hosts", terminal::Table::Align::left);
  for (const auto& item : items) table.add_column(item.second);
  const auto add = [&](const std::string& name, const std::string& hosts, const Json& bill) {
    std::vector<std::string> row{"  " + name, hosts};
    for (const auto& item : items) {
      const double amount = number_at(bill, {item.first});
      row.push_back(amount < 0.005 ? "-" : money(amount));
    }
    table.add(std::move(row));
  };
  const Json& services = result["cost"]["hosts"];
  for (const auto& [name, hosts] : services.items()) {
    add(name, hosts.get<std::string>(), bill_of(result, result["services"][name]));
  }
  if (services.size() > 1) add("total", "", bill_of(result, result["workloads"].front()));
  table.drop_columns_of({"-"}, 2);
  return table.text();
}

std::string storage_line(const Json& result) {
  std::vector<std::string> parts;
  for (const auto& [name, hosts] : result["cost"]["hosts"].items()) {
    const Json& bill = bill_of(result, result["services"][name]);
    const double stored = number_at(bill, {"stored_bytes"});
    const double growth = number_at(bill, {"daily_growth_bytes"});
    if (!(stored > 0)) continue;
    parts.push_back(fmt::format("{} {}", name, wording::bytes(stored)));
    if (growth > 0) parts.back() += fmt::format(" (+{} on day 1)", wording::bytes(growth));
  }
  if (parts.empty()) return "";
  parts.front().insert(
      0, fmt::format("storage at the end of month {}: ", result["cost"]["storage_month"].dump()));
  return terminal::filled(parts, "; ");
}

}  // namespace

std::string money(double amount) {
  if (std::isnan(amount)) return "-";
  std::string text = fmt::format("{:.2f}", amount);
  for (std::size_t end = text.find('.'); end > 3 && end != std::string::npos; end -= 3) {
    text.insert(end - 3, ",");
  }
  return text;
}

double cost_of_design(const Json& result, const std::string& metric) {
  return number_at(bill_of(result, result["workloads"].front()), {metric});
}

std::string cost_summary(const Json& result, const Json* trials) {
  if (!result.contains("cost")) return "";
  const Json& about = result["cost"];
  const std::string amount =
      trials != nullptr
          ? plus_minus(bill_of(result, (*trials)["workloads"].front())["monthly"], as_count)
          : money(cost_of_design(result, "monthly"));
  std::string text =
      fmt::format("{}  {} {} a month", terminal::tinted("cost", terminal::Tone::strong), amount,
                  about["currency"].get<std::string>());
  if (const double each = cost_of_design(result, "per_million_requests"); !std::isnan(each)) {
    text += fmt::format(", {} per million requests", wording::rounded(each));
  }
  if (billed_phase(result) != "all") text += ", without faults";
  text += "\n" + bill_table(result) + storage_line(result);
  // Results of earlier releases have only the notes.
  const auto texts = [&](const char* key) { return about.value(key, std::vector<std::string>{}); };
  for (const char* key : {"notes", "borrowed_prices"}) {
    for (const std::string& note : texts(key)) text += terminal::paragraph(note);
  }
  text += terminal::paragraph(fmt::format("prices: {}, {}", about["prices"].get<std::string>(),
                                          about["date"].get<std::string>()));
  const std::vector<std::string> left_out = texts("not_billed");
  if (left_out.empty()) return text;
  return text + terminal::paragraph(fmt::format("not billed: {}", fmt::join(left_out, "; ")));
}

}  // namespace faultline
