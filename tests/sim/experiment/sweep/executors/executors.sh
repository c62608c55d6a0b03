#!/bin/bash
# The same sweep by processes of this machine, by a real Slurm and by a real Open MPI, with a task
# that is requeued and workers that are killed: the same tables, byte for byte. Slurm runs here for
# that long: one node, without systemd or cgroups, on ports and in a folder of its own. Prints what
# is wrong, and fails if anything is.
#
#   tests/sim/experiment/sweep/executors/executors.sh FAULTLINE       FAULTLINE: the program
set -uo pipefail
faultline=$(readlink -f "${1:?usage: tests/sim/experiment/sweep/executors/executors.sh FAULTLINE}")
tests=$(readlink -f "$(dirname "$0")/../../../..")
work=$(mktemp -d)
chmod 755 "$work"
cd "$work" || exit 2
# Of a job of another Slurm in which this may run.
unset "${!SLURM_@}" "${!SBATCH_@}" "${!OMPI_@}"
export OMPI_ALLOW_RUN_AS_ROOT=1 OMPI_ALLOW_RUN_AS_ROOT_CONFIRM=1 PATH=$PATH:/usr/sbin:/sbin

# shellcheck source=tests/support/asking.sh
source "$tests/support/asking.sh"
daemons=()
workers_of() { pgrep -f "^$faultline sweep-worker $work/$1"; }
end_all() {
  local all
  mapfile -t all < <(workers_of "")
  kill -KILL "${all[@]}" 2> /dev/null
  # Each waits for the one before to be gone: a node's daemon for its controller, both for munged.
  for (( i = ${#daemons[@]} - 1; i >= 0; --i )); do
    kill -TERM "${daemons[i]}" 2> /dev/null
    for _ in $(seq 30); do kill -0 "${daemons[i]}" 2> /dev/null || break; sleep 0.1; done
    kill -KILL "${daemons[i]}" 2> /dev/null
  done
  rm -rf "$work"
}
trap end_all EXIT

# As for all, but for a minute at most: an engine may never begin.
expect() {
  local wanted=$1 status=0
  shift
  /usr/bin/timeout 60 "$faultline" "$@" > out 2> err < /dev/null || status=$?
  (( status == wanted )) ||
    complain "faultline $*: exit status $status, not $wanted; $(tail -n 5 out err)"
}
# until_true COMMAND...: waits for half a minute at most.
until_true() {
  for _ in $(seq 600); do "$@" > /dev/null 2>&1 && return; sleep 0.05; done
  complain "in vain: $*"
  return 1
}
same_as_local() {
  dump "$1" | cmp -s - local.txt || complain "$1: other tables than by processes of this machine"
}
dump() {
  local table
  for table in sweep points parameters runs metrics checks expectations estimates; do
    "$faultline" query "$1" "SELECT * FROM $table" --csv
  done
}
# killed_worker FOLDER WORDS...: a sweep into the folder, one of whose workers is killed: some runs
# are missing then, and that is said.
killed_worker() {
  local sweeping status=0
  "$faultline" "${@:2}" --out "$1" > out 2> err &
  sweeping=$!
  until_true workers_of "$1"
  kill -KILL "$(workers_of "$1" | head -n 1)"
  wait "$sweeping" || status=$?
  (( status == 3 )) || complain "$1: a worker was killed, and the exit status is $status"
  warns "of 12 runs produced no result (--resume runs them again)"
}
# slurm_conf PORT: a controller and a node, of this user, at that port and the next.
slurm_conf() {
  cat <<END_OF_CONF
ClusterName=test
SlurmctldHost=$(hostname -s)(127.0.0.1)
SlurmctldPort=$1
SlurmdPort=$(($1 + 1))
AuthType=auth/munge
# A requeued task waits until its credential has expired: two minutes, or what is said here, if that
# is five seconds at least. A busy machine must have started it before, so a little more.
AuthInfo=socket=$work/munge.socket,cred_expire=8
SlurmUser=$(id -un)
SlurmdUser=$(id -un)
StateSaveLocation=$work/state
SlurmdSpoolDir=$work/spool
SlurmctldPidFile=$work/slurmctld.pid
SlurmdPidFile=$work/slurmd.pid
ProctrackType=proctrack/linuxproc
TaskPlugin=task/none
MpiDefault=none
SchedulerType=sched/builtin
SchedulerParameters=sched_interval=1,batch_sched_delay=0
SelectType=select/cons_tres
SelectTypeParameters=CR_CPU
SlurmdParameters=config_overrides
ReturnToService=2
MaxArraySize=3
NodeName=node NodeHostname=$(hostname -s) NodeAddr=127.0.0.1 CPUs=2
PartitionName=all Nodes=ALL Default=YES State=UP
END_OF_CONF
}
# The first of two ports below those that the system gives away, at which nobody listens.
free_port() {
  local port
  while true; do
    port=$((10000 + RANDOM % 10000 * 2))
    { : > "/dev/tcp/127.0.0.1/$port"; } 2> /dev/null && continue
    { : > "/dev/tcp/127.0.0.1/$((port + 1))"; } 2> /dev/null && continue
    echo "$port"
    return
  done
}

cat > small.json <<'END_OF_SCENARIO'
{
  "seed": 4, "duration": "200s",
  "topology": {"regions": {"here": 3}},
  "services": {"store": {"model": "quorum"}},
  "workloads": {"clients": {"target": "store", "arrivals": {"poisson": "200/s"}}}
}
END_OF_SCENARIO
sweep=(sweep small.json --vary /services/store/read_quorum=1..3 --trials 4 --no-report)
by_slurm=("${sweep[@]}" --executor slurm)
by_mpi=("${sweep[@]}" --executor mpi --executor-options --oversubscribe -j 2)

# ---- engines that are not there: a word, nothing written -----------------------------------------
mkdir nobody
slurm_conf "$(free_port)" > nobody/slurm.conf
(  # a controller that is not there is asked again for ten seconds
  cd nobody || exit
  SLURM_CONF=$work/nobody/slurm.conf \
    "$faultline" "${by_slurm[@]/small.json/../small.json}" --out ../never > out 2> err
  echo $? >> err
) &
nobody=$!
PATH=/nowhere expect 2 "${by_slurm[@]}" --out never
warns "--executor slurm: sbatch was not found"
PATH=/nowhere expect 2 "${by_mpi[@]}" --out never
warns "--executor mpi: mpirun was not found"
mkdir other
printf '#!/bin/sh\necho HYDRA build details\n' > other/mpirun
chmod +x other/mpirun
PATH=$work/other:$PATH expect 2 "${by_mpi[@]}" --out never
warns "mpirun is not from Open MPI; it reports: HYDRA build details"
# What mpirun does not take is refused in a line, with what it says itself.
expect 2 "${sweep[@]}" --executor mpi --executor-options --nonsense --out never
reason='mpirun: Error: unknown option "--nonsense"'
if [[ $(mpirun --version) != *") 4."* ]]; then  # Open MPI 5
  reason='An unrecognized option was included on the mpirun command line:'
fi
warns "mpirun failed: $reason (make \`mpirun --nonsense -n 1"
(( $(wc -l < err) == 1 )) || complain "mpirun does not start, and it says: $(< err)"
if (( $(id -u) == 0 )); then
  OMPI_ALLOW_RUN_AS_ROOT=0 expect 2 "${by_mpi[@]}" --out never
  warns "run has detected an attempt to run as root"  # mpirun or prterun
  warns "--executor-options --allow-run-as-root"
fi
for name in 'sp%j' 'back\slash'; do
  expect 2 "${by_slurm[@]}" --out "$name"
  warns "Slurm treats % and \\ in the path $work/$name as special characters"
  [[ ! -e $name ]] || complain "a sweep that is refused leaves a folder"
done
expect 2 "${sweep[@]}" --executor slrum --out never
warns "--executor slrum: unknown executor (local, slurm or mpi)"
expect 2 "${sweep[@]}" --executor-options --oversubscribe --out never
warns "has no effect without"
expect 2 "${by_mpi[@]}" -j 0 --out never
[[ ! -e never ]] || complain "a sweep that is refused leaves a folder"

expect 0 "${sweep[@]}" -j 2 --out local
dump local > local.txt

# ---- Slurm ---------------------------------------------------------------------------------------
# start NAME COMMAND...: a daemon that is ended in the end; what it says is in NAME.log.
start() {
  "${@:2}" > "$1.log" 2>&1 &
  daemons+=($!)
}
is_idle() { [[ $(timeout 20 sinfo --noheader --format=%t) == idle ]]; }
is_running() { [[ -n $(squeue --noheader --states=RUNNING) ]]; }
head -c 1024 /dev/urandom > munge.key
chmod 400 munge.key
mkdir state spool
slurm_conf "$(free_port)" > slurm.conf
export SLURM_CONF=$work/slurm.conf
start munged munged --foreground --force --socket="$work/munge.socket" \
  --key-file="$work/munge.key" --pid-file="$work/munged.pid" --seed-file="$work/munge.seed"
until_true test -S munge.socket
version=$(slurmd -V | grep -oE '[0-9]+' | head -n 1)
if (( version >= 24 )); then echo CgroupPlugin=disabled > cgroup.conf; fi  # else it needs systemd
start slurmctld slurmctld -D -i
start slurmd slurmd -D
until_true is_idle || { tail -n 20 ./*.log; exit 1; }

for option in "--array=1-2" "--chdir=/" "-D /"; do
  expect 2 "${by_slurm[@]}" --executor-options "$option" --out never
  warns "is set by the sweep itself"
done
[[ ! -e never ]] || complain "a sweep that is refused leaves a folder"
# Nothing that Slurm refuses is lost, nor waited for.
expect 2 "${by_slurm[@]}" --executor-options "--partition=none" --out slurm
warns "invalid partition specified"
warns "continue with --resume"
# The sweep is killed when Slurm has taken the job and nobody has heard its number, and a task
# requeued that runs: whoever resumes waits for the same job, and runs nothing beside it.
mkdir killing
cat > killing/sbatch <<END_OF_SCRIPT
#!/bin/sh
"$(command -v sbatch)" "\$@"
kill -KILL "\$(cat "$work/sweeping")"
END_OF_SCRIPT
chmod +x killing/sbatch
PATH=$work/killing:$PATH "$faultline" "${by_slurm[@]}" --resume --out slurm > out 2> err &
sweeping=$!
echo "$sweeping" > sweeping
{ wait "$sweeping"; } 2> /dev/null
until_true is_running
grep -q -- '--array=0-2$' slurm/tasks/slurm.sh || complain "not as many tasks as an array may have"
job=$(squeue --noheader --format=%F | sort -u)
expect 2 "${sweep[@]}" --resume --executor local --out slurm
warns "Slurm job $job is still running this sweep"
scontrol requeue "${job}_0" || complain "nothing to requeue"
# It needs no more words: whoever began it by Slurm goes on so.
expect 0 sweep --resume --no-report --out slurm
warns "job $job of this sweep is still running"
scontrol show job "${job}_0" | grep -q 'Restarts=1' || complain "no task was requeued"
same_as_local slurm
[[ ! -e slurm/tasks ]] || complain "a sweep that is done leaves tasks"

# Ctrl-C ends the waiting, not the job, and says so. (What runs in the background of a script
# ignores it by itself.)
env --default-signal=INT "$faultline" "${by_slurm[@]}" --set /duration=2000s --out left \
  > out 2> err &
sweeping=$!
until_true is_running
sleep 2
kill -INT "$sweeping"
{ wait "$sweeping"; } 2> /dev/null
job=$(squeue --noheader --format=%F | sort -u)
warns "stopped waiting; job $job of this sweep is still running"
scancel "$job"
until_true is_idle

# A worker is killed: its runs are missing, and nothing else is run again.
killed_worker killed "${by_slurm[@]}" -j 2
expect 0 "${by_slurm[@]}" --executor-options "--cpus-per-task=2" -j 1 --resume --out killed
grep -qE '^([6-9]|10|11) of 12 runs were done already' out ||
  complain "a worker was killed, and $(head -n 1 out)"
same_as_local killed

# A search of one round, whose job is held: that is said, and it goes on when the job is let go.
search=(frontier small.json --set /duration=20s --vary /services/store/read_quorum=1..2 --trials 2
        --max-trials 2 --where "latency.p99 > 1.2ms" --minimise latency.mean)
expect 0 "${search[@]}" --out found
"$faultline" "${search[@]}" --executor slurm --executor-options --hold --out held > out 2> err &
searching=$!
until_true grep -q "is pending: JobHeldUser" err || kill "$searching"
scontrol release "$(squeue --noheader --format=%F | sort -u)"
wait "$searching" || complain "a search by Slurm has failed: $(< err)"
cmp -s held/frontier.json found/frontier.json || complain "a search by Slurm finds another"

# ---- Open MPI ------------------------------------------------------------------------------------
expect 0 "${by_mpi[@]}" --out mpi
same_as_local mpi
# A rank is killed, and Open MPI ends the others.
killed_worker rank "${by_mpi[@]}"
cp -r rank others
grep -qF '"options":"--oversubscribe","jobs":2}' rank/tasks/executor.json ||
  complain "how a sweep is run is not noted"
expect 0 sweep --resume --no-report --out rank
same_as_local rank
if (( $(id -u) == 0 )); then  # what somebody else has noted may be any command
  echo '{"executor": "mpi", "options": "touch taken"}' > others/tasks/executor.json
  chown 65534 others/tasks/executor.json
  expect 0 sweep --resume --no-report --out others
  [[ ! -e taken ]] || complain "a command of somebody else's was carried out"
fi
# Ctrl-C, which a terminal sends to all that it has started, ends the ranks, too.
setsid env --default-signal=INT "$faultline" "${by_mpi[@]}" --set /duration=20000s --out ended \
  > out 2> err &
sweeping=$!
until_true workers_of ended
sleep 1
kill -INT -- "-$sweeping"
{ wait "$sweeping"; } 2> /dev/null
warns "continue with --resume"
no_workers() { ! workers_of ended; }
until_true no_workers

wait "$nobody"
cp nobody/err err
warns "Slurm does not respond"
[[ $(tail -n 1 err) == 2 && ! -e never ]] || complain "a Slurm that does not answer: $(< err)"

(( problems == 0 )) || exit 1
echo "executors: no problems"
