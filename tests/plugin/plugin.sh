#!/bin/bash
# Models from outside: installs faultline, builds the project beside this file against what was
# installed, runs its model, follows the guide, and has wrong plug-ins refused. Prints what is
# wrong, and fails if anything is.
#
#   tests/plugin/plugin.sh BUILD-FOLDER COMPILER [--quick]
#
# --quick leaves out the guide, the warnings about hooks, and a built-in model as a plug-in.
set -uo pipefail
build=$(readlink -f "${1:?usage: tests/plugin/plugin.sh BUILD-FOLDER COMPILER}")
compiler=${2:?usage: tests/plugin/plugin.sh BUILD-FOLDER COMPILER}
mode=${3:-}
source=$(readlink -f "$(dirname "$0")")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work" || exit 2

# shellcheck source=tests/support/asking.sh
source "$source/../support/asking.sh"
give_up() {
  complain "$1: $(tail -n 20 log)"
  exit 1
}

# ---- an external project, as its author builds it ------------------------------------------------
cmake --install "$build" --prefix "$work/prefix" > log 2>&1 || give_up "cannot be installed"
faultline=$work/prefix/bin/faultline
# build_project FOLDER SOURCE [CMAKE-OPTION]
build_project() {
  cmake -S "$2" -B "$1" -DCMAKE_PREFIX_PATH="$work/prefix" -DCMAKE_CXX_COMPILER="$compiler" \
    "${@:3}" > log 2>&1 || give_up "$1 cannot be configured"
  if grep -q Warning log; then complain "configuring warns: $(< log)"; fi
  cmake --build "$1" > log 2>&1 || give_up "$1 does not build"
  if grep 'hook is ignored' log; then complain "$1 is warned of a correct hook"; fi
}
build_project project "$source/project"
# The scenario expects what the model's header claims, in figures.
ctest --test-dir project --no-tests=error --output-on-failure > log 2>&1 ||
  give_up "the project's test fails"

if [[ $mode != --quick ]]; then
  CXX=$compiler "$source/walk_through.py" prefix/bin/faultline plugins-cpp.md ||
    complain "docs/guides/plugins-cpp.md does not work"
  CXX=$compiler "$source/hook_warnings.py" prefix || complain "wrong warnings about hooks"
fi

# ---- commands that know models -------------------------------------------------------------------
plugin=project/libread_one_write_all.so
scenario=$source/project/read-one-write-all.json

# refuses WHY FILE...: in one line, before anything else is looked at.
refuses() {
  local why=$1
  shift
  expect 2 models "${@/#/--plugin=}"
  grep -qF -- "$why" err || complain "no \"$why\" on standard error, but: $(head -c 600 err)"
  [[ $(wc -l < err) == 1 && ! -s out ]] || complain "more than one message: $(head -c 900 out err)"
}

expect 0 models --plugin "$plugin" read_one_write_all
says "how long a write waits for all copies"
expect 0 schema --plugin "$plugin"
says '"read_one_write_all"'
expect 0 validate "$scenario" --plugin "$plugin"
expect 2 validate "$scenario"
grep -q '/services/store/model: unknown model "read_one_write_all"' err ||
  complain "without the plug-in: $(< err)"
expect 0 compare "$scenario" "$scenario" --plugin "$plugin" --set /duration=25s --no-report
expect 1 run "$scenario" --plugin "$plugin" --trials 2 -j 2 --set /expect/4/above=1
expect 0 hunt "$scenario" --plugin "$plugin" --claim convergence --seeds 1 --faults pause

# Its workload, check and metric. An asynchronous replica misses writes that are read at once.
back=("$source/project/read-back.json" --plugin "$plugin")
expect 0 run "${back[@]}" --out back --verbose
says "check reads back: not violated (0 of 1000 violate it)"
grep -q "Writes that wait for other copies" back/metric-pending-writes-store.svg ||
  complain "the plug-in's metric has no chart"
lagging=(--set '/services/store={"preset": "postgres", "read_from": "followers"}'
         --set /services/store/ship_delay=200ms
         --set '/expect=[{"check": "reads_back"}]')
