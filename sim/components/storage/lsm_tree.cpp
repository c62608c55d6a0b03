#include "sim/components/storage/lsm_tree.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include "sim/components/sketches/bloom_filter.hpp"
#include "sim/components/storage/lot.hpp"

namespace faultline {

namespace {

/// New runs that level 0 may have without a merge (LevelDB begins one at the fourth), and how many
/// times as many begin to stop writes.
constexpr double quiet_runs = 3;
constexpr double patience = 3;

double false_positives_of(const StorageSettings& settings) {
  if (*settings.filter_bits <= 0) return 1;
  constexpr std::uint64_t keys = 1'000'000;  // the rate hardly depends on it
  return FilterShape::with_bits(keys, *settings.filter_bits, settings.filter_hashes)
      .false_positives(keys);
}

}  // namespace

LsmTree::LsmTree(const StorageSettings& settings, const TableShape& table, PageCache& cache)
    : cache_(cache),
      table_(table.number),
      rows_(static_cast<double>(table.rows)),
      row_size_(table.row_size),
      page_size_(*settings.page),
      pages_(table.row_size, *settings.page),
      size_ratio_(static_cast<double>(*settings.size_ratio)),
      memtable_rows_(std::max(1.0, static_cast<double>(*settings.memtable / table.row_size))),
      false_positives_(false_positives_of(settings)) {
  if (*settings.compaction == Compaction::levelled) {
    build_levelled();
  } else {
    build_tiered();
  }
  fill(table.present);
}

/// The last level has all rows, each above it a T-th of the next, and the first no more than what
/// level 0 gathers before it is merged.
void LsmTree::build_levelled() {
  for (double rows = rows_;; rows /= size_ratio_) {
    Level level;
    level.most = rows;
    level.many_runs = false;
    level.runs.push_back(old_run(rows));
    levels_.insert(levels_.begin(), std::move(level));
    if (rows <= (quiet_runs + 1) * memtable_rows_) break;
  }
  Level newest;
  newest.most = quiet_runs;
  levels_.insert(levels_.begin(), std::move(newest));
}

/// What the last level's runs make together is one with all rows, and stays there. Of others each
/// level has half as many as begin a merge: the mean over time.
void LsmTree::build_tiered() {
  double rows = memtable_rows_;
  do {
    Level level;
    level.most = size_ratio_ - 1;
    for (double run = 0; run < std::floor(level.most / 2); ++run) {
      level.runs.push_back(old_run(std::min(rows, rows_)));
    }
    levels_.push_back(std::move(level));
    rows *= size_ratio_;
  } while (rows < rows_);
  std::vector<Run>& last = levels_.back().runs;
  last.insert(last.begin(), old_run(rows_));
}

/// Levels are made for all rows that there may be. As long as there are fewer, so each run has; and
/// the oldest lacks what only newer ones have.
void LsmTree::fill(double present) {
  if (present == 1) return;
  for (Level& level : levels_) {
    for (Run& run : level.runs) run.rows *= present;
  }
  Run& oldest = levels_.back().runs.front();
  oldest.rows = 0;
  oldest.rows = rows_ * std::max(0.0, 1 - (1 - present) / lacked_by_all());
}

// ---- reads --------------------------------------------------------------------------------------

DiskWork LsmTree::read(std::uint64_t row, std::uint64_t count) {
  if (count == 1) return look_up(row);
  DiskWork work;
  for (const Level& level : levels_) {
    for (const Run& run : level.runs) use_pages(run, row, count, work);
  }
  work.rows = count;
  return work;
}

DiskWork LsmTree::look_up(std::uint64_t row) {
  DiskWork work;
  work.rows = 1;
  if (is_in_memory(row)) return work;
  double lacked = lacked_by_all();  // by this run and all older ones
  for (const Level& level : levels_) {
    for (auto run = level.runs.rbegin(); run != level.runs.rend(); ++run) {
      const double share = run->rows / rows_;
      const bool found = lot(row, version(*run, row)) < share / (1 - lacked);
      if (found || filter_errs(*run, row)) use_pages(*run, row, 1, work);
      if (found) return work;
      lacked /= 1 - share;
    }
  }
  return work;
}

DiskWork LsmTree::miss(std::uint64_t row) {
  DiskWork work;
  work.rows = 1;
  for (const Level& level : levels_) {
    for (const Run& run : level.runs) {
      if (filter_errs(run, row)) use_pages(run, row, 1, work);
    }
  }
  return work;
}

/// The share of the rows that there may be which no run has.
double LsmTree::lacked_by_all() const {
  double lacked = 1;
  for (const Level& level : levels_) {
    for (const Run& run : level.runs) lacked *= 1 - run.rows / rows_;
  }
  return lacked;
}

/// Whether it says of a row which the run lacks that it may be there.
bool LsmTree::filter_errs(const Run& run, std::uint64_t row) const {
  return lot(~row, version(run, row)) < false_positives_;
}

bool LsmTree::is_in_memory(std::uint64_t row) const {
  return active_.rows.contains(row) || full_.rows.contains(row);
}

/// Names what a run holds around a row: another thing once a merge has gone over it.
std::uint64_t LsmTree::version(const Run& run, std::uint64_t row) const {
  const double place = static_cast<double>(row) / rows_;
  const auto pass = static_cast<std::uint64_t>(run.passes + 1 - place);
  return scatter(table_ << 56U ^ run.number << 24U ^ pass);
}

/// Reads what is not in the cache of the pages where these rows are, or would be.
void LsmTree::use_pages(const Run& run, std::uint64_t row, std::uint64_t count, DiskWork& work) {
  const double density = run.rows / rows_;
  const auto place_of = [density](std::uint64_t of) {
    return static_cast<std::uint64_t>(static_cast<double>(of) * density);
  };
  const std::uint64_t there = version(run, row);
  const std::uint64_t last = pages_.last_page(place_of(row + count - 1));
  bool reads = false;
  for (std::uint64_t page = pages_.first_page(place_of(row)); page <= last; ++page) {
    if (cache_.use(scatter(there ^ page))) continue;
    work.read += page_size_;
    reads = true;
  }
  if (reads) ++work.places;
}

// ---- writes -------------------------------------------------------------------------------------

DiskWork LsmTree::write(std::uint64_t row, std::uint64_t count, std::uint64_t key) {
  for (std::uint64_t i = 0; i < count; ++i) active_.rows[row + i] = true;
  active_.changes += count;
  active_.keys.add({key, key + count});
  start_flush_if_full();
  DiskWork work;
  work.rows = count;
  return work;
}

void LsmTree::start_flush_if_full() {
  if (flush_ || static_cast<double>(active_.changes) < memtable_rows_) return;
  std::swap(active_, full_);
  flush_ = copying(0, static_cast<double>(full_.rows.size()));
}

void LsmTree::finish_flush() {
  levels_.front().runs.push_back(new_run(static_cast<double>(full_.rows.size()), full_.keys));
  full_.rows.clear();
  full_.changes = 0;
  full_.keys = {};
  flush_.reset();
  start_flush_if_full();
}

bool LsmTree::behind() const {
  const Level& newest = levels_.front();
  if (static_cast<double>(newest.runs.size()) >= patience * (newest.most + 1)) return true;
  return flush_ && static_cast<double>(active_.changes) >= memtable_rows_;
}

// ---- merges -------------------------------------------------------------------------------------

/// Full memtables go first, since writes wait for them; then the level that has most of what it may
/// have. So a long merge at the bottom does not hold up short ones at the top.
DiskWork LsmTree::next_piece() {
  if (flush_) {
    const DiskWork work = copy_piece(*flush_);
    if (flush_->pieces == 0) finish_flush();
    return work;
  }
  const std::size_t level = most_urgent();
  if (level == levels_.size()) return {};
  std::optional<Merge>& merge = levels_[level].merge;
  if (!merge) merge = level == 0 && oldest_can_sink() ? begin_sinking() : begin_merge(level);
  const DiskWork work = copy_piece(merge->copying);
  if (merge->copying.pieces == 0) {
    finish_merge(level, *merge);
    merge.reset();
  }
  return work;
}

/// The number of levels, if none has more than it may have.
std::size_t LsmTree::most_urgent() const {
  std::size_t most = levels_.size();
  double highest = 1;
  for (std::size_t i = 0; i < levels_.size(); ++i) {
    const Level& level = levels_[i];
    if (!level.many_runs && i + 1 == levels_.size()) continue;  // there is nowhere to go
    const double has =
        level.many_runs ? static_cast<double>(level.runs.size()) : level.runs.front().rows;
    if (has / level.most > highest) {
      highest = has / level.most;
      most = i;
    }
  }
  return most;
}

/// Different rows of so many runs, the oldest first.
double LsmTree::together(const std::vector<Run>& runs, std::size_t count) const {
  double lacked = 1;
  for (std::size_t i = 0; i < count; ++i) lacked *= 1 - runs[i].rows / rows_;
  return rows_ * (1 - lacked);
}

LsmTree::Merge LsmTree::begin_merge(std::size_t number) {
  const Level& level = levels_[number];
  Merge merge;
  for (const Run& run : level.runs) merge.keys.add(run.keys);
  if (level.many_runs) {
    merge.runs = level.runs.size();
    for (const Run& run : level.runs) merge.taken += run.rows;
    merge.left = together(level.runs, merge.runs);
  } else {
    merge.taken = std::min(memtable_rows_, level.runs.front().rows);
    merge.left = merge.taken;
  }
  const bool joins = number + 1 < levels_.size() && !levels_[number + 1].many_runs;
  if (joins) {
    // The keys that it covers in the next level: of a part of a run, as large a part.
    const double part = level.many_runs ? 1 : merge.taken / level.runs.front().rows;
    const double next = levels_[number + 1].runs.front().rows;
    merge.met = part * next;
    const double rows = part * rows_;
    merge.left = rows * (1 - (1 - merge.left / rows) * (1 - next / rows_));
  }
  merge.copying = copying(merge.taken + merge.met, merge.left);
  return merge;
}

void LsmTree::finish_merge(std::size_t number, const Merge& merge) {
  if (merge.sinks) return finish_sinking();
  Level& level = levels_[number];
  const bool is_last = number + 1 == levels_.size();
  Level& next = levels_[is_last ? number : number + 1];
  double part = 1;
  if (level.many_runs) {
    level.runs.erase(level.runs.begin(),
                     level.runs.begin() + static_cast<std::ptrdiff_t>(merge.runs));
  } else {
    Run& run = level.runs.front();
    part = merge.taken / run.rows;
    run.rows -= merge.taken;
    run.passes += part;
  }
  if (next.many_runs) {
    next.runs.insert(is_last ? next.runs.begin() : next.runs.end(),
                     new_run(merge.left, merge.keys));
  } else {
    next.runs.front().rows += merge.left - merge.met;
    next.runs.front().passes += part;
    next.runs.front().keys.add(merge.keys);
  }
}

/// Of level 0: if it lies mostly beside the newer ones, and would not meet more rows at the bottom
/// than merges do at each level (LevelDB, too, moves no file over more than ten times its size).
bool LsmTree::oldest_can_sink() const {
  if (levels_.back().many_runs) return false;
  const std::vector<Run>& runs = levels_.front().runs;
  const Run& oldest = runs.front();
  const Run& last = levels_.back().runs.front();
  const auto is_beside = [&](const Run& newer) { return oldest.keys.share_in(newer.keys) < 0.5; };
  return std::all_of(runs.begin() + 1, runs.end(), is_beside) &&
         last.rows * last.keys.share_in(oldest.keys) <= size_ratio_ * oldest.rows;
}

/// At each level that has keys among its own it is copied, together with the rows of these.
LsmTree::Merge LsmTree::begin_sinking() const {
  const Run& run = levels_.front().runs.front();
  double read = 0;
  double written = 0;
  for (std::size_t number = 1; number < levels_.size(); ++number) {
    const Run& there = levels_[number].runs.front();
    const double met = there.rows * there.keys.share_in(run.keys);
    if (met == 0) continue;
    const double replaced = run.rows * run.keys.share_in(there.keys) * there.rows / rows_;
    read += run.rows + met;
    written += run.rows + met - std::min(met, replaced);
  }
  Merge merge;
  merge.sinks = true;
  merge.copying = copying(read, written);
  return merge;
}

void LsmTree::finish_sinking() {
  std::vector<Run>& runs = levels_.front().runs;
  const Run& run = runs.front();
  Run& last = levels_.back().runs.front();
  last.rows += run.rows * (1 - last.rows / rows_);
  last.passes += last.keys.share_in(run.keys);
  last.keys.add(run.keys);
  runs.erase(runs.begin());
}

LsmTree::Copying LsmTree::copying(double read_rows, double written_rows) const {
  Copying all;
  all.read = static_cast<std::uint64_t>(read_rows) * row_size_;
  all.written = static_cast<std::uint64_t>(written_rows) * row_size_;
  all.rows = static_cast<std::uint64_t>(std::max(read_rows, written_rows));
  all.pieces = std::max(all.read, all.written) / piece + 1;
  return all;
}

/// Takes an equal part of what is left.
DiskWork LsmTree::copy_piece(Copying& copying) const {
  const auto part_of = [&copying](std::uint64_t& left) {
    const std::uint64_t part = left / copying.pieces;
    left -= part;
    return part;
  };
  DiskWork work;
  work.read = part_of(copying.read);
  work.written = part_of(copying.written);
  work.rows = part_of(copying.rows);
  work.places = (work.read > 0) + (work.written > 0);
  --copying.pieces;
  return work;
}

std::size_t LsmTree::runs() const {
  std::size_t runs = 0;
  for (const Level& level : levels_) runs += level.runs.size();
  return runs;
}

std::uint64_t LsmTree::size() const {
  double rows = 0;
  for (const Level& level : levels_) {
    for (const Run& run : level.runs) rows += run.rows;
  }
  return static_cast<std::uint64_t>(rows) * row_size_;
}

}  // namespace faultline
