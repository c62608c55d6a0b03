// What a balancer tells of the servers behind it; the number is the server's own.
#pragma once

#include "sim/model/event_kind.hpp"

namespace faultline::load_balancer {

/// It does not answer health checks any more, or wants no requests.
inline constexpr EventKind server_lost{"server lost", "servers_lost", true};
/// Too many requests in a row have failed there.
inline constexpr EventKind server_ejected{"server ejected", "ejections", true};
/// It is asked again, after either.
inline constexpr EventKind server_returned{"server returned", "servers_returned", true};
/// A session, or whoever has a connection, goes on with another server; number = the session's.
inline constexpr EventKind session_moved{"session moved", "sessions_moved"};

}  // namespace faultline::load_balancer
