// A sweep's runs as a job array of Slurm: sbatch takes them, squeue says whether they still go on.
// Slurm decides where and when, and requeues the tasks of a node that fails.
//
//   tasks/slurm.sh           the job's script; each task of the array is a worker
//   tasks/slurm.job          that there is a job, or may be, and on which clusters; it is written
//                            before the job is submitted, so that --resume waits for one that goes
//                            on
//   tasks/slurm-JOB_TASK.txt what a worker has to say
#pragma once

#include <string>
#include <vector>

#include "sim/experiment/sweep/executors/executor.hpp"

namespace faultline {

class SlurmExecutor : public Executor {
 public:
  /// `folder`: with its whole path. Throws BadInput if Slurm is not there.
  SlurmExecutor(const ExecutorOptions& options, const std::string& folder, Progress& progress);

  void finish_earlier(const std::function<void()>& poll) override;
  bool run(std::uint64_t pending, const std::function<void()>& poll) override;

 private:
  void write_script(std::uint64_t workers) const;
  /// Until no job works in the folder. Says why one does not begin.
  void wait(const std::function<void()>& poll) const;

  ExecutorOptions options_;
  std::string folder_;
  std::string tasks_;
  Progress& progress_;
  std::vector<std::string> words_;
  std::uint64_t most_workers_ = 1;  ///< of one array
};

/// Throws BadInput if a job of Slurm's runs the sweep in a folder, or may: whoever resumes it
/// otherwise would run the same again.
void refuse_beside_slurm(const std::string& folder);

}  // namespace faultline
