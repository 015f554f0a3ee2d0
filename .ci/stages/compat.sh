#!/usr/bin/env bash
# Every client in the list, against a server started for the run.
set -euo pipefail
node compat/run.ts --jobs 2
node compat/answers.ts
node compat/access.ts
node compat/logins.ts
node compat/object-store.ts
