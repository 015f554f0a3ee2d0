#!/usr/bin/env bash
# The real Dockerfile, built with Buildah and run as containers; then the Helm chart on a real API server, with that image as its pods.
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
node compat/image.ts "$work"
node compat/chart-values.ts
node compat/chart.ts "$work"
