#include "tools/import/successors.hpp"

#include <algorithm>
#include <set>

#include "sim/core/plain_text.hpp"
#include "sim/summary/look_up.hpp"

#include "tools/import/names.hpp"

namespace faultline::traces {
namespace {

using NameSet = std::set<std::string>;

NameSet endpoint_names(const Json& service) {
  NameSet names;
  for (const auto& [name, steps] : member_at(service, {"endpoints"}).items()) names.insert(name);
  return names;
}

bool is_traced_service(const Json& service) {
  return service.contains("endpoints") && service.contains("cores");
}

std::string without_number(const std::string& name) {
  const std::size_t dash = name.find_last_not_of("0123456789");
  return dash != std::string::npos && name[dash] == '-' ? name.substr(0, dash) : name;
}

bool reaches_service(const Json& steps, const std::string& service) {
  if (!steps.is_structured()) return false;
  for (const char* key : {"call", "get", "put", "delete", "publish", "transaction"}) {
    if ((string_at(steps, {key}) + "/").starts_with(service + "/")) return true;
  }
  return std::any_of(steps.begin(), steps.end(),
                     [&](const Json& each) { return reaches_service(each, service); });
}

/// Whether `is` has the name of an RPC service or method wherever it differs from an "{id}" of
/// `was`.
bool spells_out(const std::string& was, const std::string& is) {
  if (was == "{id}") return !rpc_in_path(is, false).empty();
  const std::string path = is.starts_with("POST ") ? is.substr(5) : is;
  // The endpoints of untraced peers lack the method.
  if (rpc_in_path(path, false).empty() && rpc_in_path(path + "/Method", false).empty())
    return false;
  return std::ranges::equal(
      words_in(was, "/"), words_in(is, "/"),
      [&](std::string_view old, std::string_view now) { return old == now || old == "{id}"; });
}

/// Whether `is` differs from `was` only by a method, or by words such as "sha256" for "{id}".
bool tells_apart(const std::string& was, const std::string& is) {
  const auto matches = [&](std::string_view name) {
    return std::ranges::equal(
        words_in(was, "/ "), words_in(name, "/ "), [](std::string_view old, std::string_view now) {
          return old == now ||
                 (old == name_template(now) && now == name_template(now, NumberedWords::kept));
        });
  };
  const std::string method = is.substr(0, is.find(' '));
  return matches(is) ||
         (is_one_of(method, {"GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"}) &&
          matches(is.substr(method.size())));
}

void collect_callees(const Json& steps, NameSet& callees) {
  if (!steps.is_structured()) return;
  if (steps.contains("call")) callees.insert(string_at(steps, {"call"}));
  for (const Json& each : steps) collect_callees(each, callees);
}

class SuccessorFinder {
 public:
  SuccessorFinder(const Json& before, const Json& after)
      : before_(member_at(before, {"services"})), after_(member_at(after, {"services"})) {}

  Succession run(bool has_sidecars) {
    for (const auto& [name, service] : before_.items()) {
      if (is_traced_service(service)) found_[name] = of_service(name);
    }
    for (const auto& [name, service] : before_.items()) {
      if (is_traced_service(service)) continue;
      found_[name] = service.contains("upstream") ? of_companion(name) : of_store(name);
    }
    for (const auto& [name, service] : before_.items()) add_endpoints(service, found_[name]);
    for (const auto& [name, service] : before_.items()) {
      if (has_vanished(name)) vanished_.insert(name);
    }
    for (const std::string& name : has_sidecars ? vanished_ : NameSet()) {
      for (const std::string& endpoint : endpoint_names(before_[name])) add_forward(name, endpoint);
    }
    std::erase_if(found_, [](const auto& each) { return each.first == each.second; });
    return {std::move(found_), std::move(vanished_), std::move(wholes_)};
  }

 private:
  static std::string only(const NameSet& names) { return names.size() == 1 ? *names.begin() : ""; }

  std::string of_service(const std::string& name) const {
    if (after_.contains(name)) return name;
    NameSet alike;
    for (const auto& [other, service] : after_.items()) {
      if (!before_.contains(other) && is_traced_service(service) &&
          endpoint_names(service) == endpoint_names(before_[name]))
        alike.insert(other);
    }
    return only(alike);
  }

  void add_endpoints(const Json& earlier, const std::string& service) {
    const NameSet had = endpoint_names(earlier);
    const NameSet has = endpoint_names(member_at(after_, {service}));
    const std::string stem = service + "/";
    for (const std::string& was : had) {
      if (has.contains(was)) continue;
      NameSet parts = has;
      std::erase_if(parts, [&](const std::string& is) {
        return had.contains(is) || !(spells_out(was, is) || tells_apart(was, is));
      });
      if (parts.size() > 1) {
        for (const std::string& part : parts) wholes_[stem + part] = stem + was;
      } else if (parts.size() == 1 && spells_out(was, only(parts))) {
        found_[stem + was] = stem + only(parts);
      }
    }
  }

  static bool is_same_kind(const Json& a, const Json& b) {
    return is_traced_service(a) == is_traced_service(b) &&
           string_at(a, {"preset"}) == string_at(b, {"preset"}) &&
           string_at(a, {"model"}) == string_at(b, {"model"});
  }

