// A temporary file for data that does not fit into memory. It has no name, so it goes when the
// process ends, however that ends.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <stdexcept>
#include <string>

namespace faultline {

/// The file cannot be created, written or read, or has too many items. The message has the remedy.
class SpillError : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

/// As std::set_new_handler: `handler` gets the message of a SpillError first, and may end the
/// process, since an exception cannot unwind a simulation.
void set_spill_handler(void (*handler)(const char* message));
[[noreturn]] void throw_spill_error(const std::string& message);

/// Lies in $TMPDIR, or else in /var/tmp, since /tmp is often memory. Everything throws SpillError.
class SpillFile {
 public:
  SpillFile();
  SpillFile(const SpillFile&) = delete;
  SpillFile& operator=(const SpillFile&) = delete;
  ~SpillFile();

  void write(std::uint64_t offset, std::span<const std::byte> bytes);
  /// Several threads may read at once.
  void read(std::uint64_t offset, std::span<std::byte> bytes) const;

 private:
  [[noreturn]] void fail(int error) const;

  std::string folder_;
  int descriptor_ = -1;
};

}  // namespace faultline
