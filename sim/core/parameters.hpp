// Parameters: the one list in which a struct of settings declares its fields.
//
//   static const ParameterTable<Settings> table{
//       integer("replicas", &Settings::replicas, "how many nodes hold each key").between(1, 64),
//       duration("timeout", &Settings::timeout, "how long to wait for a quorum").at_least(0s),
//       choice("on_partition", &Settings::on_partition, "what the minority does",
//              {{"consistency", OnPartition::consistency, "refuses"},
//               {"availability", OnPartition::availability, "goes on"}}),
//   };
//
// Reading, validation, defaults, the JSON Schema and the documentation all come from this list.
// Defaults are those of a default-constructed struct. A std::optional member has none: it is
// derived, or absent. Knows nothing of JSON: values come and go as ParameterValue.
#pragma once

#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <initializer_list>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <type_traits>
#include <variant>
#include <vector>

#include "sim/core/distribution.hpp"
#include "sim/core/units.hpp"

namespace faultline {

/// A number for each region, by the region's name.
using CountsByRegion = std::map<std::string, std::int64_t>;

/// A value as it stands in a file. std::monostate: none (an optional that is not set).
using ParameterValue =
    std::variant<std::monostate, bool, std::int64_t, double, std::string, CountsByRegion>;

/// A number of nodes. A scenario may give it as a keyword ("majority") or per region instead; the
/// model's settle() then works out `number` for the deployment.
struct NodeCount {
  NodeCount(std::int64_t nodes = 0) : number(nodes) {}  // NOLINT: stands in for an integer
  operator std::int64_t() const { return number; }      // NOLINT: likewise

  std::int64_t number;
  std::string keyword;  ///< as the parameter table spells it; empty if none was given
  CountsByRegion by_region;
};

enum class ParameterKind {
  integer,
  number,
  duration,
  boolean,
  text,
  choice,
  distribution,
  objects
};

class ParameterList;

/// What is known of a parameter without its struct.
struct ParameterInfo {
  struct Choice {
    std::string name;
    std::string sentence;
  };
  std::string name;
  ParameterKind kind = ParameterKind::text;
  Unit unit = Unit::none;
  std::string sentence;
  ParameterValue default_value;   ///< std::monostate: derived or absent
  std::optional<double> minimum;  ///< in base units; of a distribution: no draw is below
  std::optional<double> maximum;
  bool above_minimum = false;   ///< the minimum itself is not allowed
  bool dates = false;           ///< a point of time in the run: has to come before its end
  std::vector<Choice> choices;  ///< of an integer: keywords that it accepts, in any letter case
  bool by_region = false;       ///< an integer that may be given for each region
  /// A text of items with commas between them, which may be given as a list of names or as an
  /// object of names with a number each ("a: 1, b: 2").
  bool list = false;
  /// Its name in a real system, which scenarios may use, too. If that ends in ".ms", a plain
  /// number under it is in milliseconds.
  std::string alias{};
  /// How the reader fills a parameter of the kind `objects`, which has no ParameterValue. A `place`
  /// is a JSON pointer into the scenario.
  struct Objects {
    std::string name;  ///< of one of them, such as "step"
    const ParameterList& (*table)();
    /// Appends one, to the last list if there are several, and returns it.
    std::function<void*(void* settings, const std::string& place)> add;
    /// Null if the parameter is one list, and not an object of named lists.
    std::function<void(void* settings, const std::string& name, const std::string& place)>
        add_list{};
  };
  std::shared_ptr<const Objects> objects{};
  /// What the simulator does with it, whatever its name is.
  enum class Role : std::uint8_t {
    client_timeout,     ///< the default timeout of the workloads that reach the service
    accelerator_kind,   ///< defaults to that of the service's instance type
    accelerator_count,  ///< likewise
    freshness,          ///< decides how stale the reads are that the service answers
    flush_interval,     ///< if set, writes are acknowledged from a buffer that is flushed so often
    on_partition,       ///< chooses "consistency" or "availability" in a partition
    otherwise,          ///< chooses "consistency" or "latency" without a partition
    read_quorum,        ///< the replicas that a read waits for
    write_quorum,       ///< the replicas that a write waits for
    acks,               ///< a write waits for no other node if it is 0
    witnesses,          ///< the places of nodes that vote and hold no data
    partitions,         ///< of a broker: each has a leader of its own
    ranges,             ///< the initial ranges of each shard
    key_ranges,         ///< names keys, so the scenario cannot be scaled down
    row_size,           ///< the bytes of a preloaded row
    cpu_share,          ///< the share of the work that takes a core
    client_mode,        ///< how the service's own calls handle failed nodes
    health_interval,    ///< the time between health checks of the upstream
    slow_state,         ///< if set and not 0/s, the model is not stationary (catalog.hpp)
    durability,         ///< chooses "memory", "group", "write" or "fsync" (durable.hpp)
    log_sync,           ///< "blocking" makes reads wait for the sync of the log
    isolation,          ///< chooses the isolation level of transactions
    partitioner,        ///< chooses how keys are assigned to shards
    move_rate,          ///< the bandwidth at which a store moves its data to other nodes
    site_policy,        ///< a name's "weighted", "nearest" or "failover" chooses a site
    site_weights,       ///< the weights of those sites, such as "9,1"
    scaled_resource     ///< chooses whether an autoscaler changes "nodes" or "cores"
  };
  std::vector<Role> roles{};
  bool has(Role role) const { return std::ranges::find(roles, role) != roles.end(); }
  /// A change of it during a run takes effect at once, and not by a restart: nodes read it at each
  /// use, or again in Node::reconfigure(). One that was absent is not live.
  bool live = false;
};

/// A table seen without its struct: what readers and writers work with.
class ParameterList {
 public:
  virtual ~ParameterList() = default;
  std::span<const ParameterInfo> info() const { return info_; }
  const ParameterInfo* find(std::string_view name) const;
  std::vector<std::string> names() const;

