#include "sim/experiment/sweep/tables.hpp"

#include <map>

#include <SQLiteCpp/Savepoint.h>
#include <fmt/format.h>

#include "sim/experiment/refuse.hpp"
#include "sim/scenario/json/strict.hpp"

namespace faultline {
namespace {

// Explained in tables.hpp and in docs/reference/tools/sweeps.md.
constexpr const char* schema = R"(
CREATE TABLE sweep (name TEXT PRIMARY KEY, value TEXT NOT NULL) WITHOUT ROWID;
CREATE TABLE points (point INTEGER PRIMARY KEY, status TEXT NOT NULL, trials INTEGER NOT NULL,
  summary TEXT);
CREATE TABLE parameters (point INTEGER, pointer TEXT, name TEXT NOT NULL, value TEXT NOT NULL,
  number REAL, unit TEXT, PRIMARY KEY (point, pointer)) WITHOUT ROWID;
CREATE TABLE runs (run INTEGER PRIMARY KEY, point INTEGER NOT NULL, trial INTEGER NOT NULL,
  seed INTEGER NOT NULL, status TEXT NOT NULL, error TEXT, expectations_met INTEGER, digest TEXT);
CREATE TABLE metrics (run INTEGER, kind TEXT, subject TEXT, phase TEXT, metric TEXT, value REAL,
  PRIMARY KEY (run, kind, subject, phase, metric)) WITHOUT ROWID;
CREATE TABLE checks (run INTEGER, name TEXT, verdict TEXT NOT NULL, PRIMARY KEY (run, name))
  WITHOUT ROWID;
CREATE TABLE expectations (run INTEGER, position INTEGER, text TEXT NOT NULL, met INTEGER NOT NULL,
  PRIMARY KEY (run, position)) WITHOUT ROWID;
CREATE TABLE estimates (point INTEGER, kind TEXT, subject TEXT, phase TEXT, metric TEXT, value REAL,
  low REAL, high REAL, trials INTEGER NOT NULL,
  PRIMARY KEY (point, kind, subject, phase, metric)) WITHOUT ROWID;
)";

/// Tells builds of one version apart. To be raised when metrics are added or results corrected.
constexpr int results_revision = 48;

/// Of which kinds the tables hold every figure; those of hosts and links are in the summaries.
constexpr std::pair<const char*, const char*> kinds[] = {{"workloads", "workload"},
                                                         {"services", "service"}};

/// Calls `hear(kind, subject, phase, metric, figure)` for every figure of a result or a summary;
/// `is_figure` says what is one.
template <class IsFigure, class Hear>
void each_figure(const Json& measured, const IsFigure& is_figure, const Hear& hear) {
  for (const auto& [plural, kind] : kinds) {
    if (!measured.contains(plural)) continue;
    for (const auto& [subject, figures] : measured[plural].items()) {
      for (const auto& [phase, of_phase] : figures["phases"].items()) {
        const std::function<void(const std::string&, const Json&)> visit =
            [&, &subject = subject, &phase = phase, &kind = kind](const std::string& metric,
                                                                  const Json& node) {
              if (is_figure(node)) {
                hear(std::string(kind), subject, phase, metric, node);
              } else if (node.is_object()) {
                for (const auto& [key, below] : node.items()) {
                  visit(metric.empty() ? key : metric + "." + key, below);
                }
              }
            };
        visit("", of_phase);
      }
    }
  }
}

bool is_estimate(const Json& node) { return node.is_object() && node.contains("trials"); }

/// "/scenario/duration: "60s" before, now "30s"" of the first place that differs.
std::string first_difference(const Json& before, const Json& now) {
  const auto plain_before = nlohmann::json::parse(before.dump());
  const auto plain_now = nlohmann::json::parse(now.dump());
  const auto patch = nlohmann::json::diff(plain_before, plain_now);
  if (patch.empty()) return "the order of its keys";
  nlohmann::json::json_pointer at(patch[0]["path"].get<std::string>());
  if (!at.empty() && at.back() == "-") at.pop_back();  // an array has grown
  const auto there = [&](const nlohmann::json& in) {
    return in.contains(at) ? in.at(at).dump() : std::string("nothing");
  };
  return fmt::format("{} was {}, now {}", at.to_string(), there(plain_before), there(plain_now));
}

[[noreturn]] void refuse_to_resume(const std::string& path, const std::string& why) {
  refuse(path, "cannot resume: " + why + " (undo that, or start a new sweep in another --out)");
}

bool is_plain_number(const Json& node) { return node.is_number(); }

}  // namespace

