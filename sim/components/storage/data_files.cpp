#include "sim/components/storage/data_files.hpp"

#include <algorithm>

#include "sim/components/storage/lot.hpp"

namespace faultline {

namespace {

constexpr std::uint64_t index_entry = 16;  ///< bytes: a key, and one that belongs to it

bool denormalised(DataModel model) {
  return model == DataModel::document || model == DataModel::wide_column;
}

/// A document is one large row.
std::uint64_t row_size_of(const StorageSettings& settings, std::uint64_t copies) {
  const std::uint64_t whole = *settings.data_model == DataModel::document
                                  ? copies * *settings.row_size
                                  : *settings.row_size;
  return std::max<std::uint64_t>(1, whole / *settings.columns);
}

}  // namespace

DataFiles::DataFiles(const StorageSettings& settings)
    : settings_(settings),
      copies_(denormalised(*settings.data_model) ? *settings.relations + 1 : 1),
      rows_together_(*settings.data_model == DataModel::wide_column ? copies_ : 1),
      table_rows_(*settings.rows * rows_together_),
      keys_(*settings.rows),
      cache_(std::max<std::uint64_t>(1, *settings.cache / *settings.page), *settings.eviction) {
  // Each column is a stretch of the table of its own.
  const TableShape table{.number = 0,
                         .rows = table_rows_ * *settings.columns,
                         .row_size = row_size_of(settings, copies_),
                         .present = 1 - *settings.absent};
  table_ = make_storage_engine(settings, table, cache_);
  if (*settings.data_model != DataModel::relational) return;
  const TableShape index{.number = 1,
                         .rows = *settings.rows * *settings.relations,
                         .row_size = index_entry,
                         .present = 1 - *settings.absent};
  index_ = make_storage_engine(settings, index, cache_);
}

/// What belongs to a row, and to that again: anywhere, but always the same. 0: the row itself.
std::uint64_t DataFiles::related(std::uint64_t row, std::uint64_t number) const {
  return number == 0 ? row : scatter(row << 12U ^ number) % *settings_.rows;
}

/// Any of them, but always the same until they are written.
bool DataFiles::is_absent(std::uint64_t row) const {
  constexpr std::uint64_t draw = 0x616273656e74;
  return *settings_.absent > 0 && lot(row, draw) < *settings_.absent && !added_.contains(row);
}

void DataFiles::add_if_absent(std::uint64_t row) {
  if (!is_absent(row)) return;
  added_[row] = true;
  table_->grow(rows_together_ * *settings_.columns);
}

std::uint64_t DataFiles::size_of_rows() const {
  const double first = static_cast<double>(*settings_.rows) * (1 - *settings_.absent);
  return (static_cast<std::uint64_t>(first) + added_.size()) * *settings_.row_size;
}

DiskWork DataFiles::read(std::uint64_t key, std::uint64_t rows) {
  const std::uint64_t row = keys_.row_of(key);
  const bool by_range = *settings_.data_model == DataModel::key_value && rows > 1;
  if (!by_range && is_absent(row)) return table_->miss(row * rows_together_);
  const std::uint64_t columns = rows == 1 ? *settings_.columns : *settings_.columns_read;
  if (*settings_.data_model == DataModel::key_value) {
    return read_columns(columns, row, std::min(rows, *settings_.rows - row));
  }
  DiskWork work;
  for (std::uint64_t seen = 0, owner = 0; seen < rows; seen += copies_, ++owner) {
    const std::uint64_t wanted = std::min(rows - seen, rows_together_);
    work += read_columns(columns, related(row, owner) * rows_together_, wanted);
  }
  if (!index_) return work;
  for (std::uint64_t found = 1, owner = 0; found < rows; found += *settings_.relations, ++owner) {
    work += index_->read(related(row, owner) * *settings_.relations,
                         std::min(rows - found, *settings_.relations));
  }
  return work;
}

/// All that have a copy of a row are those that belong to it.
DiskWork DataFiles::write(std::uint64_t key, std::uint64_t rows) {
  const std::uint64_t row = keys_.row_of(key);
  const std::uint64_t last = std::min(row + rows, *settings_.rows);
  for (std::uint64_t each = row; each < last; ++each) add_if_absent(each);
  if (copies_ == 1) return write_rows(row, last - row, key);
  DiskWork work;
  for (std::uint64_t each = row; each < last; ++each) {
    for (std::uint64_t copy = 0; copy < copies_; ++copy) {
      const std::uint64_t place = rows_together_ > 1 ? copy : 0;
      const std::uint64_t there = related(each, copy) * rows_together_ + place;
      work += write_rows(there, 1, there);
    }
  }
  return work;
}

/// A part of a row is as much less work.
std::uint64_t DataFiles::whole_rows(std::uint64_t parts) const {
  return (parts + *settings_.columns - 1) / *settings_.columns;
}

DiskWork DataFiles::read_columns(std::uint64_t columns, std::uint64_t row, std::uint64_t count) {
  DiskWork work;
  for (std::uint64_t column = 0; column < columns; ++column) {
    work += table_->read(column * table_rows_ + row, count);
  }
  work.rows = whole_rows(work.rows);
  return work;
}

DiskWork DataFiles::write_rows(std::uint64_t row, std::uint64_t count, std::uint64_t key) {
  DiskWork work;
  for (std::uint64_t column = 0; column < *settings_.columns; ++column) {
    work += table_->write(column * table_rows_ + row, count, key * *settings_.columns + column);
  }
  work.rows = whole_rows(work.rows);
  return work;
}

DiskWork DataFiles::next_piece() {
  if (table_->has_pieces() || !index_) return table_->next_piece();
  return index_->next_piece();
}

}  // namespace faultline
