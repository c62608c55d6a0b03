#!/bin/bash
# The effects of the models in Python. Sourced by ../../plugin.sh, if the build has Python.

# Without @placement, the replicas would not converge.
script=(run "${plugin:?}/python.json" --plugin "$plugin/frozen.py" --no-report)
expect 0 "${script[@]}" --out owned
warns "frozen module of [2]"
grep -qF '"conflict"' owned/history.jsonl || complain "mismatch() has no effect"
expect 1 "${script[@]}" --set broken=asserted
warns "frozen assertion"
expect 1 "${script[@]}" --set broken=returned
warns '"returned"'

for type in g_counter counter g_set set; do
  sed "s/DATA_TYPE/$type/" "$plugin/frozen_types.py" > typed.py
  expect 0 run frozen_type --plugin typed.py --nodes 1 --load 50/s --keys 3 --duration 4s \
    --set '/expect=[{"check": "strong_eventual"}, {"metric": "availability", "above": 0.99}]'
done
