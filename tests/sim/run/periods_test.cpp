// Whatever comes back in a run: not so often that the run would never end.
#include <memory>
#include <set>
#include <string>
#include <string_view>

#include <doctest/doctest.h>

#include "models/catalog.hpp"

namespace faultline::testing {
namespace {

/// Whether somebody waits for this span again and again.
bool comes_back(const ParameterInfo& info) {
  static const std::set<std::string_view> others{"inquire_after", "lost_after", "map_lease",
                                                 "resend_after", "retransmission"};
  if (info.name == "pool_timeout") return false;      // once for each request, and 0 is no wait
  if (info.name == "catch_up_timeout") return false;  // likewise, for each election
  if (info.name == "deadlock_timeout") return false;  // likewise, for each wait for a lock
  return info.sentence.find("how often") != std::string::npos ||
         info.name.find("timeout") != std::string::npos || others.contains(info.name);
}

}  // namespace

TEST_CASE("no model does anything more often than can be meant") {
  std::size_t periods = 0;
  for (const Model* model : catalog()) {
    const ParameterList& list = model->parameters();
    const std::shared_ptr<void> parameters = model->make_parameters();
    for (const ParameterInfo& info : list.info()) {
      if (info.kind != ParameterKind::duration || !comes_back(info)) continue;
      CAPTURE(model->name());
      CAPTURE(info.name);
      ++periods;
      CHECK_THROWS_WITH_AS(list.assign(parameters.get(), info.name, std::string("1ns"), "."),
                           doctest::Contains("at least 1us)"), BadValue);
      CHECK_NOTHROW(list.assign(parameters.get(), info.name, std::string("1us"), "."));
    }
  }
  CHECK(periods > 50);
}

}  // namespace faultline::testing
