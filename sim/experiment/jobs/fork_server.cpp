#include "sim/experiment/jobs/fork_server.hpp"

#include <array>
#include <cerrno>
#include <csignal>
#include <string>

#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/scenario/json/strict.hpp"

namespace faultline {
namespace {

void send_json_line(int socket, const Json& json) {
  const std::string line = json.dump() + "\n";
  for (std::size_t sent = 0; sent < line.size();) {
    const ssize_t count = send(socket, &line[sent], line.size() - sent, MSG_NOSIGNAL);
    if (count < 0 && errno != EINTR) return;
    if (count > 0) sent += static_cast<std::size_t>(count);
  }
}

/// Null once the other end is closed.
Json receive_json_line(int socket) {
  std::string line;
  std::array<char, 4096> buffer{};
  while (!line.ends_with('\n')) {
    const ssize_t count = read(socket, buffer.data(), buffer.size());
    if (count == 0 || (count < 0 && errno != EINTR)) return nullptr;
    if (count > 0) line.append(buffer.data(), static_cast<std::size_t>(count));
  }
  return parse_strict(line);
}

pid_t fork_to(const std::function<void()>& work) {
  const pid_t child = fork();
  if (child != 0) return child;
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  try {
    work();
  } catch (const std::exception&) {
    _exit(1);
  }
  _exit(0);
}

bool ends_well(pid_t child) {
  int status = -1;
  while (child > 0 && waitpid(child, &status, 0) < 0 && errno == EINTR) {
  }
  return status == 0;
}

}  // namespace

ForkServer::ForkServer(const std::function<Json(const Json&)>& work) {
  std::array<int, 2> ends{};
  if (socketpair(AF_UNIX, SOCK_STREAM, 0, ends.data()) != 0) return;
  server_ = fork_to([&] {
    close(ends[0]);
    for (Json request; !(request = receive_json_line(ends[1])).is_null();) {
      const pid_t worker = fork_to([&] { send_json_line(ends[1], work(request)); });
      if (!ends_well(worker)) send_json_line(ends[1], nullptr);
    }
  });
  close(ends[1]);
  socket_ = ends[0];
}

ForkServer::~ForkServer() {
  close(socket_);
  ends_well(server_);
}

Json ForkServer::call(const Json& request) const {
  send_json_line(socket_, request);
  return receive_json_line(socket_);
}

}  // namespace faultline
