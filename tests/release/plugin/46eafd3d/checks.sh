#!/bin/bash
# The effects of the hooks that have no metric. Sourced by ../../plugin.sh after the run.

# stores HOOK TEXT: the text is somewhere in the result.
stores() { has "$1" "JSON.stringify(r).includes('$2')"; }
stores Claims::caveat "frozen claim"
stores value_size_for "has values of 777 B"
has Finding::caveat 'r.services.lazy.findings[0].caveat'

regions=("${plugin:?}/regions.json" --plugin frozen/libfrozen.so --out result --no-report)
expect 0 run "${regions[@]}"
stores stale_because "frozen replicas answer alone"
stores lag_because "frozen writes leave late"
expect 0 run "${regions[@]}" \
  --set '/faults=[{"at": "3s", "for": "4s", "partition": [["us-east-1"], ["us-west-2"]]}]'
stores lost_because "frozen writes wait for nobody"

led=("${regions[@]}" --set /services/db/model=frozen_led)
expect 0 run "${led[@]}" --mechanisms --set '/faults=[{"at": "3s", "for": "4s", "crash": "db/0"}]'
stores LeaderGroup "db had no frozen successor"
for hook in LogsWrites RollsBack acknowledgers; do warns "called $hook"; done
expect 2 run "${led[@]}" --set '/changes=[{"at": "1s", "set": {"/services/db/format": 2}}]'
warns "the format is frozen"

expect 0 run "${regions[@]}" --set /duration=50s --set '/faults=[{"at": "3s", "crash": "db/0"}]' \
  --set '/services={"db": {"preset": "postgres", "nodes": 2, "upstream": "locks"},
                    "locks": {"model": "frozen_led"}}'
warns "called LeaseKeeper"
