import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { freePort } from '../support/free-port.ts';
import { run, startServerProcess, withFolder } from '../support/process.ts';
import { jsonOf, runInProcess } from '../support/run-command.ts';

const SERVER = new URL('../../bin/chronik-server', import.meta.url).pathname;
const HOST = '127.0.0.1';

/** The metrics that dashboards and alerts use, by their labels. All names start with `chronik_raft_`. */
const METRICS: readonly { readonly labels: string; readonly names: string }[] = [
  {
    labels: 'topic partition',
    names: `cluster_size quorum_size cluster_health partition_has_leader election_count_total election_timeout_count
      current_term voted_for leader_changes_total time_since_election_ms applied_index pending_proposals
      commit_rate_entries_per_sec proposal_queue_size commit_failures_total stale_reads_total snapshot_count_total
      snapshot_size_bytes last_snapshot_index snapshot_failures_total log_size_entries log_size_bytes log_first_index
      log_last_index log_append_rate_entries_per_sec log_truncate_count quorum_commit_index consensus_failures_total
      partition_uptime_seconds isr_size isr_shrinks_total isr_expands_total commit_index last_applied commits_total`,
  },
  { labels: 'topic partition le', names: 'election_duration_ms' },
  {
    labels: 'node_id partition',
    names: `node_state last_heartbeat_ts is_voter max_follower_lag_entries max_follower_lag_ms slow_followers_count
      replication_rate_entries_per_sec leadership_duration_seconds`,
  },
  {
    labels: 'node_id follower_id partition',
    names: 'follower_lag_entries follower_lag_ms follower_next_index follower_match_index',
  },
  { labels: 'node_id', names: 'leader_count follower_count node_restarts_total append_entries_sent_total' },
  { labels: 'node_id status', names: 'rpc_append_entries_count rpc_vote_count rpc_snapshot_count' },
  { labels: 'rpc_type', names: 'rpc_message_size_bytes rpc_timeout_count rpc_calls_total rpc_errors_total' },
  { labels: 'rpc_type status le', names: 'rpc_duration_ms rpc_latency_ms' },
  { labels: 'node_id rpc_type', names: 'rpc_rate_per_sec' },
  { labels: 'node_id peer_id error_type', names: 'network_errors_total' },
  { labels: 'node_id le', names: 'append_entries_size_bytes' },
  {
    // These have no value until something has happened.
    labels: '',
    names: `commit_latency_ms replication_latency_ms snapshot_create_duration_ms snapshot_apply_duration_ms
      log_compaction_duration_ms log_read_latency_ms`,
  },
];

interface Described {
  readonly partitions: readonly [{ readonly replicas: readonly number[] }];
}

async function scrape(port: number): Promise<string> {
  const response = await fetch(`http://${HOST}:${port}/metrics`);
  assert.equal(response.status, 200);
  return await response.text();
}

