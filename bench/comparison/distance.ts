import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { freePort } from '../../test/support/free-port.ts';
import type { Cluster, ClusterNode } from '../../test/support/system/cluster.ts';
import { repositoryRoot } from '../../test/support/system/paths.ts';

export const ROUND_TRIP_MS = 2;

/** Leads replication through `load/Relay.java`; clients connect directly. Returns a function that ends the relay. */
export async function separateNodes({ kind, nodes }: Cluster): Promise<() => void> {
  const ports: string[] = [];
  for (const node of nodes) {
    const port = kind === 'kafka' ? await freePort() : node.raftPort;
    node.settings = kind === 'kafka' ? replicaListener(node, port) : { 'raft.addr': `127.0.0.2:${port}` };
    ports.push(`${port}`);
  }
  const source = join(repositoryRoot, 'bench', 'load', 'Relay.java');
  const parameters = ['-XX:+UseSerialGC', '-Xmn8m', source, `${(ROUND_TRIP_MS / 2) * 1000}`, ...ports];
  const relay = spawn('java', parameters, { stdio: ['pipe', 'ignore', 'inherit'] });
  return () => relay.kill();
}

function replicaListener({ bootstrap, raftPort }: ClusterNode, port: number): Record<string, string> {
  return {
    listeners: `PLAINTEXT://${bootstrap},CONTROLLER://127.0.0.1:${raftPort},REPLICAS://127.0.0.2:${port}`,
    'advertised.listeners': `PLAINTEXT://${bootstrap},REPLICAS://127.0.0.1:${port}`,
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,REPLICAS:PLAINTEXT',
    'inter.broker.listener.name': 'REPLICAS',
  };
}
