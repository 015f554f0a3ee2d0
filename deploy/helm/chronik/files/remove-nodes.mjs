// Removes the nodes with these ids from the cluster, unless that has happened already.
import { execFileSync } from 'node:child_process';
import { ADMIN, clusterStatus } from './status.mjs';

const members = clusterStatus(60_000).members.map(({ nodeId }) => String(nodeId));
for (const id of process.argv.slice(2)) {
  if (members.includes(id)) execFileSync(ADMIN, ['cluster', 'remove-node', id], { stdio: 'inherit' });
}
