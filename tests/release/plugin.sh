#!/bin/bash
# Builds the frozen plug-in of release 0.1.0 against this build, as installed, and checks the effect
# of each of its hooks. Prints what is wrong, and fails if anything is.
#
#   tests/release/plugin.sh BUILD-FOLDER COMPILER
set -uo pipefail
build=$(readlink -f "${1:?usage: tests/release/plugin.sh BUILD-FOLDER COMPILER}")
compiler=${2:?usage: tests/release/plugin.sh BUILD-FOLDER COMPILER}
source=$(readlink -f "$(dirname "$0")")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work" || exit 2
# shellcheck source=tests/asking.sh
source "$source/../asking.sh"

if ! { cmake --install "$build" --prefix "$work/prefix" &&
       cmake -S "$source/plugin" -B frozen -DCMAKE_PREFIX_PATH="$work/prefix" \
         -DCMAKE_CXX_COMPILER="$compiler" && cmake --build frozen; } > log 2>&1; then
  complain "it does not build: $(tail -n 30 log)"
  exit 1
fi
faultline=$work/prefix/bin/faultline
scenario=("$source/plugin/hooks.json" --plugin frozen/libfrozen.so)

# The scenario expects the effects that have a metric.
expect 0 run "${scenario[@]}" --out result --no-report
grep UNMET out
# has HOOK CONDITION: a condition in JavaScript on the result, r.
has() {
  node -e "const r = require('./result/result.json'); process.exit($2 ? 0 : 1)" ||
    complain "$1 has no effect: $2"
}
has settle 'r.services.store.notes.includes("settled by the plug-in")'
has claims 'r.services.store.claims.partition + r.services.store.claims.else === "AL"'
has data_kind '"linearizable of store" in r.checks && !("linearizable of counter" in r.checks)'
# Only the first of its two nodes is written to, and only that one is a replica.
has replica_nodes 'r.services.named.convergence.diverged_keys_at_end === 0'
has bulk 'r.engine.transfers > 0'
grep -q ',service,store,leaders,1$' result/timeseries.csv || complain "gauges has no effect"
! grep -q ',service,counter,leaders,1$' result/timeseries.csv || complain "has_gauges has no effect"

# The hooks that decide what a scenario may say.
expect 2 validate "${scenario[@]}" --set '/workloads/connected/mix={"scan": 1}'
warns "does not support scan"  # serves
expect 2 validate "${scenario[@]}" --set '/workloads/by name/target=operator'
warns "/workloads/by name/target"  # answers
expect 0 validate "${scenario[@]}" --set /workloads/counting/target=probe  # passes_on
subscribers='{"target": "named", "from": "here", "subscribe": {"by": "websocket"}}'
expect 0 validate "${scenario[@]}" --set "/workloads/listening=$subscribers"  # tells_news

(( problems == 0 )) || exit 1
echo "release plug-in: no problems"
