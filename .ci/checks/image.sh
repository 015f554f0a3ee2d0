#!/usr/bin/env bash
# The real Dockerfile, built with Buildah and run as containers; then the Helm chart on a real API server, with that image as its pods.
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
node compat/run.ts deployment/image "$work"
node compat/run.ts deployment/chart-values
node compat/run.ts deployment/chart "$work"