  /// Converts, checks and stores a value. `folder` is what paths of files are relative to. Throws
  /// BadValue; the settings are then unchanged. Precondition: find(name).
  virtual void assign(void* settings, std::string_view name, const ParameterValue& value,
                      const std::string& folder) const = 0;
  /// The first parameter that has another value than its default; nothing if there is none. For
  /// settings that mean something only beside others.
  std::optional<std::string> first_changed(const void* settings) const;
  /// The value as it would be written in a file.
  virtual ParameterValue read(const void* settings, std::string_view name) const = 0;

 protected:
  std::vector<ParameterInfo> info_;
};

namespace detail {

// Conversions with their checks; each throws BadValue.
std::int64_t to_integer(const ParameterInfo& info, const ParameterValue& value);
NodeCount to_node_count(const ParameterInfo& info, const ParameterValue& value);
ParameterValue from_node_count(const ParameterInfo& info, const NodeCount& count);
double to_number(const ParameterInfo& info, const ParameterValue& value);
Duration to_duration(const ParameterInfo& info, const ParameterValue& value);
bool to_boolean(const ParameterValue& value);
std::string to_text(const ParameterValue& value);
std::size_t to_choice(const ParameterInfo& info, const ParameterValue& value);
Distribution to_distribution(const ParameterInfo& info, const ParameterValue& value,
                             const std::string& folder);
ParameterValue from_number(const ParameterInfo& info, double value);

template <class M>
struct Bare {
  using Type = M;
  static constexpr bool optional = false;
};
template <class M>
struct Bare<std::optional<M>> {
  using Type = M;
  static constexpr bool optional = true;
};

// What follows is the same code for every struct of settings. The templates below only add the type
// checks, which keeps the hundreds of lines of all tables quick to compile.

/// A struct of settings whose type only its lines know. Void: void or const void.
template <class Void>
struct AnySettings {
  explicit AnySettings(Void* settings) : address(settings) {}
  template <class T>
  requires(!std::is_same_v<std::remove_const_t<T>, AnySettings> && !std::is_pointer_v<T>)
      AnySettings(T& settings)
      : address(&settings) {}  // NOLINT: stands in for a reference
  template <class T>
  operator T&() const {  // NOLINT: likewise
    return *static_cast<T*>(const_cast<void*>(address));
  }
  /// What lies `offset` bytes into it.
  AnySettings at(std::ptrdiff_t offset) const {
    return AnySettings(static_cast<Void*>(static_cast<char*>(const_cast<void*>(address)) + offset));
  }

  Void* address;
};

struct AnyParameter {
  AnyParameter();
  AnyParameter(std::string_view name, ParameterKind kind, Unit unit, std::string_view sentence);
  AnyParameter(const AnyParameter&);
  AnyParameter(AnyParameter&&) noexcept;
  AnyParameter& operator=(const AnyParameter&);
  AnyParameter& operator=(AnyParameter&&) noexcept;
  ~AnyParameter();

