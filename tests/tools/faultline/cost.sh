#!/bin/bash
# The bill in every command, on the manual's scenario. Prints what is wrong, and fails if
# anything is.
#
#   tests/tools/faultline/cost.sh FAULTLINE       FAULTLINE: the program
set -uo pipefail
faultline=$(readlink -f "${1:?usage: tests/tools/faultline/cost.sh FAULTLINE}")
tests=$(readlink -f "$(dirname "$0")/../..")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work" || exit 2

awk '/^```$/ {exit} inside; /^```json$/ {inside = 1}' "$tests/../docs/reference/output/cost.md" |
  sed 's/"10s"/"2s"/' > shop.json
sed 's/"nodes": 4/"nodes": 5/' shop.json > larger.json
echo '{"instance_types": {"m6i.large": {"per_hour": 1}}}' > dear.json
echo '{"disk_per_gb_month": "€0.07"}' > mixed.json

failed=0
# says STATUS PATTERN ARGUMENTS...
says() {
  local status=$1 pattern=$2 output
  shift 2
  output=$("$faultline" "$@" 2>&1)
  [[ $? == "$status" ]] && grep -Eq "$pattern" <<< "$output" && return
  printf 'faultline %s: expected status %s and "%s" in\n%s\n' "$*" "$status" "$pattern" "$output"
  failed=1
}

says 0 'api +4 x m6i.large +280\.32' run shop.json --out stored --no-report --verbose
says 0 . reproduce stored
says 1 'api +4 x m6i.large +2,920\.00' run shop.json --set /prices=dear.json --verbose
says 2 'mixed.json:1:23: .*two currencies' validate shop.json --set /prices=mixed.json
says 0 '^cost +[0-9.]+ ± [0-9.]+ USD a month' run shop.json --trials 2 --verbose
says 0 'monthly cost +[0-9,.]+ USD +[0-9,.]+ USD' compare shop.json larger.json --out compared
node -e 'const {findings} = require("./compared/findings.json");
  const saves = ({fields}) => fields.gains?.some(({metric}) => metric === "monthly cost");
  assert.deepEqual(findings.find(saves).fields.runs, ["shop"])' || failed=1
# One more m6i.large, without the traffic that its zone adds, or noise in that to the internet.
says 0 'a month .* \+70\.08' compare shop.json larger.json --trials 3 --verbose \
  --set '/prices={"between_zones_per_gb": 0, "internet": 0}'
says 0 'monthly cost' sweep shop.json --vary /services/api/nodes=3,4 --trials 2 --out swept \
  --no-report
# 2000/s x 2 ms need more than 4 cores: 3 x m6i.large are cheaper than 2 x m6i.xlarge.
says 0 'cheapest point.* nodes=3, instance_type=m6i.large' \
  frontier shop.json --minimize cost.monthly --where "latency.p99 < 20ms" \
  --vary /services/api/nodes=2..4 --vary /services/api/instance_type=m6i.large,m6i.xlarge
exit "$failed"
