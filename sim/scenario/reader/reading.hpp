// What the readers of a scenario's parts share: the document, the problems found so far, the
// scenario as far as it is read. Private to sim/scenario.
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "sim/core/parameters.hpp"
#include "sim/scenario/json/document.hpp"
#include "sim/scenario/reader/file_notes.hpp"
#include "sim/scenario/rules.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/scenario/workload/trace.hpp"

namespace faultline {

/// A value and where it stands.
struct Located {
  const Json* value;
  std::string pointer;
};

Json to_json(const ParameterValue& value);
/// "an object", "a list", or the value itself, cut short: what stands there, for messages.
std::string describe(const Json& json);

class Reading {
 public:
  Reading(const Document& document, const Registry& registry, std::string folder,
          Scenario& scenario);

  const Document& document;
  const Registry& registry;
  const Catalog& catalog = registry.models();
  std::string folder;
  Scenario& scenario;
  std::vector<FileNotes> notes_on_files;
  TextKeys text_keys;
  /// Never null once read_prices() has run. The scenario gets it only if it asks for a bill.
  std::shared_ptr<Pricing> pricing;

  void problem(const std::string& pointer, std::string message,
               std::optional<std::size_t> offset = std::nullopt);
  void problem_at_key(const std::string& object, const std::string& key, std::string message);
  /// Another reading of the document counts other values of keys that stand several times. Takes
  /// over what it has found wrong with them; drops what is wrong elsewhere only if ours count.
  void compare_problems(const Reading& other);
  /// `corrected` has read the document without `misspelt_keys`. Drops the problems that it does not
  /// have, except those of these keys themselves.
  void keep_problems_shared_with(const Reading& corrected);
  /// The problems in order of place; the last says how many more there are than are listed.
  std::vector<Problem> take_problems();
  bool clean() const { return count_ == 0; }
  /// How often something was found wrong, whether or not it is worth telling.
  std::size_t count() const { return count_; }
  /// Whether something is wrong at `pointer`, or within what stands there. If the list of problems
  /// is full, it may be.
  bool is_at_fault(const std::string& pointer) const;
  /// Nobody will see further problems.
  bool full() const { return problems_.size() >= most_problems; }
  /// "did you mean ...", "known: ..." for a message.
  std::string hint(std::string_view word, std::span<const std::string> candidates) const;

  /// Call where `word`, which the text or else the key at `pointer` begins with, is none of the
  /// `candidates`. If it spells one of them, read_scenario() corrects it and reads again.
  void note_spelling(const std::string& pointer, const std::string& word,
                     std::span<const std::string> candidates);
  /// The same for a key of the object at `object`. The candidate that it spells, if any.
  std::optional<std::string> note_key_spelling(const std::string& object, const std::string& key,
                                               std::span<const std::string> candidates);
  /// The same for a region, a zone, a host, a node or a role.
  void note_place_spelling(const std::string& place, const std::string& pointer);
  /// The same for a key of `object` that stands for `pointer`, if that ends in an old name.
  void note_old_pointer(const Located& object, const std::string& key, const std::string& pointer);
  std::vector<Respelling> respellings;
  /// Unknown keys that have been reported, with what they probably mean.
  std::vector<Respelling> misspelt_keys;

  /// Notes a value that the file leaves out, for the scenario as run. A pointer that ends in "/-"
  /// adds to a list.
  void fill(std::string pointer, Json value) {
    fills_.emplace_back(std::move(pointer), std::move(value));
  }
  /// The path of a file that the scenario reads, as seen from here. Notes that it does.
  std::string path_of(const std::string& name);
  /// The pointers of all that stands in the file or has been filled in so far.
  std::vector<std::string> known_pointers() const;
  /// Writes the scenario as run. Unless clean(), it is incomplete.
  void finish();

  /// Runs `read`; what it finds wrong (BadValue) becomes a problem at `pointer`.
  template <class Read>
  bool attempt(const std::string& pointer, Read read) {
    try {
      read();
      return true;
    } catch (const BadValue& error) {
      problem(pointer, error.what(), error.offset());
      return false;
    }
  }

  /// Reads one parameter of `list` into `settings`; false if it cannot be.
  bool assign(const ParameterList& list, void* settings, const ParameterInfo& info,
              const Located& at);

  // Readers of single values; each reports what is wrong and then gives nothing.
  std::optional<std::string> text(const Located& at);
  std::optional<bool> boolean(const Located& at);
  std::optional<Duration> span(const Located& at);
  std::optional<double> number(const Located& at, Unit unit, std::optional<double> minimum = {},
                               std::optional<double> maximum = {});
  std::optional<std::size_t> whole_number(const Located& at, std::size_t minimum,
                                          std::uint64_t maximum);
  /// A text, or a list of texts, each with its pointer.
  std::vector<std::pair<std::string, std::string>> texts(const Located& at, const char* of_what);
  bool is_object(const Located& at, const char* what);
  bool is_list(const Located& at, const char* what);
  /// A name that may stand in file names, tables and "NAME/number".
  void check_name(const char* whose, const std::string& name, const std::string& object);

