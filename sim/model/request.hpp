// What crosses between clients and services, and between services: every service speaks it, so any
// service can stand in front of any other. What nodes of one service say to each other is their
// model's own business (see node.hpp).
#pragma once

#include <algorithm>
#include <any>
#include <array>
#include <compare>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "sim/check/history/operation.hpp"
#include "sim/core/shared.hpp"
#include "sim/core/words.hpp"
#include "sim/engine/topology.hpp"
#include "sim/model/observer.hpp"

namespace faultline {

/// What a service wants to see again with the client's next request: a causal context (the version
/// vector of what was read), a session's position in a log, and the like. Opaque to clients, who
/// keep the last one: of each key of their session, or of the whole session (TokenScope).
struct Token {
  static constexpr std::size_t capacity = 16;
  Words<capacity> words;

  bool empty() const { return words.empty(); }
  void add(std::uint64_t word) { words.add(word); }
  friend bool operator==(const Token&, const Token&) = default;
};

/// Which token goes with a request: the last one that the session had with the same key, or with
/// any.
enum class TokenScope : std::uint8_t { key, session };

/// What a session knows that has been given both tokens, neither of them empty. Joining what is
/// known already changes nothing: so one token covers another if it is the join of the two.
using JoinTokens = Token (*)(const Token&, const Token&);

/// For whoever hands on an answer that was given to somebody else, as caches do.
struct TokenRules {
  TokenScope scope = TokenScope::key;
  JoinTokens join = nullptr;  ///< null: only the service itself can tell

  /// The token for a session that knows `known` and gets an answer that came with `given`.
  /// What says how a key was read goes with what was read, whatever the session saw before: a write
  /// that follows replaces that and no more. What a session knows altogether only grows.
  Token handed_on(const Token& given, const Token& known) const {
    if (scope == TokenScope::key || (join != nullptr && known.empty())) return given;
    if (join == nullptr || given.empty()) return {};  // the session keeps what it has
    return join(given, known);
  }
  /// Whether an answer that came with `given` is as new as all that a session with `known` has
  /// seen; false if that cannot be told.
  bool covers(const Token& given, const Token& known) const {
    if (known.empty()) return true;
    return join != nullptr && !given.empty() && join(given, known) == given;
  }
};

/// What has become of a service's map since the version that a client knows (key_map.hpp).
struct MapNews {
  std::uint32_t version = 0;
  std::vector<std::uint64_t> changes;  ///< in the service's own words; none if a rule says it all
  std::uint32_t reload_after =
      1;  ///< A client keeps its old map until it has had so many redirects.
};

struct Response;

/// What a request or an answer weighs beside its data: what it is about, and how it went.
inline constexpr Bytes bytes_beside_data = 32;
/// How much it matters that a request is answered, the most first: the levels of Google's services
/// (Beyer et al., "Site Reliability Engineering", 2016, chapter 21). Whoever is asked for something
/// says the same to those whom he asks for it.
enum class Criticality : std::uint8_t { critical_plus, critical, sheddable_plus, sheddable };
inline constexpr std::size_t criticality_levels = 4;

/// A scan reads at most this many keys, whatever it asks for.
inline constexpr std::uint32_t longest_scan = 1000;

/// A row that a query has found.
struct FoundRow {
  Key key = 0;
  Value value = nil;

  friend auto operator<=>(const FoundRow&, const FoundRow&) = default;
};
using FoundRows = std::vector<FoundRow>;

/// What a transaction does: it reads all its keys, then writes the first few of them.
class Statements {
 public:
  static constexpr std::size_t most_keys = 100;

  /// `keys`: at most most_keys, each once. What is written has the values `first`, `first` + 1, ...
  Statements(std::span<const Key> keys, std::size_t writes, Value first) {
    for (const Key key : keys) keys_.add(key);
    for (std::size_t place = 0; place < writes; ++place) values_.add(first + place);
  }
  Statements(std::span<const Key> keys, std::span<const Value> written) : Statements(keys, 0, nil) {
    for (const Value each : written) values_.add(each);
  }
  std::span<const Key> reads() const { return {keys_.begin(), keys_.size()}; }
  std::span<const Key> writes() const { return reads().first(values_.size()); }
  /// What is written to writes()[place].
  Value value(std::size_t place) const { return values_[place]; }

 private:
  Words<8> keys_;
  Words<8> values_;
};

/// The content of a request or a response of a custom kind: any type that both ends agree on.
/// Services in between pass it on unread. Its weight belongs into the `size` beside it.
class Body {
 public:
  template <class T>
  static Body of(T content) {
    Body body;
    body.content_ = Shared<std::any>::make(std::move(content));
    return body;
  }
  /// Null if there is none, or one of another type.
  template <class T>
  const T* as() const {
    return std::any_cast<T>(content_.get());
  }
  friend bool operator==(const Body&, const Body&) = default;

