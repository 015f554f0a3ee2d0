#!/usr/bin/env bash
# Random faults on a cluster in its own network. Arguments go to compat/cluster/chaos.ts.
set -euo pipefail
out=$(mktemp -d)
code=0
node compat/run.ts cluster/chaos --out "$out/chaos" --lines "$@" || code=$?
if [ "$code" != 0 ]; then
  for log in "$out"/chaos/node-*.log; do
    echo "--- $log"
    # Changes of single partitions would hide everything else.
    grep -v -e '"became leader of a partition"' -e '"a replica ' "$log" | tail -n 15
  done
  exit "$code"
fi
rm -rf "$out"
