// Starts runs for a process that has used up its one simulation. A server that was forked earlier
// waits, and forks a fresh process for each request.
#pragma once

#include <functional>
#include <string>

#include <sys/types.h>

namespace faultline {

class ForkServer {
 public:
  /// Create the server before the process has a simulation or a second thread.
  explicit ForkServer(const std::function<std::string(const std::string&)>& work);
  ForkServer(const ForkServer&) = delete;
  ForkServer& operator=(const ForkServer&) = delete;
  ~ForkServer();

  /// Returns the result of `work`, or an empty string if its process failed. The request and the
  /// answer are each one line of text that is not empty.
  std::string call(const std::string& request) const;

 private:
  int socket_ = -1;
  pid_t server_ = -1;
};

}  // namespace faultline