std::string this_version() { return fmt::format("{}, revision {}", version, results_revision); }

std::string sweep_fact(const SQLite::Database& database, const char* name) {
  SQLite::Statement ask = prepare(database, "SELECT value FROM sweep WHERE name = ?", {name});
  return ask.executeStep() ? ask.getColumn(0).getString() : "";
}

std::string begun_by(const SQLite::Database& database) {
  const std::string revision = sweep_fact(database, "revision");
  return sweep_fact(database, "faultline") + (revision.empty() ? "" : ", revision " + revision);
}

std::vector<ChangedFigure> changed_figures(const SQLite::Database& database, std::uint64_t run,
                                           const Trial& trial) {
  std::map<std::string, Json> now;
  each_figure(trial.measured, is_plain_number,
              [&](const std::string& kind, const std::string& subject, const std::string& phase,
                  const std::string& metric, const Json& value) {
                now[fmt::format("{} of {} {}, {}", metric, kind, subject, phase)] = value;
              });
  for (const auto& [name, verdict] : trial.verdicts.items()) now["check " + name] = verdict;
  SQLite::Statement stored = prepare(
      database,
      "SELECT metric, metric || ' of ' || kind || ' ' || subject || ', ' || phase, value FROM "
      "metrics WHERE run = ?1 UNION ALL SELECT 'check ' || name, 'check ' || name, verdict FROM "
      "checks WHERE run = ?1",
      {run});
  std::vector<ChangedFigure> changed;
  while (stored.executeStep()) {
    const Json& value = now[stored.getColumn(1).getString()];
    if (value == column_value(stored, 2)) continue;
    changed.push_back(
        {stored.getColumn(0).getString(),
         fmt::format("{}: {}, now {}", stored.getColumn(1).getString(),
                     column_value(stored, 2).dump(), value.is_null() ? "nothing" : value.dump())});
  }
  return changed;
}

const char* base_unit(Unit unit) {
  switch (unit) {
    case Unit::duration:
      return "s";
    case Unit::size:
      return "B";
    case Unit::bandwidth:
      return "B/s";
    case Unit::rate:
      return "1/s";
    case Unit::fraction:
      return "1";
    case Unit::none:
      break;
  }
  return nullptr;
}

Json number_of_value(const Json& value) {
  if (value.is_number()) return value;
  if (!value.is_string()) return nullptr;
  const auto text = value.get<std::string>();
  const Unit unit = common_unit({text});
  return unit == Unit::none ? Json(nullptr) : Json(parse_quantity(text, unit));
}

SweepTables::SweepTables(const std::string& path, int flags, const SweepPlan& plan)
    : database_(open_database(path, flags)), plan_(&plan) {}

SweepTables SweepTables::create(const std::string& path, const SweepPlan& plan) {
  SweepTables tables(path, SQLite::OPEN_READWRITE | SQLite::OPEN_CREATE, plan);
  SQLite::Transaction transaction(tables.database_);
  tables.database_.exec(schema);
  prepare(tables.database_,
          "INSERT INTO sweep VALUES ('faultline', ?), ('revision', ?), ('plan', ?), "
          "('scenario', ?), ('points', ?), ('trials', ?)",
          {version, results_revision, plan.json().dump(), plan.base().name, plan.points(),
           plan.trials()})
      .exec();
  transaction.commit();
  return tables;
}

