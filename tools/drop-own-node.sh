#!/bin/sh
# Run by `npm ci` if try-own-node.mjs fails: the Node that the checkout brings along needs glibc, which Alpine does not have.
set -e
cd "$(dirname "$0")/.."
rm -f node_modules/.bin/node node_modules/node/bin/node
echo "The Node.js of this checkout cannot run here, so that of the system is used: $(node --version). Chronik needs 26 or newer." >&2
