// Uses the server, the commands, SQL and the test kit, in a project that has installed the package.
import assert from 'node:assert/strict';
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { startTestCluster } from 'chronik-stream/testing';

const server = spawn('chronik-server', ['--bind', '127.0.0.1', '--kafka-port', '0', '--data-dir', 'data']);
process.on('exit', () => server.kill('SIGKILL'));
const { bootstrap, webPort } = await new Promise((resolve, reject) => {
  const log = [];
  createInterface({ input: server.stderr }).on('line', (line) => {
    log.push(line);
    if (line.includes('"msg":"started"')) resolve(JSON.parse(line));
  });
  server.on('close', () => reject(new Error(log.join('\n'))));
});
const chronik = (line, input) => String(execFileSync('chronik', [...line.split(' '), '-b', bootstrap], { input }));

async function sumAt(url) {
  const response = await fetch(`${url}/_sql?query=select+sum(id)+as+n+from+orders`);
  return response.text();
}

// Records of this size are decompressed by worker threads.
const record = `{"id":7,"note":"${'x'.repeat(500_000)}"}\n`;
for (const codec of ['lz4', 'snappy', 'zstd']) chronik(`produce orders -z ${codec}`, record);
assert.match(await sumAt(`http://127.0.0.1:${webPort}`), /"n":"?21\b/);
assert.match(
  await (await fetch(`http://127.0.0.1:${webPort}/`, { headers: { accept: 'text/html' } })).text(),
  /<script/,
);
chronik(`backup orders --to ${process.cwd()}/saved`);
server.kill();
assert.deepEqual(await once(server, 'exit'), [0, null]);

const seed = { topics: [{ name: 'orders', records: [{ value: '{"id":5}' }] }] };
const cluster = await startTestCluster({ seed, consolePort: 0 });
assert.match(await sumAt(cluster.consoleUrl), /"n":"?5\b/);
// This command uses gRPC, which is only in the bundle.
const status = spawn('chronik', ['cluster', 'status', '-b', cluster.bootstrapServers], {
  stdio: ['ignore', 'ignore', 2],
});
assert.deepEqual(await once(status, 'exit'), [0, null]);
await cluster.stop();
console.log(`Node.js ${process.version}, ${process.env.npm_config_user_agent?.split(' ')[0]}`);
