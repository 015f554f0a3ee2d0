#!/usr/bin/env bash
# Checks the workflows in .github/.
set -euo pipefail
tools=${COMPAT_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/chronik-compat}/actionlint/bin
PATH=$tools:$PATH actionlint .github/workflows/*.yml
echo 'the workflows are valid'
