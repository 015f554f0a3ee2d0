#!/usr/bin/env bash
# The real Dockerfile, built with buildah and run as a container would run it.
set -euo pipefail
node compat/image.ts
