#!/bin/bash
# Runs that cannot fit into memory or will not end: exit status 2 and the setting to change, under
# caps on memory and CPU time.
#
#   tests/limits.sh FAULTLINE       FAULTLINE: the program
set -uo pipefail
faultline=$(readlink -f "${1:?usage: tests/limits.sh FAULTLINE}")
tests=$(readlink -f "$(dirname "$0")")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work" || exit 2

# shellcheck source=tests/asking.sh
source "$tests/asking.sh"

cat > small.json <<'JSON'
{"duration": "2s", "topology": {"regions": {"lab": 3}},
 "services": {"s": {"model": "quorum"}}, "workloads": {"w": {"arrivals": {"poisson": "100/s"}}}}
JSON

# stopped TEXT WORDS...: the message has TEXT, and comes once however many runs were stopped.
stopped() {
  local text=$1
  shift
  expect 2 "$@"
  [[ $(grep -cF -- "$text" err) == 1 ]] || complain "$*: not once \"$text\" in: $(head -c 600 err)"
  ! grep -qE 'internal|terminate' err || complain "$*: $(head -c 600 err)"
}

ulimit -t 30 -v 1000000
closed=(--set '/workloads/w/arrivals={"closed": {"think": "1s"}}')
stopped "sessions need at least" run small.json "${closed[@]}" --set /workloads/w/sessions=10000000
warns "reduce /workloads/w/sessions (10000000)"
stopped "/services/s/nodes" run small.json --set /services/s/model=gossip \
  --set /topology/regions/lab=200000

spinning=(--set /services/s/model=raft --set /services/s/heartbeat=1us --set /duration=1h)
stopped "raise /services/s/heartbeat (1us)" run small.json "${spinning[@]}"
stopped "after more than 1000 events" run small.json "${spinning[@]}" --set /max_events=1000
# This run ends before the timer has looked at it.
stopped "after more than 10 events" run small.json --set /max_events=10
# Here few events are slow ones: each searches a window of all earlier measurements.
expect 0 init autoscaler
stopped "raise /services/autoscaler/every (1us)" run autoscaler.json \
  --set /services/autoscaler/every=1us
# The same period is allowed in a run that is short enough.
expect 0 run small.json "${spinning[@]}" --set /duration=100ms --set /settle=0s

# Linux does not enforce this limit, so no allocation fails: as when the machine is full.
ulimit -m 280000
stopped "out of memory, with 0.29 GB available" run small.json "${closed[@]}" \
  --set /workloads/w/sessions=80000

# Allocations that fail in the middle of a run, in every command that runs one.
ulimit -v 200000
expect 0 run small.json
sed 's|{"poisson": "100/s"}|{"closed": {"think": "1s"}}, "sessions": 60000|' small.json > big.json
remedy="reduce /workloads/w/sessions (60000)"
stopped "$remedy" run big.json
stopped "$remedy" run big.json --trials 3 -j 2
stopped "$remedy" run big.json --set /warmup=detect
stopped "$remedy" compare small.json big.json
stopped "$remedy" hunt big.json --seeds 2
stopped "$remedy" sweep big.json --vary /workloads/w/sessions=10,60000 --trials 1 --out sweep
warns "the sweep stopped at point 2: sessions=60000"
stopped "$remedy" sweep-task sweep 2
stopped "/workloads/w/arrivals" run small.json --set /workloads/w/arrivals/poisson=5M/s

(( problems == 0 ))