expect 1 run "${back[@]}" "${lagging[@]}" --verbose
says "missed the write before it"
expect 0 run "${back[@]}" "${lagging[@]}" --set /workloads/probes/read_back/pause=1s
expect 2 validate "${back[@]}" --set /workloads/probes/read_back/pause=soon
warns "/workloads/probes/read_back/pause"

# The report is drawn by what was installed, not by what lies in the source.
expect 0 run "$scenario" --plugin "$plugin" --out result
[[ -s result/report.html ]] || complain "the installed program draws no report"
mv prefix/share/faultline/report elsewhere
expect 2 report result
grep -qF "$work/prefix/share/faultline/report/report.mjs is missing" err ||
  complain "without its report program: $(< err)"

# ---- the headers of the manual, and of the model that it rebuilds, are installed -----------------
tree=$source/../..
while read -r header; do
  [[ -f prefix/include/faultline/$header ]] || complain "$header is needed, but not installed"
done < <({
  grep -rhoP '^#include ("sim|<faultline)/\K[^">]+' "$tree/models/caching/cache" prefix/include
  sed -n '/^## Seams/,/^## Building/p' "$tree/docs/internals/architecture.md" |
    grep -hoP '\.\./sim/\K\S+?\.hpp' - "$tree/docs/reference/plugin-api.md" "$tree/models/README.md"
} | sort -u)
if [[ $mode != --quick ]]; then
  build_project cache "$source/cache" -DMODEL="$tree/models/caching/cache"
  stampede=("$tree/scenarios/cache/stampede.json" --no-report --plugin cache/libcache_copy.so)
  expect 0 run "${stampede[@]}" --out built-in
  expect 0 run "${stampede[@]}" --out copied --set /services/early/model=cache_copy
  cmp {built-in,copied}/history.jsonl || complain "cache as a plug-in gives another history"
fi

# ---- what is refused -----------------------------------------------------------------------------
refuses "plug-in not found" nowhere.so
refuses "is not a file" .
refuses "is not a faultline plug-in" "$scenario"
refuses "is not a faultline plug-in" /bin/true
expect 2 models --plugin
# altered NAME CHANGE: the plug-in, its stamp changed.
altered() { LC_ALL=C sed "$2" "$plugin" > "$1"; }
altered version.so 's/^interface: 1$/interface: 9/'
refuses "version.so: was built for another faultline: interface 9 (here 1) (build" version.so
altered headers.so 's/^headers: ..../headers: zzzz/'
refuses "another faultline: headers zzzz" headers.so
altered library.so 's/^library: ./library: z/'
refuses "another faultline: library z" library.so
altered name.so 's/\x00read_one_write_all\x00/\x00read_one_Write_all\x00/g'
refuses 'name.so: defines a model "read_one_Write_all" (a name is' name.so
head -c $(($(stat -c %s "$plugin") / 2)) "$plugin" > half.so
refuses "half.so: is truncated" half.so
build_project impostor "$source/impostor"
refuses 'defines a model "quorum", which already exists' impostor/libimpostor.so
altered key.so 's/\x00read_back\x00/\x00subscribe\x00/g'
refuses 'key.so: defines a workload "subscribe", which already exists' key.so
altered metric.so 's/pending_writes\x00/pending,writes\x00/g'
refuses 'metric.so: defines a metric "pending,writes" (a name is' metric.so
cp "$plugin" again.so
# With clang the second one has a class of its own, and only its name is there already.
there=' whose class name already exists'
[[ $compiler != *clang* ]] || there=', which already exists'
refuses "again.so: defines a model \"read_one_write_all\"$there" "$plugin" again.so
expect 0 models --plugin "$plugin" --plugin "$plugin"
[[ $(grep -c '^  read_one_write_all' out) == 1 ]] || complain "a plug-in counts twice: $(< out)"

if (( problems > 0 )); then
  echo "plugin: $problems problems"
  exit 1
fi
echo "plugin: no problems"
