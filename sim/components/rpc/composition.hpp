// An answer that several services have a part in: one has what was asked for, the others have to
// be asked besides. Who is this, what does it cost, what else might he like?
//
//   in turn    one after the other, the one with the data last: their times add up, and a write
//              happens only if the others agree
//   at once    as slow as the slowest (of n that take exponential times, H(n) = 1 + 1/2 + ... + 1/n
//              times the mean); a write happens whatever the others say
//
//   Composition page(context, others, {.at_once = true});
//   co_return co_await page.call(request, store.call(request));
#pragma once

#include <vector>

#include "sim/components/rpc/caller.hpp"

namespace faultline {

class Composition {
 public:
  struct Settings {
    bool at_once = false;
    bool degrades = false;  ///< it does without others that fail, and says so (Quality)
  };

  /// All must outlive this.
  Composition(Context& context, std::vector<Caller*> others, Settings settings)
      : context_(context), others_(std::move(others)), settings_(settings) {}

  /// `data` asks for the data. The answer is as large as all parts of it.
  Task<Response> call(Request request, Task<Response> data);

 private:
  Task<Response> ask_the_others(Request request);
  Response put_together(const Request& request, Response data, const Response& others);

  Context& context_;
  std::vector<Caller*> others_;
  Settings settings_;
};

}  // namespace faultline
