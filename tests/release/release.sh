#!/bin/bash
# Holds the program to the frozen release: its scenarios, schema, flags and exit statuses, and the
# keys and columns of its result files. Checks that the stored results of every release can still be
# used. Prints what is wrong, and fails if anything is.
#
#   tests/release/release.sh PROGRAM [--quick]
#
# --quick samples the stored results.
set -uo pipefail
faultline=$(readlink -f "${1:?usage: tests/release/release.sh PROGRAM [--quick]}")
mode=${2:-}
here=$(readlink -f "$(dirname "$0")")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work" || exit 2
# shellcheck source=tests/support/asking.sh
source "$here/../support/asking.sh"
# shellcheck source=tests/release/results.sh
source "$here/results.sh"

frozen=a115e82f
scenario_count=314
# By the commit of each release: how its sweeps name their program.
declare -A sweep_version=([5dcfb85]="0.1.0" [59d1e52]="0.1.0, revision 4"
                          [7cc195e3]="0.3.0, revision 8" [46eafd3d]="0.4.0, revision 22"
                          [717e6c6c]="0.5.0, revision 27" [bc7e1781]="0.6.0, revision 32"
                          [88df4c64]="0.7.0, revision 34" [e31d5155]="0.8.0, revision 36"
                          [a087afff]="0.9.0, revision 40" [a115e82f]="0.10.0, revision 47")
# The releases on which --quick runs each check. The oldest stored folders of a kind differ most
# from today's.
declare -A sample=([reproduce]="5dcfb85 7cc195e3 $frozen" [sweeps]=5dcfb85 [reports]=7cc195e3
                   [import]=7cc195e3 [cap]=46eafd3d [plots]=717e6c6c)
# The stored results whose metrics a later correction has changed.
corrected='^(7cc195e3|46eafd3d|717e6c6c)/('
corrected+='run|printed.json|trials|large|comparison|sweep'  # overwritten writes are not lost
corrected+='|web|partial|design|cluster|driver|what-if|versus)$'  # replication lag is over time
corrected+='|^(7cc195e3|46eafd3d|717e6c6c|bc7e1781|88df4c64|e31d5155)/('
corrected+='versus'  # requests that were held past a partition were not served in it
corrected+='|changed'  # reads that nothing checked have no share of stale ones
# A series of utilisation follows one host, and what was not measured is null.
corrected+='|run|web|trials|comparison|design|large|partial|cluster|driver'
corrected+='|what-if|chain|isolation|monotonic|tombstones|lock|resized)$'
# Availability and outages are those of the screens, bills are of the steady state, and a region
# means all of its zones.
corrected+='|^a087afff/(sweep|design|changed|what-if|versus|isolation)$'
# What works in batches or only lags has no projection.
corrected+='|^a087afff/(run|printed.json|trials|comparison|large|driver|resharded)$'
# The last two corrections also change these results of the releases before.
corrected+='|^(bc7e1781|88df4c64|e31d5155)/(sweep|printed.json)$'
# Calls to a queue and to shards draw other random numbers since all calls share one loop.
corrected+='|^a115e82f/design$|/(tenants|regional)$'

# kept WHAT OLD NEW...: all that each OLD has, its NEW has too.
kept() { node "$here/compare.mjs" "$@" > missing 2>&1 || complain "$2: $(< missing)"; }
# edit FILE STATEMENTS: changes a JSON file, j, in JavaScript.
edit() {
  node -e "const fs = require('fs'), j = JSON.parse(fs.readFileSync('$1')); $2;
           fs.writeFileSync('$1', JSON.stringify(j))" || complain "$1 cannot be edited"
}
never_says() { ! grep -qF -- "$1" out || complain "\"$1\" in: $(head -c 600 out)"; }

# Each check_ function takes a release, whose fixtures are unpacked in the folder of that name.

