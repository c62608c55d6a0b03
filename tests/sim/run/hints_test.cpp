// Complaints say what would be right, and here they are taken at their word: whatever a workload
// asks for, of whatever model and through whatever stands in front, following the hint works.
#include <algorithm>
#include <string>
#include <vector>

#include <doctest/doctest.h>
#include <fmt/format.h>

#include "models/catalog.hpp"
#include "sim/scenario/reader/reader.hpp"

namespace faultline::testing {
namespace {

/// A service "rows" of the model `rows`, in one copy or several, and perhaps one of the model
/// `front` before it; a workload that asks `target` for one kind of thing.
struct Attempt {
  std::string rows;
  int copies = 1;
  std::string front{};
  OperationKind kind = OperationKind::get;
  std::string target = "rows";

  /// What is wrong with it; nothing if all is well.
  std::string complaint() const {
    const std::string before =
        front.empty()
            ? ""
            : fmt::format(R"(, "front": {{"model": "{}", "upstream": "rows", "nodes": 1}})", front);
    const std::string text = fmt::format(
        R"({{"topology": {{"regions": {{"here": 10}}}},
             "services": {{"rows": {{"model": "{}", "copies": {}, "nodes": 3}}{}}},
             "workloads": {{"users": {{"target": "{}", "mix": {{"{}": 1}}}}}}}})",
        rows, copies, before, target, name_of(kind));
    try {
      read_scenario(Document::parse(text, "x.json"), registry(), ".");
    } catch (const BadInput& error) {
      return error.what();
    }
    return "";
  }
};

/// The names that stand between `begin` and `end` in a text, with commas between them.
std::vector<std::string> names_in(const std::string& text, const std::string& begin,
                                  const std::string& end) {
  std::vector<std::string> names;
  std::size_t at = text.find(begin);
  if (at == std::string::npos) return names;
  at += begin.size();
  const std::size_t last = text.find(end, at);
  while (at < last) {
    const std::size_t comma = std::min(text.find(", ", at), last);
    names.push_back(text.substr(at, comma - at));
    at = comma + 2;
  }
  return names;
}

bool has(const std::string& text, const char* what) { return text.find(what) != std::string::npos; }

void check_fine(const Attempt& attempt) {
  CAPTURE(attempt.front);
  CHECK(attempt.complaint() == "");
}

/// Does what is said of several copies whose keys nobody knows.
void follow_to_copies(const Attempt& refused, const std::string& complaint) {
  const auto fronts = names_in(complaint, "put a router in front of it: ", ")");
  for (const std::string& front : fronts) {
    check_fine({refused.rows, refused.copies, front, refused.kind, "front"});
  }
  if (!fronts.empty()) return;
  REQUIRE(has(complaint, "remove \"copies\""));
  check_fine({refused.rows, 1, "", refused.kind, "rows"});
}

template <class Visit>
void for_each_kind(const Model& model, Visit visit) {
  const auto parameters = model.make_parameters();
  for (std::size_t number = 0; number < operation_kinds; ++number) {
    const auto kind = static_cast<OperationKind>(number);
    if (model.serves(parameters.get(), kind)) visit(kind);
  }
}

}  // namespace

TEST_CASE("who is sent to a service in front of copies is served there") {
  for (const Model* model : catalog()) {
    if (!has_replicas(*model, model->make_parameters().get())) continue;
    for_each_kind(*model, [model](OperationKind kind) {
      const Attempt attempt{std::string(model->name()), 3, "", kind, "rows"};
      const std::string complaint = attempt.complaint();
      CAPTURE(complaint);
      REQUIRE(has(complaint, "the 3 copies of \"rows\" hold different keys"));
      follow_to_copies(attempt, complaint);
    });
  }
}

TEST_CASE("who is sent past a service that cannot pass things on is served there") {
  int refused = 0;
  for (const Model* model : catalog()) {
    if (!has_replicas(*model, model->make_parameters().get())) continue;
    for (const Model* front : catalog()) {
      if (front->keeps_data()) continue;
      for_each_kind(*model, [&](OperationKind kind) {
        const int copies = front->finds_copies() ? 3 : 1;
        const Attempt attempt{std::string(model->name()), copies, std::string(front->name()), kind,
                              "front"};
        const std::string complaint = attempt.complaint();
        if (!has(complaint, "\"front\" cannot forward")) return;
        CAPTURE(complaint);
        ++refused;
        if (copies > 1) return follow_to_copies(attempt, complaint);
        REQUIRE(has(complaint, "(target \"rows\" directly)"));
        check_fine({attempt.rows, 1, "", kind, "rows"});
      });
    }
  }
  CHECK(refused > 0);
}

TEST_CASE("who is told of models that do a thing finds that they do") {
  for (const OperationKind kind : {OperationKind::transaction, OperationKind::query}) {
    const std::string complaint = Attempt{"gossip", 1, "", kind, "rows"}.complaint();
    CAPTURE(complaint);
    const auto models = names_in(complaint, "; ", " do");
    REQUIRE(models.size() > 1);
    for (const std::string& model : models) check_fine({model, 1, "", kind, "rows"});
  }
}

}  // namespace faultline::testing
