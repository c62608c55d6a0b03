#!/bin/bash
# Runs that cannot fit into memory or will not end: exit status 2 and the setting to change, under
# caps on memory and CPU time.
#
#   tests/tools/faultline/limits.sh FAULTLINE       FAULTLINE: the program
set -uo pipefail
faultline=$(readlink -f "${1:?usage: tests/tools/faultline/limits.sh FAULTLINE}")
tests=$(readlink -f "$(dirname "$0")/../..")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work" || exit 2

# shellcheck source=tests/support/asking.sh
source "$tests/support/asking.sh"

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

# steps STEPS: an application with this one endpoint, at 100 requests a second for 10 minutes.
steps() {
  cat > steps.json <<JSON
{"duration": "600s", "topology": {"regions": {"lab": 3}},
 "services": {"api": {"model": "application", "endpoints": {"a": [$1]}},
              "db": {"preset": "postgres", "work": "0.2ms"}},
 "workloads": {"w": {"target": "api", "arrivals": {"constant": "100/s"}}}}
JSON
}
at=/services/api/endpoints/a
# Only a run tells that every get misses: then there are 6e11 steps without an event.
steps '{"get": "db", "on_miss": [{"work": "0s", "for_each": "uniform(5e6, 1e7)"}]}'
stopped "steps, above all $at/0/on_miss/0" run steps.json
stopped "raise /max_events" run steps.json --set /max_events=100000
# The first instant of a run is no measure of the rest: 60 requests have 6e7 steps in all.
steps '{"work": "0s", "for_each": 1e6}'
expect 0 run steps.json --set /workloads/w/arrivals/constant=1e6/s --set /workloads/w/stop=60us

# limited LIMIT VALUE TEXT WORDS...: as stopped, under a lower limit.
# shellcheck disable=SC2030,SC2031  # the subshell reports its problems by its status
limited() {
  (ulimit "$1" "$2"; problems=0; stopped "${@:3}"; exit "$problems") || problems=$((problems + 1))
}
long=(--set /duration=1h --set /workloads/w/arrivals/poisson=20000/s)
cpu="the limit of 1 s of CPU time is used up"
limited -St 1 "$cpu" run small.json "${long[@]}"
limited -t 1 "$cpu" run small.json "${long[@]}" --trials 2
limited -t 1 "$cpu" sweep small.json "${long[@]}" --vary /seed=1,2 --trials 1 --out slow
limited -t 1 "$cpu" placement --nodes 10000 --keys 2000000
limited -f 8 "File too large" run small.json --out cramped --no-report
limited -f 8 "raise ulimit -f" run small.json "${long[@]}" --set /exact_operations=1000

# Linux does not enforce this limit, so no allocation fails: as when the machine is full.
ulimit -m 280000
stopped "out of memory, with 0.29 GB available" run small.json \
  --set '/workloads/w/arrivals={"closed": {"think": "0s"}}' \
  --set /workloads/w/sessions=80000

# Allocations that fail in the middle of a run, in every command that runs one.
ulimit -v 200000
expect 0 run small.json
sed 's|{"poisson": "100/s"}|{"closed": {"think": "0s"}}, "sessions": 60000|' small.json > big.json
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

# The advice names what took the memory.
steps '{"for_each": 3000, "concurrency": 3000,
        "steps": [{"put": "db", "for_each": 3000, "concurrency": 3000}]}'
stopped "tasks in flight from the step $at/0/steps/0:" run steps.json
steps '{"delay": "1h", "for_each": 100, "concurrency": 100, "wait": false}'
stopped "tasks in flight from the step $at/0:" run steps.json
steps '{"work": "1s"}'
stopped "requests at /services/api:" run steps.json --set /workloads/w/arrivals/constant=2000/s \
  --set /workloads/w/timeout=10ms --set /exact_operations=1000
stopped "keys stored in /services/s:" run small.json "${long[@]}" --set /exact_operations=1000 \
  --set '/workloads/w/mix={"insert": 1}'
steps '{"get": "db"}'
stopped "warming up to 50000000 entries of /services/db:" run steps.json \
  --set '/services/db={"model": "cache", "nodes": 1, "entries": 5e7}' \
  --set '/workloads/w/keys={"count": 2e8}'
# Nothing counts the entries that a cache gets during the run.
steps '{"put": "db", "key": "random", "keys": 1e9, "for_each": 100}'
stopped "cause not found" run steps.json --set '/services/db={"model": "cache", "entries": 1e8}'

(( problems == 0 ))