 private:
  Shared<std::any> content_;
};

/// What few requests have beside all that others have, and how it came to whoever has it.
struct Particulars {
  Shared<Statements> statements;  ///< of a transaction; else null
  /// The same for all nodes that get this request, if one of them may be told that it is not needed
  /// any more (Cancellation); else 0.
  std::uint32_t call = 0;
  /// Of a tied request: the other node that gets it. Whoever begins with it tells the other.
  EndpointId twin = no_endpoint;
  /// By which it came to the node that has it now; 0: it was a datagram. No other in the run has
  /// its number.
  std::uint32_t connection = 0;
  /// Whether it is one of many messages of one call, all of which came by that connection.
  bool streamed = false;
  Body body;
  /// The CPU time of this query at the store, in place of the store's `work`; none: that `work`.
  std::optional<Duration> query_work;
  /// How long the query takes at the store beside its CPU time. It holds its connection meanwhile.
  Duration query_delay{0};
  /// Of a read: the size of each row that the run has not written (first_rows.hpp).
  Bytes row_size = 0;
  /// Of a read: it goes to the primary, wherever the store sends others.
  bool at_primary = false;
  /// Of a read: the client can use no node that the read preference puts before this one.
  bool last_resort = false;
  /// Of a write: its client's clock when it was first sent, if the client's library adds that.
  std::optional<Time> timestamp{};
  /// The session that this request's session stands in for, while that one waits for an answer.
  std::optional<std::uint32_t> user{};

  friend bool operator==(const Particulars&, const Particulars&) = default;
};
inline constinit const Particulars no_particulars{};

struct Request {
  static constexpr std::string_view name = "request";
  using Reply = Response;

  /// Of a transaction: its first. Of a query: which of the attribute's values it asks for.
  Key key = 0;
  Value value = nil;  ///< to write
  Bytes size = 0;     ///< of the value to write; of a transaction, of all its values
  /// When whoever asks stops waiting for the answer; never: nobody said. (What goes with requests
  /// in reality is a span, since clocks differ: it forgets the time on the way.)
  Time deadline = never;
  Token token;
  /// Keys to scan. Of a query: how many values the attribute has (check/history/attribute.hpp).
  std::uint32_t length = 1;
  std::uint32_t session = 0;
  OperationId operation = 0;  ///< the same for all attempts of one operation
  /// The version of the map by which the client has chosen whom to ask (key_map.hpp). 0: it has
  /// none that could be old.
  std::uint32_t map = 0;
  /// The first so many keys of a scan belong to earlier pages: they are read, and thrown away.
  std::uint16_t skip = 0;
  OperationKind kind = OperationKind::get;
  Criticality criticality = Criticality::critical;
  bool with_value = true;  ///< else a read wants to know only how much there is
  bool bulk = false;       ///< one of many written rows that move, as transfers
  /// The sender is told at once if the receiver's process is dead and its host is not, as TCP
  /// would.
  bool sees_resets = false;
  /// Of a custom kind: it changes nothing, as HTTP's GET, and so is repeated and hedged as a read.
  bool safe = false;

  /// Every message copies its request: what few have is kept apart.
  const Particulars& particulars() const { return particulars_ ? *particulars_ : no_particulars; }
  const Shared<Statements>& statements() const { return particulars().statements; }
  const Body& body() const { return particulars().body; }
  /// Who asks, as an address or a cookie tells it. A user with several requests in flight has a
  /// session for each.
  std::uint32_t user() const { return particulars().user.value_or(session); }
  void set_body(const Body& body) { set(&Particulars::body, body); }
  /// Says one of the particulars: request.set(&Particulars::twin, node).
  template <class T>
  void set(T Particulars::*what, const std::type_identity_t<T>& changed_to) {
    const bool differs =
        particulars_ ? (*particulars_).*what != changed_to : no_particulars.*what != changed_to;
    if (differs) change(what, changed_to);
  }
  /// It has arrived by a connection; or by none, if that is 0.
  void came_by(std::uint32_t connection, bool streamed) {
    if (!particulars_ && connection == 0) return;
    set(&Particulars::connection, connection);
    set(&Particulars::streamed, streamed);
  }