/** Metrics that are missing or do not have the expected labels, with the labels that they have. */
function withoutLabels(text: string): Map<string, readonly string[]> {
  const wrong = new Map<string, readonly string[]>();
  for (const { labels, names } of METRICS) {
    for (const name of names.split(/\s+/)) {
      const full = `chronik_raft_${name}`;
      const lines = text.match(new RegExp(`^${full}(_bucket)?\\{.*$`, 'gm')) ?? [];
      const found = new Set(lines.map((line) => [...line.matchAll(/(\w+)="/g)].map(([, label]) => label).join(' ')));
      if (labels === '' ? !text.includes(`# TYPE ${full} `) : !found.has(labels)) wrong.set(name, [...found]);
    }
  }
  return wrong;
}

test('members 0, 1 and 2, configured by flags, environment and file, form a cluster that continues without node 0', async (t) => {
  await withFolder(async (folder) => {
    const kafka = [await freePort(), await freePort(), await freePort()];
    const raft = [await freePort(), await freePort(), await freePort()];
    const metricsPort = await freePort();
    const peers = kafka.map((port, id) => ({ id, kafka: `${HOST}:${port}`, raft: `${HOST}:${raft[id]}` }));
    const file = join(folder, 'cluster.toml');
    const tables = peers.map((peer) => `[[peers]]\nid = ${peer.id}\nkafka = "${peer.kafka}"\nraft = "${peer.raft}"\n`);
    await writeFile(
      file,
      `node_id = 2\ndata_dir = "${folder}/2"\nsearch_port = -1\nmetrics_port = -1\n${tables.join('')}`,
    );
    const byEnvironment = {
      CHRONIK_CLUSTER_ENABLED: 'true',
      CHRONIK_NODE_ID: '0',
      CHRONIK_CLUSTER_PEERS: kafka.map((port, id) => `${id}@${HOST}:${port}:${raft[id]}`).join(','),
    };
    const store = ['remote.log.storage.system.enable=true', `object.store.url=file://${folder}/store`];
    const zero = ['--data-dir', `${folder}/0`, '--search-port', '-1', '--metrics-port', `${metricsPort}`];
    zero.push(...store.flatMap((setting) => ['--set', setting]), 'standalone');
    const one = ['raft-cluster', '--metrics-port', '-1', '--data-dir', `${folder}/1`, '--search-port', '-1'];
    const byFlags = ['--node-id', '1', '--raft-addr', peers[1]!.raft, '--kafka-port', String(kafka[1])];
    const knownPeers = ['--peers', `0@${peers[0]!.raft},2@${peers[2]!.raft}`];
    const [first] = await Promise.all([
      startServerProcess(t, zero, byEnvironment),
      startServerProcess(t, [...one, ...byFlags, ...knownPeers]),
      startServerProcess(t, ['start', '--config', file]),
    ]);

    const nodes = peers.map((peer) => peer.raft).join(',');
    const status = await run('chronik', ['cluster', 'status', '--check', '--node', nodes, '-o', 'json']);
    assert.equal(status.code, 0, status.stderr);
    const { healthy, members } = JSON.parse(status.stdout);
    assert.equal(healthy, true);
    assert.deepEqual(
      (members as { nodeId: number; raftHost: string; raftPort: number; metadataRole: string }[]).map((each) => [
        each.nodeId,
        each.raftHost,
        each.raftPort,
        each.metadataRole,
      ]),
      [0, 1, 2].map((id) => [id, HOST, raft[id], 'voter']),
    );

    const bootstrap = ['--bootstrap', peers[2]!.kafka];
    const created = await runInProcess([...bootstrap, 'topic', 'create', 'orders']);
    assert.equal(created.code, 0, created.stderr);
    const [{ partitions }] = await jsonOf<readonly [Described]>([...bootstrap, 'topic', 'describe', 'orders']);
    assert.deepEqual([...partitions[0].replicas].sort(), [0, 1, 2]);
    for (const leader of [1, 0]) {
      const transfer = ['cluster', 'transfer-leader', 'orders', '0', '--to', String(leader), '--node', nodes];
      assert.deepEqual(await jsonOf(transfer), { topic: 'orders', partition: 0, leader });
    }
    const metrics = await scrape(metricsPort);
    assert.deepEqual(withoutLabels(metrics), new Map());
    const alerts = await readFile(new URL('../../deploy/alerts.yaml', import.meta.url), 'utf8');
    const unknown = [...alerts.matchAll(/chronik_\w+/g)].filter(([name]) => !metrics.includes(`# TYPE ${name} `));
    assert.deepEqual(unknown.map(String), [], 'each alert is about a metric that is there');

    await first.end('SIGKILL');
    const sent = await run('chronik', [...bootstrap, 'produce', 'orders'], 'a\nb\n');
    assert.equal(sent.code, 0, sent.stderr);
    const read = await run('chronik', [...bootstrap, 'consume', 'orders', '--tail', '2']);
    assert.equal(read.stdout, 'a\nb\n', read.stderr);
    const { problems } = await jsonOf<{ problems: readonly string[] }>(['cluster', 'status', '--node', nodes]);
    assert.ok(problems.includes('node 0 away'), String(problems));
  });
});

test('a member that waits for the others exits with 0 on SIGTERM', async (t) => {
  await withFolder(async (folder) => {
    const ports = [await freePort(), await freePort(), await freePort(), await freePort()];
    const peers = `${HOST}:${ports[0]}:${ports[1]},${HOST}:${ports[2]}:${ports[3]}`;
    const args = ['--data-dir', folder, '--search-port', '-1', '--metrics-port', '-1', 'standalone'];
    const env = {
      ...process.env,
      CHRONIK_CLUSTER_ENABLED: 'true',
      CHRONIK_NODE_ID: '1',
      CHRONIK_CLUSTER_PEERS: peers,
    };
    const child = spawn(SERVER, args, { stdio: ['ignore', 'ignore', 'pipe'], cwd: tmpdir(), env });
    t.after(() => child.kill('SIGKILL'));
    const closed = once(child, 'close');
    let log = '';
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      log += text;
      if (log.includes('Waiting for node 2')) child.kill('SIGTERM');
    });
    assert.deepEqual(await closed, [0, null], log);
  });
});