check_scenarios_and_flags() {
  local scenarios
  mapfile -t scenarios < <(find "$1/scenarios" -name '*.json' ! -name '*.services.json')
  (( ${#scenarios[@]} == 2 * scenario_count )) ||
    complain "$1 has ${#scenarios[@]} scenarios, written and stored"
  # The release stored a run's defaults, with which it refused the other designs of that file.
  edit "$1/scenarios/systems/three-regions.stored.json" 'delete j.designs'
  expect 0 validate "${scenarios[@]}"
  kept schema "$1/schema.json" new/schema.json
  ! grep -vxFf flags.txt "$here/$1/flags.txt" > missing || complain "flags are gone: $(< missing)"
}

# Each name still finds a scenario, and each --lesson a section.
check_lessons() {
  local names
  mapfile -t names < <(cut -d ' ' -f 1 "$here/$1/lessons.txt" | sort -u)
  expect 0 validate "${names[@]}"
  node "$here/lessons.mjs" find "$here/$1/lessons.txt" > missing 2>&1 ||
    complain "lessons are gone: $(< missing)"
}

check_keys_and_columns() {
  local name services stored age pairs=()
  for name in run web printed.json verdict.json trials comparison sweep frontier design capacity \
              large explanation resilience nines.json web.stream window progress.jsonl \
              lab.json cap cluster driver slides.txt what-if versus backlog.json plots charts \
              drawn.txt hunt.json patterns.json starters.txt chain isolation monotonic tombstones \
              lock resized named changed study rows.csv paths resharded geographic tenants \
              regional operated; do
    pairs+=("$1/$name" "new/$name")
  done
  while read -r services; do  # the metrics of each model
    stored=${services/services.json/stored.json}
    "$faultline" run "$stored" --json --no-reruns > "$stored.now.json"
    pairs+=("$services" "$stored.now.json")
  done < <(find "$1/scenarios" -name '*.services.json')
  kept keys "${pairs[@]}"
  local columns="SELECT t.name, c.cid, c.name FROM sqlite_master t, pragma_table_info(t.name) c
                 UNION SELECT 'sweep', 'row', name FROM sweep
                 UNION SELECT 'metrics', kind, metric FROM metrics"
  for age in "$1" new; do
    expect 0 query "$age/sweep" --csv "$columns"
    mv out "$age/columns"
  done
  ! grep -vxFf new/columns "$1/columns" > missing || complain "gone from the tables: $(< missing)"
}

# reproduces RESULT WORDS...: the same metrics, unless a correction has changed them. Then they are
# named.
reproduces() {
  local status=0
  "$faultline" reproduce "$@" > out 2> err || status=$?
  if (( status == 1 )) && [[ $1 =~ $corrected ]]; then
    says ", now "
  elif (( status == 0 )); then
    says "the same"
  else
    complain "reproduce $*: exit status $status; $(head -c 600 out err)"
  fi
  never_says "/digests/"
  never_says "other parts of the result differ"
}

check_reproduce() {
  local name
  if [[ ${sweep_version[$1]} == 0.1.0* ]]; then
    for name in run printed.json trials comparison; do
      expect 2 reproduce "$1/$name"
      warns "is too old to repeat"
    done
    expect 2 reproduce "$1/sweep" --run 3
    warns "is too old to repeat"
    return
  fi
  for name in run web printed.json trials comparison design large partial changed cluster driver \
              what-if versus chain isolation monotonic tombstones lock resized paths resharded \
              geographic tenants regional operated; do
    [[ ! -e $1/$name ]] || reproduces "$1/$name"
  done
  reproduces "$1/sweep" --run 3
  cp -r "$1/run" "$1/tampered"
  sed -i 's|"40/s"|"41/s"|' "$1/tampered/scenario.json"
  sed 's|"40/s"|"41/s"|' "$1/printed.json" > "$1/tampered.json"
  for name in tampered tampered.json; do
    expect 2 reproduce "$1/$name"
    warns "is not the scenario that the result came from"
  done
}

check_sweeps() {
  expect 0 query "$1/frontier" "SELECT count(*) FROM runs"
  expect 0 query "$1/sweep"
  says "3 of 3 points are done"
  expect 0 sweep --resume --no-report --out "$1/sweep"
  says "6 of 6 runs were done already"
  never_says "mixed versions"
  expect 0 query "$1/interrupted"
  says "1 of 3 points are done"
  never_says "mixed versions"
  expect 0 sweep --resume --no-report --out "$1/interrupted"
  local finished=4 runs="1, 2, 3, 5"
  # A trial of an unfinished point of release 0.1 runs again.
  if [[ $1 == 5dcfb85 ]]; then finished=2 runs="1, 2"; fi
  says "$finished of 6 runs were done already"
  says "3 of 3 points are done"
  says "mixed versions: begun by faultline ${sweep_version[$1]}, resumed by"
  local ended="SELECT run, digest FROM runs WHERE run IN ($runs)"
  expect 0 query "$1/sweep" "$ended"
  mv out of-release
  expect 0 query "$1/interrupted" "$ended"
  warns "mixed versions"
  cmp -s out of-release || complain "runs that had ended were run again: $(< out)"
  [[ ${sweep_version[$1]} == 0.1.0* ]] || expect 0 reproduce "$1/interrupted" --run 6
}

# A stored folder gets its page again, from the folder alone.
check_reports() {
  local page
  [[ -d $1/explanation ]] || return
  rm -f "$1"/{explanation,resilience}/*.html
  expect 0 report "$1"/{explanation,resilience}
  for page in explanation/explain resilience/resilience; do
    [[ -s $1/$page.html ]] || complain "no $1/$page.html"
  done
  [[ -d $1/study ]] || return
  expect 0 report "$1/study"
  [[ -s $1/study/study.html ]] || complain "no $1/study/study.html"
}

# The folder of `cap` gets its page again, and its scenarios still run.
check_cap() {
  [[ -d $1/cap ]] || return
  rm -f "$1/cap/cap.html"
  expect 0 report "$1/cap"
  [[ -s $1/cap/cap.html ]] || complain "no $1/cap/cap.html"
  expect 0 validate "$1"/cap/etcd-*.json
  expect 0 run "$1/cap/etcd-no-majority.json"
}

# runs_with_overlay SCENARIO WORDS...: its overlay decides the threads.
runs_with_overlay() {
  expect 0 run "$@" --set /duration=5s --set /warmup=0s --json
  grep -qE '"threads": ?37\b' out || complain "$1 runs without its overlay"
}

check_import() {
  local file
  [[ -d $1/imported ]] || return
  for file in "$1"/imported/*; do
    [[ -s new/${file#*/} ]] || complain "the import writes no ${file##*/}"
  done
  runs_with_overlay "$1/imported/shop.json"
  expect 0 run "$1/imported/shop.json" --set /duration=5s --set /warmup=0s --trials 2  # resamples
  import_traces "$1" --no-report
  runs_with_overlay "$1/imported/shop.json"
}