SweepTables SweepTables::resume(const std::string& path, const SweepPlan& plan) {
  SweepTables tables(path, SQLite::OPEN_READWRITE, plan);
  Json before;
  if (tables.database_.tableExists("sweep"))
    before = parse_or_discard(sweep_fact(tables.database_, "plan"));
  if (!before.is_object()) refuse_to_resume(path, "it contains no sweep plan");
  const Json now = plan.json();
  before = plan.upgraded(before);
  if (before != now) refuse_to_resume(path, first_difference(before, now));
  tables.note_other_version();
  return tables;
}

void SweepTables::note_other_version() {
  if (begun_by(database_) == this_version()) return;
  const auto settled = static_cast<std::uint64_t>(
      database_.execAndGet("SELECT count(*) FROM points WHERE status IN ('done', 'left out')")
          .getInt64());
  // A search summarises its points only at its end.
  if (settled >= (plan_->question().is_null() ? plan_->points() : 1)) return;
  prepare(database_, "INSERT OR REPLACE INTO sweep VALUES ('resumed_by', ?)", {this_version()})
      .exec();
}

void SweepTables::open_point(std::uint64_t point, const char* status) {
  prepare(database_, "INSERT OR IGNORE INTO points VALUES (?, ?, 0, NULL)", {point, status}).exec();
  SQLite::Statement parameter(database_,
                              "INSERT OR IGNORE INTO parameters VALUES (?, ?, ?, ?, ?, ?)");
  const std::vector<Json> values = plan_->values(point);
  for (std::size_t i = 0; i < values.size(); ++i) {
    const Json number = number_of_value(values[i]);
    const char* unit =
        values[i].is_string() ? base_unit(common_unit({values[i].get<std::string>()})) : nullptr;
    rebind(parameter, {point, plan_->settings().axes[i].pointer(), plan_->names()[i],
                       values[i].dump(), number, unit == nullptr ? Json() : Json(unit)})
        .exec();
  }
}

void SweepTables::settle_status(std::uint64_t point) {
  prepare(database_,
          "UPDATE points SET status = CASE WHEN EXISTS (SELECT 1 FROM runs WHERE point = ?1 AND "
          "status = 'failed') THEN 'failed' WHEN summary IS NULL THEN 'open' ELSE 'done' END "
          "WHERE point = ?1",
          {point})
      .exec();
}

void SweepTables::insert_metrics(std::uint64_t run, const Json& measured) {
  SQLite::Statement insert(database_, "INSERT INTO metrics VALUES (?, ?, ?, ?, ?, ?)");
  each_figure(measured, is_plain_number,
              [&](const std::string& kind, const std::string& subject, const std::string& phase,
                  const std::string& metric, const Json& value) {
                rebind(insert, {run, kind, subject, phase, metric, value}).exec();
              });
}

void SweepTables::record_run(const SweepTask& task, const Trial& trial) {
  SQLite::Savepoint savepoint(database_, "part");
  open_point(task.point, "open");
  forget_run(task.number);
  bool met = true;
  SQLite::Statement expectation(database_, "INSERT INTO expectations VALUES (?, ?, ?, ?)");
  for (std::size_t i = 0; i < trial.expectations.size(); ++i) {
    const bool this_one = trial.expectations[i]["met"].get<bool>();
    met = met && this_one;
    rebind(expectation, {task.number, i, trial.expectations[i]["text"], this_one ? 1 : 0}).exec();
  }
  prepare(database_, "INSERT INTO runs VALUES (?, ?, ?, ?, 'done', NULL, ?, ?)",
          {task.number, task.point, task.trial, trial.seed, met ? 1 : 0, trial.digest})
      .exec();
  insert_metrics(task.number, trial.measured);
  SQLite::Statement check(database_, "INSERT INTO checks VALUES (?, ?, ?)");
  for (const auto& [name, verdict] : trial.verdicts.items()) {
    rebind(check, {task.number, name, verdict}).exec();
  }
  settle_status(task.point);
  savepoint.release();
}