  bool reads() const {
    return kind == OperationKind::get || kind == OperationKind::scan ||
           kind == OperationKind::query || safe;
  }
  /// Whether it is delivered once, even if the network doubles it: transactions are sent through
  /// connections.
  bool once() const { return kind == OperationKind::transaction; }
  /// How many keys a scan reads.
  std::uint32_t keys_to_scan() const { return std::clamp(length, 1U, longest_scan); }
  /// What the receiver's host answers for a dead process, which may have `received` the request.
  static Response reset(bool received);
  Bytes bytes() const {
    const Bytes keys = statements() ? 8 * statements()->reads().size() : 0;
    return bytes_beside_data + keys + size + 8 * token.words.size();
  }

 private:
  template <class T>
  [[gnu::noinline]] void change(T Particulars::*what, const T& changed_to) {
    Particulars changed = particulars();
    changed.*what = changed_to;
    particulars_ =
        changed == no_particulars ? nullptr : Shared<Particulars>::make(std::move(changed));
  }

  Shared<Particulars> particulars_;  ///< null: no_particulars
};
static_assert(sizeof(Request) <= 80, "it is copied with every message");

/// How much of what was asked for an answer has. With less than all it is *degraded*: somebody
/// behind has failed, and whoever stands in front has made do.
enum class Quality : std::uint8_t {
  full,
  reduced,    ///< an older answer, or one without some parts; what it has is data
  substitute  ///< a default, which says nothing of the data
};

/// An endpoint in three bytes. A message without bytes() weighs its sizeof, so a larger Response
/// would change the results of models that embed one.
class PackedEndpoint {
 public:
  PackedEndpoint(EndpointId id) {                            // NOLINT: stands in for one
    const auto number = static_cast<std::uint32_t>(id) + 1;  // no_endpoint becomes 0
    for (std::size_t i = 0; i < 3; ++i) bytes_[i] = static_cast<std::uint8_t>(number >> 8 * i);
  }
  operator EndpointId() const {  // NOLINT: likewise
    return static_cast<EndpointId>((bytes_[0] | bytes_[1] << 8U | bytes_[2] << 16U) - 1);
  }

 private:
  std::array<std::uint8_t, 3> bytes_{};
};

struct Response {
  static constexpr std::string_view name = "response";
  /// Of a transaction or a set. A key may have more siblings.
  static constexpr std::size_t most_values = 8;

  /// None for a key never written. Of a transaction, what each of its keys held before it, nil
  /// included; so of a write, if the service says that: those that answer queries do.
  Words<most_values> values;
  Shared<FoundRows> rows;  ///< of a query; null: none
  Bytes size = 0;          ///< of the values
  Token token;
  Outcome outcome = Outcome::ok;
  Error error = Error::none;
  bool with_value = true;  ///< else it weighs only as much as the news that there is something
  bool page_only = false;  ///< what a scan was to skip is in `size` no more
  Quality quality = Quality::full;
  /// The node that was asked forwarded the request to this one, as it would every request of its
  /// kind (read or write): the client can go there directly.
  PackedEndpoint leader = no_endpoint;
  /// Whoever was asked has not got the key: the client asks again, by this. Else null.
  Shared<MapNews> news;
  Body body;

  bool degraded() const { return quality != Quality::full; }
  /// Something that belongs to it is missing.
  void lessen() { quality = std::max(quality, Quality::reduced); }
  /// Among several answers only good ones count; see Replies::until.
  bool accepted() const { return outcome == Outcome::ok; }
  std::span<const Value> observed() const { return {values.begin(), values.size()}; }
  Bytes bytes() const {
    const Bytes keys = rows ? sizeof(FoundRow) * rows->size() : 0;
    const Bytes changes = news ? 8 + 8 * news->changes.size() : 0;
    return bytes_beside_data + keys + (with_value ? size : 0) + 8 * token.words.size() + changes;
  }
};

/// The answers that a service gives, by name.
inline Response succeeded() { return {}; }
inline Response found(Value value, Bytes size) {
  Response response;
  if (value == nil) return response;
  response.values.add(value);
  response.size = size;
  return response;
}
/// The write has happened; its key held `before` when it was taken on.
inline Response replaced(Value before) {
  Response response;
  response.values.add(before);
  return response;
}
/// A definite no: the write did not and will not take effect.
inline Response refused(Error error) {
  Response response;
  response.outcome = Outcome::failed;
  response.error = error;
  return response;
}
/// The same, of whoever has not got the key; but the client learns who has.
inline Response redirected(MapNews news) {
  Response response = refused(Error::unavailable);
  response.news = Shared<MapNews>::make(std::move(news));
  return response;
}
/// The write may have taken effect or may do so later.
inline Response undecided(Error error) {
  Response response;
  response.outcome = Outcome::unknown;
  response.error = error;
  return response;
}

inline Response Request::reset(bool received) {
  return received ? undecided(Error::connection_reset) : refused(Error::connection_refused);
}

}  // namespace faultline
