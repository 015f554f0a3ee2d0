#!/usr/bin/env bash
# The codecs use undocumented parts of node:zlib, so their tests also run on the next Node.js.
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
echo '{ "private": true, "allowScripts": { "node": true } }' > "$work/package.json"
(cd "$work" && npm install --silent --no-audit --no-fund node@26)
export PATH=$work/node_modules/.bin:$PATH
node --version | grep '^v26\.'
node tools/run-tests.ts 'test/protocol/**/*.test.ts' 'test/codecs/**/*.test.ts'