void SweepTables::record_failure(const SweepTask& task, std::uint64_t seed,
                                 const std::string& error) {
  SQLite::Savepoint savepoint(database_, "part");
  open_point(task.point, "failed");
  forget_run(task.number);
  prepare(database_, "INSERT INTO runs VALUES (?, ?, ?, ?, 'failed', ?, NULL, NULL)",
          {task.number, task.point, task.trial, seed, error})
      .exec();
  settle_status(task.point);
  savepoint.release();
}

void SweepTables::record_summary(std::uint64_t point, std::uint64_t trials, const Json& summary) {
  SQLite::Savepoint savepoint(database_, "part");
  prepare(database_, "DELETE FROM estimates WHERE point = ?", {point}).exec();
  SQLite::Statement insert(database_, "INSERT INTO estimates VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)");
  each_figure(summary, is_estimate,
              [&](const std::string& kind, const std::string& subject, const std::string& phase,
                  const std::string& metric, const Json& estimate) {
                rebind(insert, {point, kind, subject, phase, metric, estimate["value"],
                                estimate["low"], estimate["high"], estimate["trials"]})
                    .exec();
              });
  prepare(database_, "UPDATE points SET trials = ?2, summary = ?3 WHERE point = ?1",
          {point, trials, summary.dump()})
      .exec();
  settle_status(point);
  savepoint.release();
}

void SweepTables::record_left_out(const std::set<std::uint64_t>& points) {
  SQLite::Savepoint savepoint(database_, "part");
  for (const std::uint64_t point : points) open_point(point, "left out");
  savepoint.release();
}

void SweepTables::forget_run(std::uint64_t run) {
  for (const char* table : {"runs", "metrics", "checks", "expectations"}) {
    prepare(database_, fmt::format("DELETE FROM {} WHERE run = ?", table), {run}).exec();
  }
}

void SweepTables::forget_failures() {
  SQLite::Savepoint savepoint(database_, "part");
  database_.exec("DELETE FROM runs WHERE status = 'failed'");
  database_.exec(
      "UPDATE points SET status = CASE WHEN summary IS NULL THEN 'open' ELSE 'done' END WHERE "
      "status = 'failed'");
  savepoint.release();
}

bool SweepTables::is_done(std::uint64_t run) const {
  return prepare(database_, "SELECT 1 FROM runs WHERE run = ? AND status = 'done'", {run})
      .executeStep();
}

std::string SweepTables::status_of_point(std::uint64_t point) const {
  SQLite::Statement ask = prepare(database_, "SELECT status FROM points WHERE point = ?", {point});
  return ask.executeStep() ? ask.getColumn(0).getString() : "";
}

std::uint64_t SweepTables::count_done() const {
  SQLite::Statement ask(database_, "SELECT count(*) FROM runs WHERE status = 'done'");
  ask.executeStep();
  return column_uint64(ask, 0);
}

std::vector<std::uint64_t> SweepTables::unsummarised_runs() const {
  SQLite::Statement ask(
      database_,
      "SELECT run FROM runs JOIN points USING (point) WHERE runs.status = 'done' AND summary IS "
      "NULL ORDER BY run");
  std::vector<std::uint64_t> runs;
  while (ask.executeStep()) runs.push_back(column_uint64(ask, 0));
  return runs;
}

void SweepTables::each_point(const std::function<void(const SweepPoint&)>& hear) const {
  SQLite::Statement ask(database_, "SELECT point, status, summary FROM points ORDER BY point");
  while (ask.executeStep()) {
    SweepPoint point{column_uint64(ask, 0), ask.getColumn(1).getString(), nullptr};
    if (const std::string text = ask.getColumn(2).getString(); !text.empty())
      point.summary = parse_strict(text);
    hear(point);
  }
}

}  // namespace faultline
