#include "sim/scenario/reader/reading.hpp"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <tuple>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "sim/core/cold_sort.hpp"
#include "sim/core/empirical.hpp"
#include "sim/core/escape.hpp"
#include "sim/core/lists.hpp"
#include "sim/core/plain_text.hpp"
#include "sim/core/same_word.hpp"
#include "sim/core/text.hpp"
#include "sim/core/to_size.hpp"
#include "sim/scenario/json/distribution_object.hpp"
#include "sim/scenario/reader/read_objects.hpp"

namespace faultline {
namespace {

constexpr std::size_t longest_name = 100;

/// Terminals take orders from control characters, and texts are shown there.
const std::string& without_control(const std::string& text) {
  if (has_control(text, "\n\t")) {
    throw BadValue("control character in a string (only \\n and \\t are allowed)");
  }
  return text;
}

/// A number or text of a file as a parameter takes it. Precondition: neither object nor list.
ParameterValue to_parameter_value(const Json& json) {
  if (json.is_boolean()) return json.get<bool>();
  if (json.is_number_unsigned() && json.get<std::uint64_t>() > 9'007'199'254'740'992U) {
    return json.get<double>();
  }
  if (json.is_number_integer()) return json.get<std::int64_t>();
  if (json.is_number()) return json.get<double>();
  if (json.is_string()) return without_control(json.get_ref<const std::string&>());
  return std::monostate{};
}

std::string_view wanted(const ParameterInfo& info) {
  switch (info.kind) {
    case ParameterKind::integer:
      return "an integer";
    case ParameterKind::boolean:
      return "true or false";
    case ParameterKind::text:
    case ParameterKind::choice:
      return "a string";
    case ParameterKind::number:
    case ParameterKind::duration:
    case ParameterKind::distribution:
      return example_of(info.unit);
    case ParameterKind::objects:
      return "a list";
  }
  return "a value";
}

/// The same, in whatever form a parameter may be given; throws BadValue.
ParameterValue value_for(const ParameterInfo& info, const Json& json) {
  if (info.kind == ParameterKind::distribution && json.is_object()) {
    return distribution_text(json);
  }
  if (json.is_structured() || json.is_null()) {
    throw BadValue(fmt::format("{} is not {}", describe(json), wanted(info)));
  }
  return to_parameter_value(json);
}

}  // namespace

Json to_json(const ParameterValue& value) {
  return std::visit(
      [](const auto& v) -> Json {
        if constexpr (std::is_same_v<std::decay_t<decltype(v)>, std::monostate>) {
          return nullptr;
        } else {
          return v;
        }
      },
      value);
}

std::string describe(const Json& json) {
  constexpr std::size_t most = 60;
  if (json.is_object()) return "an object";
  if (json.is_array()) return "a list";
  if (!json.is_string()) return json.dump();
  std::string text = json.get_ref<const std::string&>();
  if (text.size() > most) {
    std::size_t end = most - 3;
    while (end > 0 && (static_cast<unsigned char>(text[end]) & 0xC0U) == 0x80U) --end;
    text = text.substr(0, end) + "...";
  }
  return "\"" + text + "\"";
}

Reading::Reading(const Document& d, const Registry& r, std::string f, Scenario& s)
    : document(d),
      registry(r),
      folder(std::move(f)),
      scenario(s),
      problems_(d.problems()),
      count_(problems_.size()) {}

void Reading::problem(const std::string& pointer, std::string message,
                      std::optional<std::size_t> offset) {
  list([&]() -> std::optional<Problem> {
    if (document.unread(pointer)) return std::nullopt;  // why was said when the file was read
    return document.problem(pointer, std::move(message), offset);
  });
}

void Reading::problem_at_key(const std::string& object, const std::string& key,
                             std::string message) {
  list([&] { return std::optional(document.problem_at_key(object, key, std::move(message))); });
}

template <class Make>
void Reading::list(Make make) {
  ++count_;
  if (full()) {
    ++unlisted_;
    return;
  }
  std::optional<Problem> problem = make();
  if (!problem || std::find(problems_.begin(), problems_.end(), *problem) != problems_.end())
    return;
  problems_.push_back(*std::move(problem));
}

bool Reading::is_at_fault(const std::string& pointer) const {
  return full() || std::any_of(problems_.begin(), problems_.end(), [&](const Problem& problem) {
           return (problem.pointer + "/").starts_with(pointer + "/");
         });
}

bool Reading::is_settled(const std::string& service) const {
  const auto position = position_of_service(scenario, service);
  return position && settled[*position];
}

void Reading::compare_problems(const Reading& other) {
  const auto is_elsewhere = [&](const Problem& problem) {
    return !document.agrees(other.document, problem.pointer);
  };
  std::erase_if(problems_, [&](const Problem& problem) {
    return !is_elsewhere(problem) && !other.full() &&
           std::none_of(other.problems_.begin(), other.problems_.end(),
                        [&](const auto& its) { return its.stands_with(problem); });
  });
  std::copy_if(other.problems_.begin(), other.problems_.end(), std::back_inserter(elsewhere_),
               is_elsewhere);
}

void Reading::keep_problems_shared_with(const Reading& corrected) {
  if (corrected.full()) return;
  // The hint in brackets may list other names there.
  const auto gist = [](const Problem& problem) {
    return std::pair(problem.pointer, problem.message.substr(0, problem.message.find(" (")));
  };
  std::erase_if(problems_, [&](const Problem& problem) {
    const auto is_within = [&](const Respelling& key) {
      return (problem.pointer + "/").starts_with(key.pointer + "/");
    };
    return std::ranges::none_of(misspelt_keys, is_within) &&
           std::ranges::count(corrected.problems_, gist(problem), gist) == 0;
  });
}

std::vector<Problem> Reading::take_problems() {
  for (const Problem& problem : elsewhere_) list([&] { return std::optional(problem); });
  cold_sort(problems_, [](const Problem& a, const Problem& b) {
    return std::tie(a.line, a.column) < std::tie(b.line, b.column);
  });
  if (unlisted_ > 0) {
    problems_.push_back({document.name(), 0, 0, "",
                         fmt::format("and at least {} more {} (fix these first)", unlisted_,
                                     unlisted_ == 1 ? "problem" : "problems")});
  }
  return std::move(problems_);
}

std::string Reading::hint(std::string_view word, std::span<const std::string> candidates) const {
  if (candidates.empty()) return "there are none";
  if (full()) return "";
  return suggestion(word, candidates);
}

std::string Reading::path_of(const std::string& name) {
  return scenario.files[name] = name.starts_with('/') ? name : folder + "/" + name;
}

std::vector<std::string> Reading::known_pointers() const {
  std::vector<std::string> known;
  const std::function<void(const std::string&, const Json&)> add = [&](const std::string& pointer,
                                                                       const Json& value) {
    known.push_back(pointer);
    if (value.is_array()) {
      for (std::size_t i = 0; i < value.size(); ++i) add(pointer_to(pointer, i), value[i]);
    } else if (value.is_object()) {
      for (const auto& [key, below] : value.items()) add(pointer_to(pointer, key), below);
    }
  };
  for (const auto& [key, value] : document.root().items()) {
    if (key != "sweep") add(pointer_to("", key), value);
  }
  for (const auto& [pointer, value] : fills_) add(pointer, value);
  return known;
}

void Reading::finish() {
  scenario.as_run = document.root();
  if (!scenario.files.empty()) {  // whoever reads the scenario as run must find them
    std::error_code error;
    const auto whole = std::filesystem::absolute(folder, error).lexically_normal();
    scenario.as_run["folder"] = error ? folder : whole.string();
  }
  // Values of one object mostly come one after the other, so the object is looked up once.
  Json* object = &scenario.as_run;
  std::string object_pointer;
  for (auto& [pointer, value] : fills_) {
    const std::size_t slash = pointer.rfind('/');
    const auto steps = steps_of(pointer);
    if (pointer.compare(0, slash, object_pointer) != 0) {
      object_pointer = pointer.substr(0, slash);
      object = &scenario.as_run;
      for (std::size_t i = 0; i + 1 < steps->size(); ++i) {
        object =
            object->is_array() ? &(*object)[*list_position((*steps)[i])] : &(*object)[(*steps)[i]];
      }
    }
    if (steps->back() == "-") {
      object->push_back(std::move(value));
    } else {
      (*object)[steps->back()] = std::move(value);
    }
  }
  fills_.clear();
}

namespace {

/// Whether something in it could not be read, which has been said.
bool has_unread(const Json& value) {
  return value.is_discarded() ||
         (value.is_structured() && std::any_of(value.begin(), value.end(), has_unread));
}

/// See ParameterInfo::list.
ParameterValue joined(const Json& items) {
  std::string text;
  for (const auto& [name, item] : items.items()) {
    if (items.is_array() ? !item.is_string() : !item.is_number_integer()) {
      throw BadValue(describe(item) +
                     (items.is_array() ? " is not a name" : " is not a whole number"));
    }
    if (!text.empty()) text += ", ";
    text += items.is_array() ? item.get<std::string>() : name + ": " + item.dump();
  }
  return without_control(text);
}

/// Reads {"us-east-1": 3, ...} or {"per_region": 3}. Reports each bad entry at its own place, and
/// then gives nothing.
std::optional<CountsByRegion> counts_by_region(Reading& reading, const ParameterInfo& info,
                                               const Located& at) {
  CountsByRegion counts;
  const auto largest = static_cast<std::size_t>(info.maximum.value_or(1e9));
  for (const auto& [name, value] : at.value->items()) {
    const Located entry{&value, pointer_to(at.pointer, name)};
    const bool exists = (name == "per_region" && at.value->size() == 1) ||
                        reading.region(name, entry.pointer).has_value();
    const auto number = reading.whole_number(entry, 0, largest);
    if (exists && number) counts[name] = static_cast<std::int64_t>(*number);
  }
  if (counts.size() < at.value->size()) return std::nullopt;
  return counts;
}

}  // namespace

bool Reading::assign(const ParameterList& list, void* settings, const ParameterInfo& info,
                     const Located& at) {
  if (has_unread(*at.value)) {
    ++count_;
    return false;
  }
  if (info.objects) return read_objects(*this, *info.objects, settings, at);
  if (info.by_region && at.value->is_object()) {
    const auto counts = counts_by_region(*this, info, at);
    return counts &&
           attempt(at.pointer, [&] { list.assign(settings, info.name, *counts, folder); });
  }
  const bool assigned = attempt(at.pointer, [&] {
    const ParameterValue value =
        info.list && at.value->is_structured() ? joined(*at.value) : value_for(info, *at.value);
    list.assign(settings, info.name, value, folder);
    const auto* const written = std::get_if<std::string>(&value);
    if (info.kind != ParameterKind::distribution || written == nullptr) return;
    for (EmpiricalFile& file : empirical_files(*written, info.unit, folder)) {
      path_of(file.name);
      notes_on_files.push_back({at.pointer, std::move(file.name), std::move(file.notes)});
    }
  });
  if (!assigned && at.value->is_string()) {
    const auto choices = collect(info.choices, [](const auto& choice) { return choice.name; });
    const auto meant = setting_meant(at.value->get<std::string>(), choices);
    if (meant && *at.value != *meant) respellings.push_back({at.pointer, *meant});
  }
  return assigned;
}

std::optional<std::string> Reading::text(const Located& at) {
  std::optional<std::string> result;
  attempt(at.pointer, [&] {
    if (!at.value->is_string()) {
      throw BadValue(describe(*at.value) + " is not a string");
    }
    result = without_control(at.value->get_ref<const std::string&>());
  });
  return result;
}

std::optional<bool> Reading::boolean(const Located& at) {
  if (at.value->is_boolean()) return at.value->get<bool>();
  problem(at.pointer, describe(*at.value) + " is not true or false");
  return std::nullopt;
}

std::optional<Duration> Reading::span(const Located& at) {
  std::optional<Duration> result;
  attempt(at.pointer, [&] {
    ParameterInfo info;
    info.kind = ParameterKind::duration;
    info.unit = Unit::duration;
    info.minimum = 0;
    result = detail::to_duration(info, value_for(info, *at.value));
  });
  return result;
}

std::optional<double> Reading::number(const Located& at, Unit unit, std::optional<double> minimum,
                                      std::optional<double> maximum) {
  std::optional<double> result;
  attempt(at.pointer, [&] {
    ParameterInfo info;
    info.kind = ParameterKind::number;
    info.unit = unit;
    info.minimum = minimum;
    info.maximum = maximum;
    result = detail::to_number(info, value_for(info, *at.value));
  });
  return result;
}

std::optional<std::size_t> Reading::whole_number(const Located& at, std::size_t minimum,
                                                 std::uint64_t maximum) {
  std::optional<std::size_t> result;
  attempt(at.pointer, [&] {
    ParameterInfo info;
    info.kind = ParameterKind::integer;
    info.minimum = static_cast<double>(minimum);
    info.maximum = static_cast<double>(maximum);
    result =
        to_size(static_cast<std::uint64_t>(detail::to_integer(info, value_for(info, *at.value))));
  });
  return result;
}

std::vector<std::pair<std::string, std::string>> Reading::texts(const Located& at,
                                                                const char* of_what) {
  std::vector<std::pair<std::string, std::string>> result;
  const auto add = [&](const std::string& name, const std::string& pointer) {
    if (!pointer.starts_with("/faults/")) return void(result.emplace_back(name, pointer));
    for (const auto& each : instances_meant(*this, name)) result.emplace_back(each, pointer);
  };
  if (at.value->is_string()) {
    add(at.value->get<std::string>(), at.pointer);
  } else if (at.value->is_array() && !at.value->empty()) {
    for (std::size_t i = 0; i < at.value->size(); ++i) {
      const Located item{&(*at.value)[i], pointer_to(at.pointer, i)};
      if (const auto name = text(item)) add(*name, item.pointer);
    }
  } else {
    problem(at.pointer,
            fmt::format("{} is not {} (a name, or a list of names)",
                        at.value->is_array() ? "an empty list" : describe(*at.value), of_what));
  }
  return result;
}

bool Reading::is_object(const Located& at, const char* what) {
  if (at.value->is_object()) return true;
  problem(at.pointer, fmt::format("{} is not {}", describe(*at.value), what));
  return false;
}

bool Reading::is_list(const Located& at, const char* what) {
  if (at.value->is_array()) return true;
  problem(at.pointer, fmt::format("{} is not {}", describe(*at.value), what));
  return false;
}

void Reading::check_name(const char* whose, const std::string& name, const std::string& object) {
  if (has_control(name)) {
    problem_at_key(object, name,
                   fmt::format("the name of a {} has a control character (remove it)", whose));
    return;
  }
  const bool sound = name.find_first_of("/@,\"\\") == std::string::npos;
  if (sound && !name.empty() && name.size() <= longest_name) return;
  problem_at_key(
      object, name,
      fmt::format("the name of a {} must have 1 to {} characters, and none of / @ , \" \\", whose,
                  longest_name));
}

namespace {

/// Something that `service` does for its clients and `front` does not; nothing if there is none.
std::optional<OperationKind> not_served(const Model& front, const ServiceSettings& service) {
  const std::shared_ptr<void> parameters = front.make_parameters();
  for (std::size_t number = 0; number < operation_kinds; ++number) {
    const auto kind = static_cast<OperationKind>(number);
    const bool served = service.model->serves(service.parameters.get(), kind);
    if (served && !front.serves(parameters.get(), kind)) return kind;
  }
  return std::nullopt;
}

/// Whether `front`, as it is by default, accepts the copies of `service` behind it.
bool accepts(const Model& front, const ServiceSettings& service) {
  Upstream copies;
  copies.name = copies.keeper = service.name;
  copies.nodes.resize(service.hosts.size());
  copies.regions.resize(service.hosts.size());
  copies.zones.resize(service.hosts.size());
  copies.copies = service.copies;
  copies.finds_rows = service.model->serves(service.parameters.get(), OperationKind::query);
  ServiceView view{"front", {EndpointId{}}, {0}, {"region"}, {0}, {copies}};
  Settlement out;
  front.settle(front.make_parameters().get(), view, out);
  return std::none_of(out.problems.begin(), out.problems.end(),
                      [](const auto& problem) { return problem.parameter == "upstream"; });
}

}  // namespace

std::string Reading::way_to_copies(const ServiceSettings& service) const {
  std::vector<std::string_view> finders;
  std::optional<OperationKind> missing;
  for (const Model* model : catalog) {
    if (!model->finds_copies()) continue;
    const bool known = service.model != nullptr;  // else something else is wrong with it
    if (const auto kind = known ? not_served(*model, service) : std::nullopt) {
      missing = kind;
    } else if (!known || accepts(*model, service)) {
      finders.push_back(model->name());
    }
  }
  if (finders.empty() && missing) {
    return fmt::format(
        "remove \"copies\" and target it directly: no model can route \"{}\" to the right one",
        name_of(*missing));
  }
  return fmt::format("put a router in front of it: {}", fmt::join(finders, ", "));
}

std::string Reading::needs_a_map(const ServiceSettings& service) const {
  return fmt::format(
      "the {} copies of \"{}\" hold different keys, and this caller has no shard map ({})",
      service.copies, service.name, way_to_copies(service));
}

std::string Reading::answers_nobody(const ServiceSettings& service) const {
  return fmt::format("\"{}\" takes no requests: it only manages its upstream (target that service)",
                     service.name);
}

void Reading::require_interfaces(InterfaceNames needed, const ServiceSettings& service,
                                 const std::string& pointer) {
  for (const std::string_view name : needed) {
    if (implements(*service.model, name)) continue;
    std::vector<std::string_view> models;
    for (const Model* model : catalog) {
      if (implements(*model, name)) models.push_back(model->name());
    }
    problem(pointer,
            fmt::format("\"{}\" is not a {} (choose a service with one of these models: {})",
                        service.name, name, fmt::join(models, ", ")));
  }
}

std::optional<std::uint32_t> Reading::service(const std::string& name, const std::string& pointer) {
  const auto& services = scenario.services;
  if (const auto position = position_of_service(scenario, name)) return position;
  if (services.empty()) return std::nullopt;  // which has been reported
  const auto names = collect(services, &ServiceSettings::name);
  note_spelling(pointer, name, names);
  problem(pointer, fmt::format("unknown service \"{}\" ({})", name, hint(name, names)));
  return std::nullopt;
}

ObjectReader::ObjectReader(Reading& reading, Located at)
    : reading_(reading), at_(std::move(at)), object_(*at_.value) {}

ObjectReader::~ObjectReader() {
  const std::vector<std::string> names(known_.begin(), known_.end());
  for (const auto& [key, value] : object_.items()) {
    if (known_.count(key) > 0) continue;
    const auto meant = setting_meant(key, names);
    if (meant) reading_.respellings.push_back({at(key), *meant, true});
    if (const auto near = reading_.full() ? std::nullopt : nearest(key, names);
        near && !object_.contains(*near)) {
      reading_.misspelt_keys.push_back({pointer_to(at_.pointer, key), *near, true});
    }
    // The command line takes these short names.
    const auto stands_for = [&, &typed = key](const std::string& name) {
      return (typed == "R" && name == "read_quorum") || (typed == "W" && name == "write_quorum") ||
             (is_one_of(typed, {"N", "RF", "replicas", "replication_factor"}) &&
              is_one_of(name, {"replicas", "replication_factor"}));
    };
    const auto own = std::ranges::find_if(names, stands_for);
    reading_.problem_at_key(
        at_.pointer, key,
        meant && object_.contains(*meant)
            ? fmt::format(R"({} means "{}", which is also set (remove one))", describe(key), *meant)
            : fmt::format(
                  "{} {} ({})", unknown_key_tag, describe(key),
                  own != names.end() ? "write " + describe(*own) : reading_.hint(key, names)));
  }
}

bool ObjectReader::has(const std::string& key) {
  known_.insert(key);
  return object_.contains(key);
}

std::optional<Located> ObjectReader::take(const std::string& key) {
  if (!has(key)) return std::nullopt;
  return Located{&object_[key], at(key)};
}

void ObjectReader::table(const ParameterList& list, void* settings) {
  for (const ParameterInfo& info : list.info()) {
    if (const auto value = take(info.name)) {
      reading_.assign(list, settings, info, *value);
    } else if (const ParameterValue filled = list.read(settings, info.name);
               !std::holds_alternative<std::monostate>(filled)) {
      reading_.fill(at(info.name), to_json(filled));
    }
  }
}

void ObjectReader::child(const std::string& key, const ParameterList& list, void* settings) {
  if (const auto value = take(key)) {
    if (reading_.is_object(*value, "an object")) {
      ObjectReader(reading_, *value).table(list, settings);
    }
  } else {
    reading_.fill(at(key), written(list, settings));
  }
}

Json written(const ParameterList& list, const void* settings) {
  Json object = Json::object();
  for (const ParameterInfo& info : list.info()) {
    const ParameterValue value = list.read(settings, info.name);
    if (!std::holds_alternative<std::monostate>(value)) object[info.name] = to_json(value);
  }
  return object;
}

}  // namespace faultline