# The words of each question still mean the scenario that `init` wrote for them. Today's program
# runs both, so a default may change.
check_questions() {
  local file words
  mkdir "$1"/{written,asked}
  for file in "$1"/questions/*.json; do
    file=${file##*/}
    read -ra words < <(sed -n "${file%.json}p" "$here/questions.txt")
    expect 0 run "$1/questions/$file" --json --no-reruns
    mv out "$1/written/$file"
    expect 0 run "${words[@]}" --json --no-reruns
    mv out "$1/asked/$file"
  done
  kept values "$1"/{written,asked} "$1"/{asked,written}
}

# Stored folders give the same points, and get their pages and findings again.
check_plots() {
  local file
  expect 0 plot "$1/run" --y p99 --out "$1/run.csv"
  [[ -d $1/plots ]] || return
  plot_stored "$1" "$1/replotted"
  kept values "$1"/{plots,replotted}
  mkdir "$1/redrawn"
  cp -r "$1"/{what-if,versus} "$1/redrawn"
  find "$1/redrawn" '(' -name report.html -o -name findings.json ')' -delete
  expect 0 report "$1"/redrawn/*
  # Only the deleted findings knew what was typed.
  while read -r file; do
    edit "$file" 'for (const key of ["command", "faults", "asked"]) delete j.page.setup[key]'
  done < <(grep -rl --include=findings.json '"command"' "$1"/{what-if,versus})
  kept keys "$1"/{,redrawn/}what-if "$1"/{,redrawn/}versus
  [[ -s $1/redrawn/versus/report.html ]] || complain "no $1/redrawn/versus/report.html"
}

# A hunt's scenarios still run, though a correction may remove the violation. A new hunt injects the
# same kind of fault. It replaces the old file, which has its digest.
check_hunts() {
  local file kind
  for file in "$1"/hunts/*.json; do
    "$faultline" run "$file" --no-reruns > out 2> err || (( $? == 1 )) ||
      complain "$file: $(head -c 300 err)"
  done
  for kind in power_loss=unsynced_lost restart=crash delay=link duplicate=duplication; do
    grep -qF "\"${kind#*=}\"" "new/hunts/${kind%=*}.json" || complain "hunt injects no ${kind%=*}"
  done
  hunt_with restart "$1/hunts/restart.json"
}

# A stored study gives the same rows, without new runs.
check_study() {
  study_rows "$1" "$1/rows-again.csv"
  kept values "$1"/rows{,-again}.csv
}

mkdir new
write_results new store.json
node "$here/compare.mjs" flags "$faultline" > flags.txt
for release in "${!sweep_version[@]}"; do
  mkdir "$release"
  for archive in "$here/$release"/*.tar.xz; do tar -xf "$archive" -C "$release" || exit 2; done
done
for check in scenarios_and_flags lessons keys_and_columns questions hunts study; do
  "check_$check" "$frozen"
done
for release in "${!sweep_version[@]}"; do
  for check in reproduce plots sweeps reports cap import; do
    if [[ $mode != --quick || ${sample[$check]} == *$release* ]]; then "check_$check" "$release"; fi
  done
done

# ---- exit statuses -------------------------------------------------------------------------------
expect 1 run store.json --set /expect/0/above=1000000
expect 2 run store.json --set /duration=soon
expect 2 run store.json --no-such-flag
expect 2 validate nowhere.json
expect 0 check 5dcfb85/web/history.jsonl
expect 4 check "$here/../sim/check/consistency/hard.edn" --model cas-register --bound 3
expect 0 export 5dcfb85/run/history.jsonl --as edn
expect 1 frontier store.json "${search[@]}" --where "operations > 1000000"
expect 4 frontier store.json "${search[@]}" --where "operations > 120"
expect 1 hunt store.json --claim linearizable --seeds 1 --shrinking 1 --out broken.json
expect 2 query 5dcfb85/sweep "DELETE FROM runs"
expect 0 explain server.json  # healthy
expect 2 explain nowhere.json
expect 1 resilience single.json --set /expect/0/above=11
expect 2 import shop.yaml --out nothing.json  # no traces
expect 2 cap nothing
expect 2 report 46eafd3d/run --format gif
expect 2 lab nowhere.json --no-open
FAULTLINE_SANDBOX=5dcfb85 expect 2 validate 7cc195e3/imported/shop.json
FAULTLINE_SANDBOX=7cc195e3/imported expect 0 validate 7cc195e3/imported/shop.json
# The manifest of a stored folder still says which files may be replaced.
expect 0 run store.json --out 7cc195e3/web --no-report
mkdir own && echo mine > own/result.json
expect 2 run store.json --out own --no-report

# ---- what reproduce says of new and of changed metrics -------------------------------------------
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

# ---- reports and histories -----------------------------------------------------------------------
rm 59d1e52/*/*.html
expect 0 report 5dcfb85/{run,comparison,interrupted} 59d1e52/{design,capacity,large,partial}
for page in 5dcfb85/{run/report,comparison/{,store/}report,interrupted/sweep}; do
  [[ -s $page.html ]] || complain "no $page.html"
done
# shows PAGE TEXT
shows() { grep -qF -- "$2" "59d1e52/$1.html" || complain "no \"$2\" in 59d1e52/$1.html"; }
shows design/report "USD a month"
shows capacity/capacity "latency.p99 &lt; 200ms"
shows large/report "0.4 %"
shows partial/report "Partial result"
expect 0 export 59d1e52/large/history.jsonl --as edn
expect 0 check 59d1e52/partial/history.jsonl
expect 1 check 59d1e52/large/history.jsonl

(( problems == 0 )) || exit 1
echo "release: no problems"
