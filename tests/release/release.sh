#!/bin/bash
# Holds the program to what release 0.1.0 promised: its scenarios, schema, flags and exit statuses,
# the keys and columns of its result files, and that its stored results can still be used. Prints
# what is wrong, and fails if anything is.
#
#   tests/release/release.sh PROGRAM
set -uo pipefail
faultline=$(readlink -f "${1:?usage: tests/release/release.sh PROGRAM}")
here=$(readlink -f "$(dirname "$0")")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work" || exit 2
# shellcheck source=tests/asking.sh
source "$here/../asking.sh"
mkdir old new
tar -xf "$here/results.tar.xz" -C old && tar -xf "$here/scenarios.tar.xz" || exit 2
cp "$here"/{store,web}.json old/strict.json .

# kept WHAT OLD NEW: all that OLD has, NEW has too.
kept() { node "$here/compare.mjs" "$@" > missing 2>&1 || complain "$2: $(< missing)"; }
# edit FILE STATEMENTS: changes a JSON file, j, in JavaScript.
edit() {
  node -e "const fs = require('fs'), j = JSON.parse(fs.readFileSync('$1')); $2;
           fs.writeFileSync('$1', JSON.stringify(j))" || complain "$1 cannot be edited"
}
never_says() { ! grep -qF -- "$1" out || complain "\"$1\" in: $(head -c 600 out)"; }

# ---- scenarios, schema and flags -----------------------------------------------------------------
mapfile -t scenarios < <(find scenarios -name '*.json' ! -name '*.services.json')
(( ${#scenarios[@]} == 2 * 158 )) || complain "${#scenarios[@]} scenarios, written and stored"
expect 0 validate "${scenarios[@]}"
expect 0 schema
mv out new/schema.json
kept schema old/schema.json new/schema.json
node "$here/compare.mjs" flags "$faultline" > flags.txt
! grep -vxFf flags.txt "$here/flags.txt" > missing || complain "flags are gone: $(< missing)"

# ---- keys and columns of what is written today ---------------------------------------------------
expect 0 run store.json --out new/run --no-report
expect 0 run web.json --out new/web --no-report
expect 0 run store.json --json
mv out new/printed.json
expect 0 run store.json --trials 2 --out new/trials --no-report
expect 0 compare store.json strict.json --trials 2 --out new/comparison --no-report
expect 0 sweep store.json --vary /services/store/read_quorum=1..3 --trials 2 --no-report \
  --out new/sweep
search=(frontier store.json --vary "/services/store/read_quorum=1,2" --trials 2 --max-trials 2
        --minimise /services/store/read_quorum)
expect 0 "${search[@]}" --where "availability > 10%" --out new/frontier
expect 1 check old/run/history.jsonl --json
mv out new/verdict.json
for name in run web printed.json trials comparison sweep frontier verdict.json; do
  kept keys "old/$name" "new/$name"
done
for services in scenarios/*/*.services.json; do  # the metrics of each model
  "$faultline" run "${services/services.json/stored.json}" --json > new/result.json
  kept keys "$services" new/result.json
done
columns="SELECT t.name, c.cid, c.name FROM sqlite_master t, pragma_table_info(t.name) c
         UNION SELECT 'sweep', 'row', name FROM sweep
         UNION SELECT 'metrics', kind, metric FROM metrics"
for age in old new; do
  expect 0 query "$age/sweep" --csv "$columns"
  mv out "$age/columns"
done
! grep -vxFf new/columns old/columns > missing || complain "gone from the tables: $(< missing)"

# ---- exit statuses -------------------------------------------------------------------------------
expect 1 run store.json --set /expect/0/above=1000000
expect 2 run store.json --set /duration=soon
expect 2 run store.json --no-such-flag
expect 2 validate nowhere.json
expect 0 check old/web/history.jsonl
expect 4 check "$here/../sim/check/consistency/hard.edn" --model cas-register --bound 3
expect 0 export old/run/history.jsonl --as edn
expect 1 "${search[@]}" --where "operations > 1000000"
expect 4 "${search[@]}" --where "operations > 120"
expect 1 hunt store.json --claim linearizable --seeds 1 --shrinking 1 --out broken.json
expect 2 query old/sweep "DELETE FROM runs"

# ---- reproduce: the same figures, or those that a correction has changed -------------------------
# reproduces WORDS...
reproduces() {
  local status=0
  "$faultline" reproduce "$@" > out 2> err || status=$?
  case $status in
    0) says "the same" ;;
    1) says ", now " ;;
    *) complain "reproduce $*: exit status $status; $(head -c 300 err)" ;;
  esac
  never_says "/digests/"
  never_says "other parts of the result differ"
}
for name in run web printed.json trials comparison; do reproduces "old/$name"; done
reproduces old/sweep --run 3
cp -r old/run tampered
sed -i 's|"40/s"|"41/s"|' tampered/scenario.json
expect 2 reproduce tampered
warns "is not the scenario that the result came from"
sed 's|"40/s"|"41/s"|' old/printed.json > tampered.json
expect 2 reproduce tampered.json
warns "is not the scenario that the result came from"
# As if an earlier version had made today's result: it lacks a metric and a series.
cp -r new/run earlier
edit earlier/result.json 'delete j.workloads.clients.phases.all.goodput; j.digests.streams = "0"'
sed -i '/,goodput,/d' earlier/timeseries.csv
expect 0 reproduce earlier
says "new in this version, and not compared: 1"
# Every metric that has changed is named, however many there are.
edit earlier/result.json '
  for (const p of Object.values(j.workloads.clients.phases)) p.ok += 1, p.failed += 1;
  j.services.store.phases.all.messages += 1'
expect 1 reproduce earlier
says "changed metrics: failed, messages, ok"

# ---- old sweeps ----------------------------------------------------------------------------------
expect 0 query old/sweep
says "3 of 3 points are done"
expect 0 sweep --resume --no-report --out old/sweep
says "6 of 6 runs were done already"
never_says "mixed versions"
expect 0 query old/interrupted
says "1 of 3 points are done"
# Revision 3 misread platform files, so its runs are not today's either.
cp -r old/interrupted revision3
sqlite3 revision3/sweep.sqlite "INSERT INTO sweep VALUES ('revision', '3')"
expect 0 sweep --resume --no-report --out revision3
says "mixed versions: begun by faultline 0.1.0, revision 3, resumed by"
ended="SELECT run, digest FROM runs WHERE run IN (1, 2, 3, 5)"
expect 0 sweep --resume --no-report --out old/interrupted
says "4 of 6 runs were done already"
says "3 of 3 points are done"
says "mixed versions: begun by faultline 0.1.0, resumed by"
expect 0 query old/sweep "$ended"
mv out of-release
expect 0 query old/interrupted "$ended"
warns "mixed versions"
cmp -s out of-release || complain "runs that had ended were run again: $(< out)"
expect 0 reproduce old/interrupted --run 6

# ---- reports -------------------------------------------------------------------------------------
expect 0 report old/run old/comparison old/interrupted
for page in run/report comparison/report comparison/store/report interrupted/sweep; do
  [[ -s old/$page.html ]] || complain "no old/$page.html"
done

(( problems == 0 )) || exit 1
echo "release: no problems"
