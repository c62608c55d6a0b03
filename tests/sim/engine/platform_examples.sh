#!/bin/bash
# Every example platform of SimGrid runs under both fidelities, or is refused for the reason given
# here. Skipped (status 77) unless SIMGRID_PLATFORMS names examples/platforms of SimGrid's source.
#
#   SIMGRID_PLATFORMS=FOLDER tests/sim/engine/platform_examples.sh PROGRAM
set -euo pipefail
if [[ -z ${SIMGRID_PLATFORMS:-} ]]; then
  echo "SKIPPED: SimGrid's example platforms are missing (set SIMGRID_PLATFORMS)"
  exit 77
fi
program=$(readlink -f "$1")
examples=$(readlink -f "$SIMGRID_PLATFORMS")
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
cd "$scratch"

# The pattern of the message that refuses a file; nothing if it must run.
refusal_of() {
  case $1 in
    wifi*) echo "$1:[0-9]+: wifi is not supported" ;;
    small_platform_routing_none.xml) echo "$1:[0-9]+ has routing=\"None\"" ;;
    cloud.xml) echo "Vivaldi routing between zones, .*$1:[0-9]+, is not supported" ;;
    # These have no route between two of their first three hosts.
    dogbone.xml) echo "no route from C1 to C2" ;;
    faulty_host.xml) echo "no route from Faulty Host to Safe Host" ;;
    model_checker_platform.xml) echo "no route from HostB to HostC" ;;
    prop.xml) echo "no route from host1 to node-0" ;;
    small_platform_fatpipe.xml) echo "no route from Java to Perl" ;;
  esac
}

ran=0 refused=0 failed=0
for file in "$examples"/*.xml; do
  name=${file##*/}
  refusal=$(refusal_of "$name")
  bound='"above": 0.2'
  if [[ $name == ptask_L07.xml ]]; then bound='"below": 0.01'; fi  # its links carry 1 byte a second
  for fidelity in message flow; do
    # Some examples have fewer than three hosts.
    for nodes in 3 2 1; do
      cat > scenario.json <<END
{"duration": "4s", "settle": "2s", "topology": {"platform": "$file"},
 "network": {"fidelity": "$fidelity"},
 "services": {"store": {"model": "quorum", "nodes": $nodes, "replicas": $nodes}},
 "workloads": {"users": {"arrivals": {"constant": "10/s"}}},
 "expect": [{"metric": "availability", $bound}]}
END
      status=0
      "$program" run scenario.json --no-report --out results > output 2>&1 || status=$?
      grep -q '/services/store/nodes' output || break
    done
    if [[ -z $refusal && $status == 0 ]]; then
      ran=$((ran + 1))
    elif [[ -n $refusal && $status == 2 ]] && grep -qE "$refusal" output; then
      refused=$((refused + 1))
    else
      echo "$name ($fidelity): exit status $status: $(tail -n 3 output)"
      failed=$((failed + 1))
    fi
  done
done
echo "$ran runs, $refused refusals, $failed failures"
(( ran > 0 && failed == 0 ))
