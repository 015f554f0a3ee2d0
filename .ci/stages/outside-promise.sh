#!/usr/bin/env bash
# A second check of what the releases have promised, by programs that a change here cannot change. A plain clone has none.
set -euo pipefail
promises=${RELEASE_PROMISES:-../shared/promise}
python=${COMPAT_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/chronik-compat}/venv/bin/python
if [ ! -d "$promises" ]; then
  echo "$promises does not exist, so only the stage promise checks the releases."
  # A folder that was named must exist.
  [ -z "${RELEASE_PROMISES:-}" ]
  exit
fi
surface=$(node "$promises/surface/surface.mjs") || true
echo "$surface"
# It must have come to its end, and report nothing that is not in the list of corrections.
grep -q '^grpc.txt: ' <<< "$surface"
if grep '^  - ' <<< "$surface" | grep -vxFf <(grep '^  - ' .ci/corrections.txt); then
  echo 'these lines of a released interface are gone or different'
  exit 1
fi
bash "$promises/program/run.sh"
for data in "$promises"/data/*.tar.gz; do
  "$python" "$promises/check-data.py" "$data" "${data%.tar.gz}.json"
done
for release in "$promises"/[0-9]*/; do
  PYTHON=$python CORRECTIONS=.ci/corrections.txt bash "$release/run.sh"
done
