#!/bin/bash
# What other tools get from faultline: the schema (ajv), traces, and jobs for a mock of Slurm
# with a site's limits and a user's variables. Prints what is wrong, and fails if anything is.
#
#   tests/tools/faultline/other_tools.sh FAULTLINE       FAULTLINE: the program
set -uo pipefail
faultline=$(readlink -f "${1:?usage: tests/tools/faultline/other_tools.sh FAULTLINE}")
tests=$(readlink -f "$(dirname "$0")/../..")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work" || exit 2

# shellcheck source=tests/support/asking.sh
source "$tests/support/asking.sh"

cat > small.json <<'END'
{
  "duration": "1s",
  "topology": {"regions": {"lab": 3}},
  "services": {"store": {"model": "quorum"}},
  "workloads": {"clients": {"target": "store", "arrivals": {"poisson": "500/s"}}}
}
END

# ---- the schema ----------------------------------------------------------------------------------
expect 0 schema
mapfile -t course < <(find "$tests/../scenarios" -name '*.json')
node "$tests/tools/faultline/schema.mjs" out "${course[@]}" || complain "the schema fails under ajv"

# ---- OTLP ----------------------------------------------------------------------------------------
mkdir elsewhere
cp small.json elsewhere
expect 0 run small.json --trace --no-report --out first
expect 0 run elsewhere/small.json --trace --no-report --out again
expect 0 run small.json --trace --no-report --out seed --seed 2
expect 0 run small.json --trace --no-report --out setting --set /services/store/read_quorum=3
node "$tests/tools/faultline/otlp.mjs" first again seed setting ||
  complain "the OTLP files are wrong"
cat > named.json <<'END'
{
  "duration": "1s",
  "topology": {"regions": {"lab": 3}},
  "services": {
    "store": {"model": "quorum"},
    "bank": {"model": "percolator"},
    "api": {"model": "application",
            "endpoints": {"view": [{"work": "1ms"}], "order": [{"work": "2ms"}]}}
  },
  "workloads": {
    "clients": {"target": "store", "arrivals": {"poisson": "100/s"}, "mix": {"get": 1, "put": 1}},
    "tellers": {"target": "bank", "arrivals": {"poisson": "50/s"}, "mix": {"transaction": 1}},
    "users": {"target": "api", "arrivals": {"poisson": "100/s"}, "mix": {"view": 1, "order": 1}}
  }
}
END
expect 0 run named.json --trace --no-report --out named
node "$tests/tools/faultline/span_names.mjs" named get order put transaction view ||
  complain "spans have wrong names or keys"

# ---- Slurm ---------------------------------------------------------------------------------------
# The job is in a hidden partition, and runs only once squeue has shown it.
mkdir mocks
cat > mocks/scontrol <<'END'
#!/bin/bash
printf 'Configuration data\nMaxArraySize = %s\nSchedulerParameters = %s\n' "$SIZE" "$PARAMETERS"
END
cat > mocks/sbatch <<'END'
#!/bin/bash
[[ -z ${SBATCH_ARRAY_INX:-}${SBATCH_WAIT:-} && $SBATCH_ACCOUNT == mine ]] || exit 1
echo "${*: -1}" > "$(dirname "$0")/job"
END
cat > mocks/squeue <<'END'
#!/bin/bash
cd "$(dirname "$0")" || exit 1
[[ -f job && -z ${!SQUEUE_*} && " $* " == *" --all "* ]] || exit 0
script=$(< job)
rm job
sed -n 's/^#SBATCH --array=0-//p' "$script" > last_task
for task in $(seq 0 "$(< last_task)"); do SLURM_ARRAY_TASK_ID=$task sh "$script"; done > log 2>&1
END
chmod +x mocks/*
# array_has TASKS MAX-ARRAY-SIZE SCHEDULER-PARAMETERS: of a sweep of six runs.
array_has() {
  rm -f mocks/last_task
  PATH=$work/mocks:$PATH SIZE=$2 PARAMETERS=$3 SQUEUE_PARTITION=other SQUEUE_STATES=RUNNING \
    SBATCH_ARRAY_INX=7 SBATCH_WAIT=1 SBATCH_ACCOUNT=mine \
    expect 0 sweep small.json --vary /services/store/read_quorum=1..3 --trials 2 --no-report \
    --executor slurm --out "swept-$1"
  [[ $(< mocks/last_task) == $(($1 - 1)) ]] || complain "not $1 tasks with $2 and $3"
}
array_has 4 1001 bf_continue,Max_Array_Tasks=4,sched_interval=1
array_has 3 3 max_array_tasks=5

(( problems == 0 )) || exit 1
echo "other_tools: no problems"