  ParameterInfo info;
  std::function<void(AnySettings<void>, const ParameterInfo&, const ParameterValue&,
                     const std::string&)>
      assign;
  std::function<ParameterValue(AnySettings<const void>, const ParameterInfo&)> read;
};

class AnyTable : public ParameterList {
 public:
  AnyTable();
  AnyTable(const AnyTable&);
  AnyTable& operator=(const AnyTable&);
  ~AnyTable() override;

  void assign(void* settings, std::string_view name, const ParameterValue& value,
              const std::string& folder = ".") const override;
  ParameterValue read(const void* settings, std::string_view name) const override;
  /// Its lines for a struct in which this one lies `offset` bytes from the start.
  std::vector<AnyParameter> shifted(std::ptrdiff_t offset, const std::string& prefix) const;

 protected:
  void add(AnyParameter parameter, const void* defaults);

  std::vector<AnyParameter> lines_;

 private:
  const AnyParameter& line(std::string_view name) const;
};

/// In the Itanium C++ ABI, which g++ and clang++ follow, a pointer to a member is its offset.
template <class T, class M>
std::ptrdiff_t offset_of(M T::*member) {
  return std::bit_cast<std::ptrdiff_t>(member);
}

}  // namespace detail

/// One line of a table.
template <class T>
class Parameter : public detail::AnyParameter {
 public:
  Parameter() = default;
  Parameter(detail::AnyParameter line) : AnyParameter(std::move(line)) {}  // NOLINT: adds the type

  Parameter& between(double minimum, double maximum) {
    info.minimum = minimum;
    info.maximum = maximum;
    return *this;
  }
  Parameter& between(Duration minimum, Duration maximum) {
    return between(seconds(minimum), seconds(maximum));
  }
  Parameter& at_least(double minimum) {
    info.minimum = minimum;
    return *this;
  }
  Parameter& at_least(Duration minimum) { return at_least(seconds(minimum)); }
  Parameter& above(double minimum) {
    info.minimum = minimum;
    info.above_minimum = true;
    return *this;
  }
  Parameter& above(Duration minimum) { return above(seconds(minimum)); }
  /// Of a duration: it is counted from the beginning of the run, which must not be over by then.
  Parameter& in_the_run() {
    info.dates = true;
    return *this;
  }
  /// Of a text: see ParameterInfo::list.
  Parameter& or_list() {
    info.list = true;
    return *this;
  }
  Parameter& as(ParameterInfo::Role role) {
    info.roles.push_back(role);
    return *this;
  }
  /// See ParameterInfo::live.
  Parameter& live() {
    info.live = true;
    return *this;
  }
  /// See ParameterInfo::alias.
  Parameter& also(std::string_view alias) {
    info.alias = alias;
    return *this;
  }
  /// Of a node_count(): it may be an object of regions, each with a count from zero up.
  Parameter& or_by_region() {
    info.by_region = true;
    return *this;
  }
};

/// What a table is written down with: a line of its own, or all lines of a member's table (see
/// included()).
template <class T>
class ParameterLines {
 public:
  [[gnu::cold, gnu::noinline]] ParameterLines(const Parameter<T>& line)  // NOLINT: stands in tables
      : lines(1, line) {}
  explicit ParameterLines(std::vector<detail::AnyParameter> several) : lines(std::move(several)) {}
  std::vector<detail::AnyParameter> lines;
};

template <class T>
class ParameterTable final : public detail::AnyTable {
 public:
  [[gnu::cold]] ParameterTable(std::initializer_list<ParameterLines<T>> parameters) {
    const T defaults{};
    for (const ParameterLines<T>& some : parameters) {
      for (const detail::AnyParameter& line : some.lines) add(line, &defaults);
    }
  }