  /// Which hosts there are at a place could not be read, which has been said: nobody is blamed for
  /// naming what may stand there. Without a name: which places there are.
  void doubt_hosts(const std::string& place = "") { places_in_doubt_.push_back(place); }
  bool hosts_in_doubt(const std::string& place = "") const;
  /// The same of the times of faults and of the run: nobody is blamed for naming a phase.
  bool phases_in_doubt = false;
  /// Which services have met their models, and so have all that are behind them.
  std::vector<bool> settled;
  bool is_settled(const std::string& service) const;
  /// Looks up everything by name from now on. Call when the topology is complete.
  void index_places();
  /// The regions that have hosts, clients' apart.
  std::vector<std::string> regions_with_hosts() const;
  /// Position of a region; reports an unknown one.
  std::optional<std::uint32_t> region(const std::string& name, const std::string& pointer);
  std::optional<std::uint32_t> service(const std::string& name, const std::string& pointer);
  /// What to do to ask a service in several copies.
  std::string way_to_copies(const ServiceSettings& service) const;
  /// What is wrong if somebody asks a service in several copies who cannot tell them apart.
  std::string needs_a_map(const ServiceSettings& service) const;
  /// What is wrong if somebody asks a service that takes no requests.
  std::string answers_nobody(const ServiceSettings& service) const;
  /// Reports each of these interfaces that the model of `service` does not implement.
  void require_interfaces(InterfaceNames needed, const ServiceSettings& service,
                          const std::string& pointer);
  /// The hosts that a place means: a region ("eu-west-1"), a zone ("eu-west-1/a"), a host
  /// ("eu-west-1/0") or a node's host ("store/2"). A region includes its clients' host if asked.
  std::vector<HostId> hosts(const std::string& place, const std::string& pointer,
                            bool with_clients);
  /// A node by name ("store/2"); nothing, and no problem, if no service is named so.
  std::optional<NodeRef> node(const std::string& name, const std::string& pointer);

 private:
  std::optional<std::vector<HostId>> find_hosts(const std::string& place, bool with_clients) const;
  /// Lists the problem that `make` gives, if it does, once; if nobody would see it, it is only
  /// counted.
  template <class Make>
  void list(Make make);

  std::vector<Problem> problems_;
  std::vector<Problem> elsewhere_;  ///< in values that count in other readings
  std::size_t count_;
  std::size_t unlisted_ = 0;
  std::vector<std::pair<std::string, Json>> fills_;
  std::size_t named_hosts_ = 0;
  std::vector<std::string> places_in_doubt_;
  // The index of places; hosts without those of clients.
  std::unordered_map<std::string, std::uint32_t> regions_;
  std::unordered_map<std::string, std::uint32_t> zones_;
  std::unordered_map<std::string, std::uint32_t> hosts_;
  std::vector<std::vector<HostId>> hosts_of_region_;
  std::vector<std::vector<HostId>> hosts_of_zone_;
};

/// Begins the message about a key that nobody asked for.
inline constexpr std::string_view unknown_key_tag = "unknown key";

/// Reads an object key by key; what nobody asked for is an unknown key.
class ObjectReader {
 public:
  ObjectReader(Reading& reading, Located at);
  /// Reports the keys that were not taken.
  ~ObjectReader();
  ObjectReader(const ObjectReader&) = delete;
  ObjectReader& operator=(const ObjectReader&) = delete;

  /// Reads all parameters of `list` that are there into `settings`, and fills in the others.
  void table(const ParameterList& list, void* settings);
  /// The value of `key`, or nothing.
  std::optional<Located> take(const std::string& key);
  bool has(const std::string& key);
  const std::string& pointer() const { return at_.pointer; }
  /// The pointer of a member.
  std::string at(std::string_view key) const { return pointer_to(at_.pointer, key); }
  /// Reads a child object with a table, or fills it in.
  void child(const std::string& key, const ParameterList& list, void* settings);

 private:
  Reading& reading_;
  Located at_;
  const Json& object_;
  std::set<std::string> known_;
};

/// All that `list` has to say of `settings`, as it would be written in a file.
Json written(const ParameterList& list, const void* settings);

/// The pointer of a parameter of the object at `pointer`, or of a place within one.
inline std::string place_of(const std::string& pointer, std::string_view parameter) {
  return parameter.starts_with('/') ? std::string(parameter) : pointer_to(pointer, parameter);
}

/// What the model sees of its deployment before there are nodes; of several copies, what the first
/// does. Precondition: what is behind the service is settled.
ServiceView preview(const Reading& reading, const ServiceSettings& service, std::uint32_t copy = 0);

/// read_scenario() without the effect of "scale", and before announce_demand().
Scenario read_unscaled(const Document& document, const Registry& registry,
                       const std::string& folder);

/// Replaces the scenario with one of instances, if a service has "per_region". Throws BadInput.
bool read_per_region(Reading& reading, const std::string& folder);
/// Returns "db-eu-west-1/leader" and so on for "db/leader", and otherwise just the name.
std::vector<std::string> instances_meant(const Reading& reading, const std::string& name);
/// Calls Model::expect_demand() of every service. Precondition: the scenario is valid.
void announce_demand(Scenario& scenario);

// The parts, in the order in which they depend on each other.
void read_topology(Reading& reading, ObjectReader& root);
void read_services(Reading& reading, ObjectReader& root);
void read_workloads(Reading& reading, ObjectReader& root);
void read_faults(Reading& reading, ObjectReader& root);
void read_expectations(Reading& reading, ObjectReader& root);
void read_sweep(Reading& reading, ObjectReader& root);
void read_study(Reading& reading, ObjectReader& root);

}  // namespace faultline
