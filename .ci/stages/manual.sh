#!/usr/bin/env bash
# The shell examples of the README and the guides, each page in a network of its own.
set -euo pipefail
node compat/manual.ts
