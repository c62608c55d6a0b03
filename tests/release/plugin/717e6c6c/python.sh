#!/bin/bash
# The effects of frozen.py. Sourced by ../../plugin.sh after checks.sh, if the build has Python.

script=("${plugin:?}/python.json" --plugin "$plugin/frozen.py")
expect 0 run "${script[@]}" --trace --out result --no-report
# logs API TEXT
logs() { grep -qF -- "$2" result/log.jsonl || complain "$1 has no effect: no $2 in log.jsonl"; }
logs "a parameter" "toured with 0.25 True 4 0.75 set"
logs sync "restarted with [('log', 1), 'synced'] [1, 2]"
has leads 'r.events.some((each) => each.node === "db/0" && each.number === 7)'
has claims 'r.services.db.claims.else === "L"'
has "a script's digest" 'r.digests.scripts.frozen_python'
expect 0 reproduce result --plugin "$plugin/frozen.py"

expect 1 run "${script[@]}" --set label=closed --out result --no-report
has refused 'r.workloads.users.phases.all.failed === r.workloads.users.phases.all.operations'
expect 1 run "${script[@]}" --set label=failing
warns "frozen.py:24"
