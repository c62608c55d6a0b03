// Events one after the other, out of any of the notations that events.hpp names, and the rule that
// pairs them: a process makes one call at a time. Nothing here knows what a function or a value
// means: that is for the reader of each model.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>

#include "sim/check/history/edn.hpp"
#include "sim/check/history/reading_notes.hpp"

namespace faultline {

enum class EventType : std::uint8_t { invoke, ok, fail, info };

struct Event {
  EventType type = EventType::invoke;
  std::string process;   ///< in EDN: 3, :nemesis; empty if the event has none
  std::string function;  ///< without its colon; empty if the event has none
  edn::Term value;
  edn::Term key;
  std::optional<std::int64_t> time;  ///< :time, in nanoseconds; logs have none
  std::size_t line = 0;
  std::int64_t position = 0;  ///< among all events, counted from 1

  /// Not a client's: what Jepsen notes of the faults that it causes.
  bool foreign() const { return process.starts_with(':'); }
};

/// Throws HistoryFormatError.
[[noreturn]] void complain_of_line(std::size_t line, std::string_view what);

class EventSource {
 public:
  virtual ~EventSource() = default;
  /// False at the end. Throws HistoryFormatError.
  bool next(Event& event) {
    event.position = ++position_;
    return read(event);
  }
  /// Like next(), but skips the events that are not a client's, and counts them in notes().
  bool next_of_client(Event& event);
  /// What has been skipped so far.
  ReadingNotes& notes() { return notes_; }

 private:
  virtual bool read(Event& event) = 0;
  std::int64_t position_ = 0;
  ReadingNotes notes_;
};

enum class EventFormat : std::uint8_t { edn, json, log };
/// By the first few characters.
EventFormat event_format(std::string_view text);

/// `text` must outlive the source.
std::unique_ptr<EventSource> make_event_source(std::string_view text);

/// The number of an event's process, 0 if it has none. Throws HistoryFormatError if it is no
/// number.
std::uint32_t process_number(const Event& event);

/// Whatever a caller keeps of the calls that are open, by process.
template <class Kept>
class OpenCalls {
 public:
  struct Open {
    std::uint32_t process = 0;
    std::size_t line = 0;
    std::string function;
    Kept kept{};
  };

  Open& begin(const Event& event) {
    const std::uint32_t process = process_number(event);
    const auto [place, fresh] = open_.try_emplace(process);
    if (!fresh) {
      complain_of_line(event.line, "process " + std::to_string(process) +
                                       " invokes an operation while the one of line " +
                                       std::to_string(place->second.line) + " is still open");
    }
    place->second = {process, event.line, event.function, {}};
    return place->second;
  }
  /// The call that this event ends; it is open no more.
  Open end(const Event& event) {
    const auto place = open_.find(process_number(event));
    if (place == open_.end()) {
      complain_of_line(event.line, "process " + std::to_string(process_number(event)) +
                                       " completes an operation that it has not invoked");
    }
    Open open = std::move(place->second);
    open_.erase(place);
    if (event.function != open.function) {
      complain_of_line(event.line, "completes " + event.function + ", but line " +
                                       std::to_string(open.line) + " invoked " + open.function);
    }
    return open;
  }
  /// Those that nothing ended.
  const std::unordered_map<std::uint32_t, Open>& all() const { return open_; }

 private:
  std::unordered_map<std::uint32_t, Open> open_;
};

}  // namespace faultline
