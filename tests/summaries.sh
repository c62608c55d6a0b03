#!/bin/bash
# Findings, the summaries of run and compare, and `faultline draw`.
#
#   tests/summaries.sh FAULTLINE       FAULTLINE: the program
set -uo pipefail
faultline=$(readlink -f "${1:?usage: tests/summaries.sh FAULTLINE}")
tests=$(readlink -f "$(dirname "$0")")
scenarios=$tests/../scenarios
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work" || exit 2
export LC_ALL=C.UTF-8
# shellcheck source=tests/asking.sh
source "$tests/asking.sh"

fits() { ! grep -E '.{101}' out > wide || complain "more than 100 columns: $(< wide)"; }
never_says() { ! grep -qF -- "$1" out || complain "\"$1\" in: $(head -c 600 out)"; }

# The comparison of tools/quickstart, which adds a line before it and the report's path after it.
expect 0 compare "$scenarios"/cap/{quorum,leader-follower}-{cp,ap}.json
fits
(( $(wc -l < out) <= 28 )) || complain "the quickstart's comparison has $(wc -l < out) lines"
says "store.on_partition"
says "quorum-cp and leader-follower-cp stayed linearizable"
[[ $(tail -1 out) == "- Median latency without faults: 0.5"* ]] || complain "ends: $(tail -1 out)"
never_says "monotonic reads"
expect 0 compare "$scenarios"/cap/quorum-{cp,ap}.json --verbose
says "monotonic reads"
says "after partition"

# The terminal and the report open with the same findings, which `report` derives again.
expect 0 run "$scenarios/systems/postgres.json" --out postgres
fits
finding=$(sed -n '3s/^- //p' out)
[[ $finding == "The crash of pg/primary caused an outage that lasted 2"* ]] || complain "$finding"
never_says "P?/"
never_says "lost updates"
rm postgres/{findings.json,report.html}
expect 0 report postgres
grep -qF "${finding%% s;*}" postgres/report.html || complain "the report lacks: $finding"
expect 0 run "$scenarios/systems/postgres.json" --trials 2
says "lost writes: 10"

# A table that is too wide continues in a second block.
expect 0 run "$scenarios/cap/quorum-ap.json" --verbose
fits
(( $(grep -c '^shoppers -> store' out) == 2 )) || complain "no second block: $(head -c 1500 out)"

# A core that serves 100 of 200 requests a second fails before any fault does.
cat > overloaded.json <<'END'
{"duration": "6s", "topology": {"regions": {"here": 1}, "host": {"cores": 1}},
 "services": {"app": {"model": "microservice", "work": "10ms"}},
 "workloads": {"users": {"arrivals": {"constant": "200/s"}}},
 "faults": [{"at": "4s", "for": "1s", "crash": "app/0"}]}
END
expect 0 run overloaded.json --no-report
[[ $(sed -n 3p out) == "- The system fails even without faults; availability was "* ]] ||
  complain "failures before the fault do not come first: $(head -c 600 out)"
expect 0 run overloaded.json --no-report --set /workloads/users/arrivals/constant=50/s
never_says "even without faults"

# Node 0, in the first region, leads at first; only the other region can replace it.
cat > regions.json <<'END'
{"duration": "8s", "topology": {"regions": {"westeurope": 1, "northeurope": 2}},
 "services": {"etcd": {"preset": "etcd"}},
 "workloads": {"users": {"arrivals": {"constant": "10/s"}}}}
END
expect 0 run regions.json --no-report
says "leader in westeurope;"
says "median error 15 % on AWS and Google Cloud"
expect 0 run regions.json --no-report --set '/faults=[{"at": "2s", "crash": "etcd/leader"}]'
says "first leader in westeurope, others in northeurope;"
expect 0 run regions.json --no-report --set '/topology/regions={"westeurope": 3}'
never_says "leader in"

expect 0 draw "$scenarios/request_path/all-the-way.json"
says "diagram architecture.svg"
for name in clients edge balancer gateway cache store; do
  grep -qF ">$name<" architecture.svg || complain "the diagram lacks $name"
done
expect 2 draw "$scenarios/cap/quorum-ap.json" --out diagram.png
warns "ends in .svg"
expect 2 draw nowhere.json

(( problems == 0 )) || exit 1
echo "summaries: no problems"