  bool has_vanished(const std::string& name) const {
    if (!found_.at(name).empty() || !namesakes(after_, name).empty()) return false;
    const Json& earlier = before_[name];
    for (const auto& [other, service] : after_.items()) {
      if (before_.contains(other) || !is_same_kind(earlier, service)) continue;
      if (!is_traced_service(service)) return false;
      for (const std::string& endpoint : endpoint_names(service)) {
        if (earlier["endpoints"].contains(endpoint)) return false;
      }
    }
    return true;
  }

  /// A call passed through at most two sidecars: the caller's and the callee's.
  void add_forward(std::string service, std::string endpoint) {
    const std::string from = service + "/" + endpoint;
    for (int hop = 0; hop < 2 && vanished_.contains(service); ++hop) {
      NameSet callees;
      collect_callees(member_at(before_, {service, "endpoints", endpoint}), callees);
      const std::string callee = only(callees);
      service = callee.substr(0, callee.find('/'));
      endpoint = callee.substr(callee.find('/') + 1);
    }
    if (service.empty() || vanished_.contains(service)) return;
    found_[from] = with_successors(service + "/" + endpoint, "call", found_).get<std::string>();
  }

  /// A worker or an autoscaler is named after its service.
  std::string of_companion(const std::string& name) const {
    if (after_.contains(name)) return name;
    const auto owner = before_[name]["upstream"].back().get<std::string>();
    if (!found_.contains(owner) || !name.starts_with(owner)) return "";
    const std::string renamed = found_.at(owner) + name.substr(owner.size());
    return after_.contains(renamed) ? renamed : "";
  }

  /// The Jaccard index of the endpoints that call each, among those of both imports.
  double shared_callers(const std::string& old_store, const std::string& new_store) const {
    double both = 0;
    double either = 0;
    for (const auto& [was, is] : found_) {
      for (const auto& [endpoint, steps] : member_at(before_, {was, "endpoints"}).items()) {
        const Json& now = member_at(after_, {is, "endpoints", endpoint});
        if (now.is_null()) continue;
        const bool called = reaches_service(steps, old_store);
        const bool calls = reaches_service(now, new_store);
        both += called && calls;
        either += called || calls;
      }
    }
    return both / std::max(1.0, either);
  }

  static NameSet namesakes(const Json& services, const std::string& name) {
    NameSet names;
    for (const auto& [other, service] : services.items()) {
      if (without_number(other) == without_number(name)) names.insert(other);
    }
    return names;
  }

  /// The store may also be a broker or an untraced service.
  std::string of_store(const std::string& name) const {
    const NameSet numbered = namesakes(after_, name);
    const bool same_names = numbered == namesakes(before_, name);
    if (same_names && numbered.size() == 1) return name;
    std::map<double, NameSet> by_score;
    for (const auto& [other, service] : after_.items()) {
      const bool is_new_alike = !after_.contains(name) && !before_.contains(other) &&
                                is_same_kind(service, before_[name]);
      if (is_new_alike || numbered.contains(other))
        by_score[shared_callers(name, other)].insert(other);
    }
    if (by_score.empty()) return "";
    const auto& [score, best] = *by_score.rbegin();
    if (same_names && best.contains(name)) return name;
    return score > 0 ? only(best) : "";
  }

  const Json& before_;
  const Json& after_;
  Successors found_;
  NameSet vanished_;
  Successors wholes_;
};

}  // namespace

Succession find_successors(const Json& before, const Json& after, bool has_sidecars) {
  return SuccessorFinder(before, after).run(has_sidecars);
}

std::string endpoint_successor(const std::string& service, const std::string& endpoint,
                               const Successors& successors) {
  const auto found = successors.find(service + "/" + endpoint);
  return found == successors.end() ? endpoint : found->second.substr(found->second.find('/') + 1);
}

Json with_endpoint_keys(const Json& value, const std::string& service,
                        const Successors& successors) {
  if (!value.is_object()) return value;
  Json object = Json::object();
  for (const auto& [name, item] : value.items())
    object[endpoint_successor(service, name, successors)] = item;
  return object;
}

Json with_successors(Json value, const std::string& key, const Successors& successors) {
  const auto renamed = [&](const std::string& text) {
    const auto found = successors.find(text.substr(0, text.find('/')));
    const std::string name = found == successors.end() || found->second.empty()
                                 ? text
                                 : found->second + text.substr(found->first.size());
    return name.contains('/') && successors.contains(name) ? successors.at(name) : name;
  };
  if (value.is_object()) {
    Json object = Json::object();
    for (const auto& [name, item] : value.items()) {
      object[key == "pools" ? renamed(name) : name] = with_successors(item, name, successors);
    }
    if (object.contains("mix"))
      object["mix"] = with_endpoint_keys(object["mix"], string_at(object, {"target"}), successors);
    return object;
  }
  if (value.is_array()) {
    for (Json& item : value) item = with_successors(item, key, successors);
  } else if (value.is_string() && !is_one_of(key, {"model", "preset", "topic", "topics", "endpoint",
                                                   "table", "name", "label", "description"})) {
    return renamed(value.get<std::string>());
  }
  return value;
}

}  // namespace faultline::traces
