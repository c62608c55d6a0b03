// The part of Reading that notes other spellings of known words, for read_scenario() to correct.
#include <algorithm>

#include "sim/core/same_word.hpp"
#include "sim/scenario/reader/reading.hpp"

namespace faultline {

void Reading::note_spelling(const std::string& pointer, const std::string& word,
                            std::span<const std::string> candidates) {
  const auto meant = word_meant(word, candidates);
  const Json::json_pointer at(pointer);
  if (!meant || *meant == word || at.empty() || !document.root().contains(at)) return;
  const Json& value = document.root()[at];
  const bool in_text = value.is_string() && value.get_ref<const std::string&>().starts_with(word);
  const std::string written = in_text ? value.get<std::string>() : at.back();
  if (!written.starts_with(word)) return;
  respellings.push_back({pointer, *meant + written.substr(word.size()), !in_text});
}

std::optional<std::string> Reading::note_key_spelling(const std::string& object,
                                                      const std::string& key,
                                                      std::span<const std::string> candidates) {
  auto meant = word_meant(key, candidates);
  if (meant && *meant != key) respellings.push_back({pointer_to(object, key), *meant, true});
  return meant;
}

void Reading::note_old_pointer(const Located& object, const std::string& key,
                               const std::string& pointer) {
  const std::string present = upgraded_name(key);
  if (present == key || std::ranges::count(pointer, '/') != 3 ||
      std::ranges::contains(known_pointers(), pointer))
    return;
  if (object.value->contains(present)) {
    problem_at_key(object.pointer, key, "means " + present + ", which is also set (remove one)");
  }
  respellings.push_back({pointer_to(object.pointer, key), present, true});
}

/// One part at a time: the region or the service, then the zone.
void Reading::note_place_spelling(const std::string& place, const std::string& pointer) {
  std::vector<std::string> names = scenario.topology.regions;
  for (const ServiceSettings& service : scenario.services) names.push_back(service.name);
  names.emplace_back("rest");
  const std::string first = place.substr(0, place.find('/'));
  const std::size_t before = respellings.size();
  note_spelling(pointer, word_meant(first, names) ? first : first.substr(0, first.rfind('.')),
                names);
  if (respellings.size() > before) return;
  names.clear();
  for (const Zone& zone : scenario.topology.zones) names.push_back(zone.name);
  note_spelling(pointer, place.substr(0, place.find('/', first.size() + 1)), names);
}

}  // namespace faultline
