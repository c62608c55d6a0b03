#!/bin/bash
# The effects of the hooks that have no metric. Sourced by ../../plugin.sh after the run.

has reads_wait_for 'r.services.db.waits_for.get === "a frozen replica"'
has writes_wait_for 'r.services.db.waits_for.put === "a frozen relay"'
has reads_own_writes 'r.services.db.risks.stale_reads && !r.services.db.risks.missed_own_writes'
has keeps_siblings 'r.services.db.keeps_siblings'

watched=(run "${plugin:?}/watched.json" --plugin frozen/libfrozen.so --no-report)
expect 0 "${watched[@]}"
expect 1 "${watched[@]}" --set '/faults=[{"at": "1s", "crash": "db/2"}]'
warns "frozen invariant"
warns "The last frozen node is down."
expect 1 "${watched[@]}" --set /services/db/nodes=4
warns "db/1"
"${faultline:?}" "${watched[@]}" --set /services/db/nodes=2 \
  --set '/faults=[{"at": "1s", "crash": "db/1"}]' --json > result/result.json 2> err
has has_invariants 'r.duration === 2'
