#!/bin/bash
# Builds the frozen plug-in against this build, as installed, and checks the effect of each of its
# hooks. Does the same for the model in Python and for the Python package. Prints what is wrong, and
# fails if anything is.
#
#   tests/release/plugin.sh BUILD-FOLDER COMPILER
set -uo pipefail
build=$(readlink -f "${1:?usage: tests/release/plugin.sh BUILD-FOLDER COMPILER}")
compiler=${2:?usage: tests/release/plugin.sh BUILD-FOLDER COMPILER}
here=$(readlink -f "$(dirname "$0")")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work" || exit 2
# shellcheck source=tests/support/asking.sh
source "$here/../support/asking.sh"

cmake --install "$build" --prefix "$work/prefix" > log 2>&1 || { tail -n 30 log; exit 1; }
faultline=$work/prefix/bin/faultline

# has HOOK CONDITION: a condition in JavaScript on the result, r.
has() {
  node -e "const r = require('./result/result.json'); process.exit($2 ? 0 : 1)" ||
    complain "$1 has no effect: $2"
}
# stores HOOK FILE TEXT
stores() { grep -qF -- "$3" "result/$2" || complain "$1 has no effect: no $3 in $2"; }

# ---- C++ -----------------------------------------------------------------------------------------
{ cmake -S "$here/plugin" -B frozen -DCMAKE_PREFIX_PATH="$work/prefix" \
    -DCMAKE_CXX_COMPILER="$compiler" && cmake --build frozen; } > log 2>&1 ||
  { tail -n 30 log; exit 1; }
frozen=(--plugin frozen/libfrozen.so)
led=(run "$here/plugin/hooks.json" "${frozen[@]}" --out result --no-report)
# The scenario expects the effects that have a metric.
expect 0 "${led[@]}" --trace --verbose
grep UNMET out
has Claims::is_proven 'r.services.db.guaranteed === "linearizable"'
stores guarantee_assumes result.json "the frozen leader stays"
has leader_elected 'r.events.some((each) => each.node === "db/0" && each.number === 7)'
stores after_settle result.json "follows the frozen rules"
stores is_stationary result.json "is steady"
stores gauges timeseries.csv ",service,db,leaders,1"
stores "a chart" timeseries.csv ",service,db,written,"
stores Context::log log.jsonl '"text":"frozen log 3"'
stores traced_fields messages.jsonl '"fields":"frozen field 1"'
has bytes 'r.services.db.phases.all.bytes_per_operation > 4321'
expect 1 "${led[@]}" --set '/faults=[{"at": "3s", "for": "4s", "crash": "db/0"}]'
stores LeaderGroup result.json "db had no frozen successor"
expect 1 "${led[@]}" --set needs_all=true
warns "The last frozen node is down."
expect 1 "${led[@]}" --set throws=true
warns "frozen failure"

alone=(run frozen_alone "${frozen[@]}" --load 50/s --keys 3 --duration 4s --out result --no-report
       --set '/expect=[{"check": "invariants"}]')
expect 0 "${alone[@]}"
has claims 'r.services.db.claims.partition + r.services.db.claims.else === "AL"'
stores stationary result.json "is steady"
stores stale_because result.json "frozen replicas answer alone"
stores lost_because result.json "frozen writes wait for nobody"
expect 1 "${alone[@]}" --nodes 2  # has_one_leader_per_term
expect 2 "${alone[@]}" --set '/workloads/clients/mix={"scan": 1}'
warns "does not support scan"

managed=(run frozen_managed "${frozen[@]}" --load 20/s --duration 8s --out result --no-report)
expect 0 "${managed[@]}" --trace --change nodes=4@1s --change leader=db/1@2s --change nodes=3@3s \
  --crash db/1@5s+2s --change leader=db/0@6s
for call in "add 3" "hand-over 1" "leaving 3" "remove 3" "promotion 0"; do
  stores Operable log.jsonl "frozen $call"
done
has join_progress 'r.diagnosis.sharding.db.reshardings[0].bytes === 4321'
expect 2 "${managed[@]}" --change leader=db/2@2s
warns "frozen witness"
expect 0 "${managed[@]}" --set api_latency=300ms --set durability=write
has FrontDoor 'r.workloads.clients.phases.all.latency.p50 > 0.3'

expect 0 run "$here/plugin/overload.json" "${frozen[@]}" --out result --no-report
says "upload slots"
stores Reason result.json "overflowed"
expect 0 explain "$here/plugin/overload.json" "${frozen[@]}" --max-runs 8
says "max_uploads=4"

# ---- Python --------------------------------------------------------------------------------------
PATH=$work/prefix/bin:$PATH PYTHONPATH=$work/prefix/share/faultline/python \
  python3 "$here/plugin/package.py" > log 2>&1 ||
  complain "the Python package has changed: $(tail -n 30 log)"

if [[ -e $build/tools/lib/faultline/python_bridge.so ]]; then
  script=(run "$here/plugin/python.json" --plugin "$here/plugin/frozen.py" --out result --no-report)
  expect 0 "${script[@]}" --trace
  warns "frozen warning"
  stores "a parameter" log.jsonl "toured with 0.25 True 4 0.75 set"
  stores sync log.jsonl "restarted with [('log', 1), 'synced'] [1, 2]"
  stores mismatch history.jsonl '"conflict"'
  has leads 'r.events.some((each) => each.node === "db/0" && each.number === 7)'
  has claims 'r.services.db.claims.else === "L"'
  has "a script's digest" 'r.digests.scripts.frozen_python'
  expect 0 reproduce result --plugin "$here/plugin/frozen.py"
  expect 1 "${script[@]}" --set label=closed --set '/faults=[]'
  has refused 'r.workloads.users.phases.all.failed === r.workloads.users.phases.all.operations'
  expect 1 "${script[@]}" --set label=failing
  warns "frozen.py:44"
  expect 1 "${script[@]}" --set label=asserted
  warns "frozen assertion"
  expect 1 "${script[@]}" --set label=returned
  warns '"returned"'
  for type in g_counter counter g_set set; do
    sed "s/DATA_TYPE/$type/" "$here/plugin/frozen_types.py" > typed.py
    expect 0 run frozen_type --plugin typed.py --nodes 1 --load 50/s --keys 3 --duration 4s \
      --set '/expect=[{"check": "strong_eventual"}, {"metric": "availability", "above": 0.99}]'
  done
else
  echo "skipped the models in Python: this build has no Python"
fi

(( problems == 0 )) || exit 1
echo "release plug-ins: no problems"
