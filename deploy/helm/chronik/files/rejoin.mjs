// Lets a node that was removed join again, if the chart wants it: moves its files into a folder that the server keeps for a day.
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { clusterStatus } from './status.mjs';

/** Exists until all files are in it, so that the next start completes an interrupted move. */
const MOVING = '/data/removed';
const id = Number(process.env.POD_INDEX);

function isRemoved() {
  if (!(id < Number(process.env.WANTED_REPLICAS))) return false;
  try {
    const own = JSON.parse(readFileSync('/data/node.json', 'utf8'));
    const { clusterId, controllerId, members } = clusterStatus(10_000);
    const hasController = members.some(({ nodeId, state }) => nodeId === controllerId && state === 'up');
    return clusterId === own.clusterId && hasController && !members.some(({ nodeId }) => nodeId === id);
  } catch {
    // The server reports a damaged folder, and a later start asks again.
    return false;
  }
}

if (existsSync(MOVING) || isRemoved()) {
  mkdirSync(MOVING, { recursive: true });
  for (const name of readdirSync('/data')) {
    if (name !== 'removed' && name !== 'lost+found') renameSync(`/data/${name}`, `${MOVING}/${name}`);
  }
  // The claim of `persistence.wal` is another file system.
  for (const name of process.env.CHRONIK_WAL_DIR === '/wal' ? readdirSync('/wal') : []) {
    if (name === 'lost+found') continue;
    cpSync(`/wal/${name}`, `${MOVING}/wal.dir/${name}`, { recursive: true });
    rmSync(`/wal/${name}`, { recursive: true });
  }
  const kept = `${MOVING}.${Date.now()}.kept`;
  renameSync(MOVING, kept);
  console.error(
    `Node ${id} was removed from its cluster, and joins it again as a new node. Its former files stay in ${kept} for a day.`,
  );
}
