#include "sim/components/storage/host/applied_rows.hpp"

namespace faultline {

void AppliedRows::change(Key key) {
  if (in_line_.insert(key).second) add({key, 1});
}

void AppliedRows::change_together(Key first, std::uint64_t count) { add({first, count}); }

void AppliedRows::mark(Key key) {
  if (!in_line_.contains(key) && marked_.insert(key).second) add({key, 1, true});
}

void AppliedRows::add(Changed rows) {
  changed_.push_back(rows);
  if (!taking_in_) context_.spawn(take_in());
}

Task<> AppliedRows::take_in() {
  taking_in_ = true;
  while (!changed_.empty()) {
    const Changed rows = changed_.front();
    changed_.pop_front();
    if (rows.is_mark) {
      marked_.erase(rows.first);
      co_await storage_->mark(rows.first);
    } else {
      if (rows.count == 1) in_line_.erase(rows.first);
      co_await storage_->write(rows.first, rows.count);
    }
    line_.reached(++taken_);
  }
  taking_in_ = false;
}

Task<> AppliedRows::taken_in() {
  const std::uint64_t latest = taken_ + changed_.size() + (taking_in_ ? 1 : 0);
  constexpr Duration at_most = std::chrono::seconds(10);
  if (taken_ < latest) co_await line_.until(context_.endpoint(), latest, at_most);
}

}  // namespace faultline
