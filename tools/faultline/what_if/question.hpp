// A line's scenario with its edits laid over it. The result is an ordinary scenario document.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/findings/page.hpp"
#include "sim/scenario/scenario.hpp"

#include "tools/faultline/what_if/line.hpp"

namespace faultline::what_if {

/// Made in two steps, so that scenarios that are compared can share a schedule. Both throw
/// BadInput.
class Question {
 public:
  /// Applies the overrides, each "NAME=VALUE", except for faults. `content` is the scenario of a
  /// resumed sweep, which does not get a fault again that it has. Chains share their load with the
  /// `compared` words.
  Question(const std::string& word, const std::vector<std::string>& overrides,
           const std::vector<std::string>& compared = {}, std::optional<Document> content = {});
  /// Applies every edit as a setting, to a design whose load and schedule are the caller's.
  Question(Line line, Document design);
  /// The longest timer that its faults must outlast, in seconds.
  double timer() const { return timer_; }
  /// The scenario's own seed, until finish() replaces it.
  Json seed() const;
  /// Warns if the scenario states another seed than the first of those that it is compared with.
  void warn_of_unused_seed(const Question& first) const;
  /// Adds the faults, and the time to recover from them.
  void finish(double timer, const std::optional<std::uint64_t>& seed);

  const std::string& word() const { return line_.word; }
  const Document& document() const { return document_; }
  /// The JSON pointer of a setting. Throws BadValue.
  std::string pointer_of(const std::string& name) const;
  /// Phrases; none for a file with nothing but --set.
  const std::vector<std::string>& assumptions() const { return assumptions_; }
  /// The most important of them, for any scenario. `scenario` is read from document().
  findings::PageSetup outline(const Scenario& scenario) const;
  /// The overrides with the schedule written out, so that further settings cannot move it.
  std::vector<std::string> pinned_overrides() const;

 private:
  bool is(Line::Source source) const { return line_.source == source; }
  /// Whether the topology and the clients are generated, and not written down anywhere.
  bool is_generated() const { return is(Line::Source::store) || is(Line::Source::chain); }
  void apply_settings(const std::function<void(Edit&)>& step);
  void add_nodes_for_replicas();
  void drop_displaced_defaults(const std::string& service);
  double longest_timer(const Scenario& calm) const;
  void spread_replica_reads();
  void apply(Layer layer, const std::function<void(Edit&)>& step);
  void put(const std::string& pointer, const Json& value);
  void set(const std::string& pointer, const Json& value);
  void set_workloads(const Edit& option);
  void set_pattern(const Edit& option);
  void set_cluster(const Edit& option);
  bool warn_if_no_effect(const std::string& pointer, const Edit& setting) const;
  bool set_real_setting(const std::string& pointer, const Edit& setting);
  void set_value(const Edit& setting);
  void append(const std::string& list, Json entry);
  void add_incident(Edit& option, const Scenario& calm);
  void drop_expectations_without_phase();
  summary::TypedSettings typed_settings() const;
  Scenario read() const;
  bool is_valid() const;

  Line line_;
  Document document_;
  std::vector<std::string> compared_;
  bool is_resumed_ = false;
  double timer_ = 0;
  double end_ = 0;  ///< The recovery from the last fault ends at this second.
  std::string applying_;
  std::map<std::string, std::string> options_;  ///< that set them, by JSON pointer

  /// The option of a pattern is stored under each JSON pointer that it has set.
  std::map<std::string, std::string> pattern_defaults_;
  std::map<std::string, bool> translated_;  ///< pointers that real settings have set: by a switch?
  std::vector<std::string> assumptions_;
  std::vector<std::string> faults_;       ///< the assumptions that are faults or changes
  std::vector<std::string> brief_setup_;  ///< before any change of the load
  std::size_t setup_phrases_ = 0;         ///< the first of the assumptions
};

}  // namespace faultline::what_if
