#!/usr/bin/env bash
# The package as a registry would have it: packed, installed with its own dependencies in an empty project, and used.
set -euo pipefail
root=$PWD
work=$(mktemp -d)
server=
clean_up() {
  [ -z "$server" ] || kill -KILL "$server" 2>/dev/null || true
  rm -rf "$work"
}
trap clean_up EXIT

npm pack --silent --pack-destination "$work" > /dev/null
tarball=$(ls "$work"/*.tgz)
TEST_TARBALL=$tarball npm run --silent test:unit -- 'test/package/*.long.ts'

tar -tzf "$tarball" | sed 's|^package/||' | sort > "$work/content"
for file in package.json README.md CHANGELOG.md LICENSE bin/chronik bin/chronik-server bin/chronik.cjs bin/chronik-server.cjs \
  bin/portable.cjs bin/launch.mjs bundle/main.js bundle/cli.js bundle/web.js bundle/ui/index.html docs/README.md dist/main.js \
  dist/server/package.js dist/server/package.d.ts dist/protocol/package.d.ts dist/server/testing.d.ts; do
  grep -qx "$file" "$work/content" || { echo "the package has no $file"; exit 1; }
done
if grep -E '^(src|test|tools|bench|compat|\.ci|data)/' "$work/content" | grep -v '/README\.md$'; then
  echo "these do not belong in the package"
  exit 1
fi

cd "$work"
printf '{ "private": true, "type": "module" }\n' > package.json
npm install --silent --no-audit --no-fund "$tarball"
# The port stays reserved while this process runs, which is until the script closes its input.
coproc "$root/node_modules/.bin/node" --input-type=module -e "
  import { freePort } from '$root/test/support/free-port.ts';
  console.log(String(await freePort()));
  process.stdin.resume();"
read -r port <&"${COPROC[0]}"
node_modules/.bin/chronik-server --kafka-port "$port" --data-dir data --advertised-addr localhost standalone > server.log 2>&1 &
server=$!
chronik() { node_modules/.bin/chronik -b "localhost:$port" "$@"; }
for _ in $(seq 100); do
  chronik cluster info > /dev/null 2>&1 && break
  kill -0 "$server" || { cat server.log; exit 1; }
done
chronik topic create packed --partitions 2
seq 1 1000 | chronik produce packed -z zstd
[ "$(chronik consume packed | sort -n | sha256sum)" = "$(seq 1 1000 | sha256sum)" ] || { echo "the records have changed"; exit 1; }
# The console: its page, and every script and style sheet of the build.
console="http://localhost:$((port + 2000))"
curl -fsS -H 'accept: text/html' "$console/" | grep '<script' > /dev/null || { echo "the console has no page"; exit 1; }
for path in "$root"/bundle/ui/*.js "$root"/bundle/ui/*.css; do
  curl -fsS "$console/assets/${path##*/}" | cmp - "$path" || { echo "the console lacks ${path##*/}"; exit 1; }
done
# The SDK for MCP is only in the bundle.
curl -fsS "$console/mcp" -H 'content-type: application/json' -H 'accept: application/json, text/event-stream' \
  -d '{"jsonrpc":"2.0","id":1,"method":"tools/call","params":{"name":"list_topics","arguments":{}}}' | grep packed > /dev/null ||
  { echo "MCP does not list the topic"; exit 1; }
kill -TERM "$server"
code=0
wait "$server" || code=$?
server=
[ "$code" = 0 ] || { echo "SIGTERM ended the server with $code"; cat server.log; exit 1; }

mkdir tmp
TMPDIR=$work/tmp node_modules/.bin/chronik-server demo --port "$port" > demo.log 2>&1 &
server=$!
until grep -q 'chronik get' demo.log; do
  kill -0 "$server" || { cat demo.log; exit 1; }
  sleep 0.2
done
# In a subshell, with the line that the demo prints for another terminal.
(eval "$(grep ' export PATH=' demo.log)" && command chronik get customers 42 | grep Rome > /dev/null) || { echo "the demo lacks its customer"; exit 1; }
kill -TERM "$server"
wait "$server"
server=
[ -z "$(ls tmp | grep chronik-demo)" ] || { echo "the demo has left its folder"; exit 1; }

cat > embedded.ts <<'TS'
import { Chronik } from 'chronik-stream';
const [one, two] = await Promise.all([Chronik.start({}), Chronik.start({})]);
if (one.bootstrapServers === two.bootstrapServers) throw new Error('two servers at one address');
await one.stop();
await two.stop();
console.log('1 passed, 0 failed');
TS
node embedded.ts