  /// Its lines, for another table of the same struct.
  ParameterLines<T> lines() const { return ParameterLines<T>(lines_); }
};

/// All lines of `table`, for a struct that has what they describe as a member: settings that many
/// models share are declared once. Defaults are those that the member has there. `prefix` goes
/// before their names, if these say too little among others.
template <class T, class Part>
ParameterLines<T> included(Part T::*member, const ParameterTable<Part>& table,
                           const std::string& prefix = "") {
  return ParameterLines<T>(table.shifted(detail::offset_of(member), prefix));
}

/// All lines of `table`, for a struct that derives from the one that they describe.
template <class T, class Base>
ParameterLines<T> inherited(const ParameterTable<Base>& table) {
  const T whole{};
  const Base& base = whole;
  const auto offset = reinterpret_cast<const char*>(&base) - reinterpret_cast<const char*>(&whole);
  return ParameterLines<T>(table.shifted(offset, ""));
}

/// A value of an enumeration by name, with a sentence on what it means.
template <class E>
struct ChoiceOf {
  std::string name;
  E value;
  std::string sentence;
};

namespace detail {

/// A line whose member of type M is converted by `to` (info, value, folder) and written back by
/// `from`.
template <class M, class To, class From>
[[gnu::cold, gnu::noinline]] AnyParameter line(std::string_view name, std::ptrdiff_t offset,
                                               ParameterKind kind, Unit unit,
                                               std::string_view sentence, To to, From from) {
  AnyParameter parameter(name, kind, unit, sentence);
  parameter.assign = [offset, to](AnySettings<void> settings, const ParameterInfo& info,
                                  const ParameterValue& value, const std::string& folder) {
    M& member = *static_cast<M*>(settings.at(offset).address);
    member = static_cast<typename Bare<M>::Type>(to(info, value, folder));
  };
  parameter.read = [offset, from](AnySettings<const void> settings,
                                  const ParameterInfo& info) -> ParameterValue {
    const M& member = *static_cast<const M*>(settings.at(offset).address);
    if constexpr (Bare<M>::optional) {
      if (!member) return std::monostate{};
      return from(info, *member);
    } else {
      return from(info, member);
    }
  };
  return parameter;
}

/// `convert` (info, value) for a line that has no use for the folder.
template <auto convert>
struct WithoutFolder {
  auto operator()(const ParameterInfo& info, const ParameterValue& value,
                  const std::string&) const {
    if constexpr (requires { convert(value); }) {
      return convert(value);
    } else {
      return convert(info, value);
    }
  }
};
/// For a member that is written as the ParameterValue of type Written.
template <class Written>
struct WrittenAs {
  template <class M>
  ParameterValue operator()(const ParameterInfo&, const M& value) const {
    return static_cast<Written>(value);
  }
};
struct FromNumber {
  template <class M>
  ParameterValue operator()(const ParameterInfo& info, M value) const {
    return from_number(info, static_cast<double>(value));
  }
};
ParameterValue from_duration(const ParameterInfo& info, Duration value);
ParameterValue from_distribution(const ParameterInfo& info, const Distribution& value);

/// A member that is an enumeration, or an optional one, seen as an integer.
struct AnyEnumeration {
  std::ptrdiff_t offset;
  void (*store)(void* member, std::int64_t value);
  std::optional<std::int64_t> (*load)(const void* member);
  std::vector<ParameterInfo::Choice> choices{};
  std::vector<std::int64_t> values{};  ///< one for each choice
};
AnyParameter choice_line(std::string_view name, std::string_view sentence, AnyEnumeration member);

template <class M, class E>
[[gnu::cold, gnu::noinline]] AnyParameter choice_line(std::string_view name, std::ptrdiff_t offset,
                                                      std::string_view sentence,
                                                      const std::vector<ChoiceOf<E>>& choices) {
  AnyEnumeration member{
      offset, [](void* at, std::int64_t value) { *static_cast<M*>(at) = static_cast<E>(value); },
      [](const void* at) -> std::optional<std::int64_t> {
        const M& value = *static_cast<const M*>(at);
        if constexpr (Bare<M>::optional) {
          if (!value) return std::nullopt;
          return static_cast<std::int64_t>(*value);
        } else {
          return static_cast<std::int64_t>(value);
        }
      }};
  for (std::size_t i = 0; i < choices.size(); ++i) {
    member.choices.push_back({choices[i].name, choices[i].sentence});
    member.values.push_back(static_cast<std::int64_t>(choices[i].value));
  }
  return choice_line(name, sentence, std::move(member));
}

}  // namespace detail

template <class T, class M>
Parameter<T> integer(std::string_view name, M T::*member, std::string_view sentence) {
  using Bare = typename detail::Bare<M>::Type;
  static_assert(std::is_integral_v<Bare>);
  Parameter<T> parameter = detail::line<M>(
      name, detail::offset_of(member), ParameterKind::integer, Unit::none, sentence,
      detail::WithoutFolder<detail::to_integer>{}, detail::WrittenAs<std::int64_t>{});
  parameter.info.minimum =
      std::is_unsigned_v<Bare> ? 0.0 : static_cast<double>(std::numeric_limits<Bare>::min());
  parameter.info.maximum =
      std::min(9007199254740992.0, static_cast<double>(std::numeric_limits<Bare>::max()));
  return parameter;
}

/// An integer whose member is a NodeCount, so that one of `keywords` may stand for it.
template <class T, class M>
Parameter<T> node_count(std::string_view name, M T::*member, std::string_view sentence,
                        std::vector<ParameterInfo::Choice> keywords = {}) {
  Parameter<T> parameter =
      detail::line<M>(name, detail::offset_of(member), ParameterKind::integer, Unit::none, sentence,
                      detail::WithoutFolder<detail::to_node_count>{}, detail::from_node_count);
  parameter.info.choices = std::move(keywords);
  return parameter;
}

template <class T, class M>
Parameter<T> number(std::string_view name, M T::*member, Unit unit, std::string_view sentence) {
  Parameter<T> parameter =
      detail::line<M>(name, detail::offset_of(member), ParameterKind::number, unit, sentence,
                      detail::WithoutFolder<detail::to_number>{}, detail::FromNumber{});
  if (unit == Unit::fraction) parameter.between(0.0, 1.0);
  if (unit == Unit::size) parameter.at_least(0.0);
  return parameter;
}

template <class T, class M>
Parameter<T> duration(std::string_view name, M T::*member, std::string_view sentence) {
  Parameter<T> parameter = detail::line<M>(
      name, detail::offset_of(member), ParameterKind::duration, Unit::duration, sentence,
      detail::WithoutFolder<detail::to_duration>{}, detail::from_duration);
  parameter.at_least(Duration::zero());
  return parameter;
}

template <class T, class M>
Parameter<T> boolean(std::string_view name, M T::*member, std::string_view sentence) {
  return detail::line<M>(name, detail::offset_of(member), ParameterKind::boolean, Unit::none,
                         sentence, detail::WithoutFolder<detail::to_boolean>{},
                         detail::WrittenAs<bool>{});
}

template <class T, class M>
Parameter<T> text(std::string_view name, M T::*member, std::string_view sentence) {
  return detail::line<M>(name, detail::offset_of(member), ParameterKind::text, Unit::none, sentence,
                         detail::WithoutFolder<detail::to_text>{},
                         detail::WrittenAs<std::string>{});
}

template <class T, class M>
Parameter<T> choice(std::string_view name, M T::*member, std::string_view sentence,
                    const std::vector<ChoiceOf<typename detail::Bare<M>::Type>>& choices) {
  return detail::choice_line<M>(name, detail::offset_of(member), sentence, choices);
}

/// Of spans of time and sizes no draw may be negative, save those of a normal: they become zero.
template <class T, class M>
Parameter<T> distribution(std::string_view name, M T::*member, Unit unit,
                          std::string_view sentence) {
  Parameter<T> parameter =
      detail::line<M>(name, detail::offset_of(member), ParameterKind::distribution, unit, sentence,
                      detail::to_distribution, detail::from_distribution);
  if (unit == Unit::duration || unit == Unit::size) parameter.at_least(0.0);
  return parameter;
}

namespace detail {
AnyParameter objects_line(std::string_view name, std::string_view sentence,
                          ParameterInfo::Objects objects);
}

/// A list of objects, each read by `table`, which may be the one that has this line. An Item has
/// the member `std::string place`. Such a line cannot be included() in another table.
template <class T, class Item>
Parameter<T> objects(std::string_view name, std::vector<Item> T::*member, std::string item_name,
                     const ParameterList& (*table)(), std::string_view sentence) {
  const auto add = [member](void* settings, const std::string& place) -> void* {
    Item& item = (static_cast<T*>(settings)->*member).emplace_back();
    item.place = place;
    return &item;
  };
  return detail::objects_line(name, sentence, {std::move(item_name), table, add});
}

template <class Item>
struct NamedList {
  std::string name;
  std::string place;
  std::vector<Item> items{};
};

/// An object of such lists, in the order of the file.
template <class T, class Item>
Parameter<T> named_lists(std::string_view name, std::vector<NamedList<Item>> T::*member,
                         std::string item_name, const ParameterList& (*table)(),
                         std::string_view sentence) {
  const auto add = [member](void* settings, const std::string& place) -> void* {
    Item& item = (static_cast<T*>(settings)->*member).back().items.emplace_back();
    item.place = place;
    return &item;
  };
  const auto add_list = [member](void* settings, const std::string& list,
                                 const std::string& place) {
    (static_cast<T*>(settings)->*member).push_back({list, place});
  };
  return detail::objects_line(name, sentence, {std::move(item_name), table, add, add_list});
}

}  // namespace faultline
