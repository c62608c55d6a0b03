// What is shown of a run, of its trials, of a comparison or of an experiment. The terminal, the
// report, the lab and Python only render it.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/findings/table.hpp"
#include "sim/summary/compared.hpp"

namespace faultline::findings {

/// A metric of one part of a chain, which the short screen shows beside what clients saw.
struct Gauge {
  std::string service, metric;
  std::string title;  ///< It is the heading of a column.
  FAULTLINE_FIELDS(service, metric, title)
};

/// The metric or the pool that shows what a setting or a part has done.
struct Effect {
  std::string service, metric, pool;
  std::string title;  ///< This clause is told if the metric is above zero. "{}" is its value.
  std::string
      otherwise;  ///< This one is told if it is zero, and one of `settings` was asked about.
  Names settings;
  bool answers_faults = false;  ///< That it did nothing is told only if a fault lay behind it.
  FAULTLINE_FIELDS(service, metric, pool, title, otherwise, settings, answers_faults)
};

struct PageSetup {
  Names phrases{};        ///< They describe the design, its load and its faults.
  std::string command{};  ///< It is empty if it was not recorded.
  std::vector<Gauge> gauges{};
  std::vector<Effect> clauses{};
  summary::TypedSettings typed{};  ///< comparison.json keeps them.
  Names faults{};                  ///< These phrases describe its faults and changes.
  Names asked{};     ///< These settings were typed. Each is a path, such as "services.app.retries".
  Names products{};  ///< Each sentence describes a product whose settings nobody has changed.
  FAULTLINE_FIELDS(phrases, command, gauges, clauses, faults, asked, products)
};

/// The share of requests that were served in equal steps of one run.
struct Timeline {
  struct Line {
    std::string label;
    std::vector<Measured> served;
    FAULTLINE_FIELDS(label, served)
  };
  struct Span {
    Measured from, to;       ///< The fault lasted between these seconds.
    std::string start, end;  ///< One word names each: "crash" and "restart".
    FAULTLINE_FIELDS(from, to, start, end)
  };
  /// The course of a harm that fails no request. It is drawn instead of the lines.
  struct Trend {
    std::string title, unit;
    std::vector<Measured> values;
    FAULTLINE_FIELDS(title, unit, values)
  };
  Measured from, to;
  std::vector<Line> lines{};   ///< The clients who were served least come first.
  std::vector<Span> faults{};  ///< The fault behind the worst episode comes first.
  std::optional<Trend> trend{};
  std::string name{};  ///< It labels the run where several are drawn.
  FAULTLINE_FIELDS(from, to, lines, faults, trend, name)
};

/// A statement that --verbose and the report add. It has either a text or clauses.
struct Note {
  std::string id;  ///< docs/reference/output/findings.md lists the IDs.
  std::string of;  ///< The workload or service that the note is about, if there is one.
  std::string text;
  Names clauses{};  ///< Semicolons join them, and the terminal breaks lines only between them.
  Tone tone = Tone::plain;
  FAULTLINE_FIELDS(id, of, text, clauses, tone)
};

using Notes = std::vector<Note>;

struct Page {
  std::string title{};  ///< A comparison has none.
  PageSetup setup{};
  Findings findings{};
  std::vector<Timeline> timelines{};
  std::optional<Table> bars{};  ///< Its one row is drawn if no timeline would show anything.
  Tables tables{};              ///< They belong to the short screen.
  Names remarks{};              ///< These sentences close the short screen.
  Tables details{};             ///< --verbose and the report add them.
  Names events{};               ///< These sentences say what the system did, where no finding has.
  Notes notes{};                ///< They accompany the details.
  std::optional<Table> bill{};  ///< A run has it if its scenario has prices.
  FAULTLINE_FIELDS(title, setup, timelines, bars, tables, events, remarks, details, notes, bill)
};

Page page_of_run(const summary::ComparedRun& run, const PageSetup& setup, bool with_details);
/// There is one set-up for each run.
Page page_of_comparison(const std::vector<summary::ComparedRun>& runs,
                        std::vector<PageSetup> setups,
                        const std::vector<summary::DifferingSetting>& settings, bool with_details);

}  // namespace faultline::findings
