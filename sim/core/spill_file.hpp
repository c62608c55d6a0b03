// A temporary file for data that does not fit into memory. It has no name, so it goes when the
// process ends, however that ends.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <stdexcept>
#include <string>

namespace faultline {

/// The file cannot be created, written or read. The message names its folder and the remedy.
class SpillError : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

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
