// The body of a put that wants to know exactly what it replaces, as SQL's INSERT ... ON CONFLICT or
// Redis's SET ... GET: of concurrent puts of a new key, only one is told that there was no row.
#pragma once

namespace faultline::leader_follower {

struct ReturnPrevious {};

}  // namespace faultline::leader_follower
