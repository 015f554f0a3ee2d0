import { existsSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { BufferPool, formatAddress, silentLogger, systemClock, systemRandom } from '../../base/index.ts';
import type { RecoveryPlan } from '../../cluster/index.ts';
import type { RecoverRequest, ServerOptions } from '../../config/index.ts';
import type { Disk } from '../../log/index.ts';
import { LOOPS_FOLDER } from '../loops/loop-options.ts';
import { foundLoops } from '../loops/node-loops.ts';
import { openDisk } from '../node/storage.ts';
import { StartError } from '../start-error.ts';
import { recoverFolders } from './recover-folders.ts';
import { recoveryReport } from './recovery-report.ts';

const CONNECT_TIMEOUT_MS = 2_000;

/** `chronik-server --recover`. Throws StartError. */
export async function runRecover(
  { dataDir, settings }: ServerOptions,
  { isAccepted, survivors }: RecoverRequest,
  print: (text: string) => void,
): Promise<void> {
  const folders: { disk: Disk; isLoop: boolean }[] = [];
  for (const node of [dataDir, ...survivors]) {
    const loops = (await foundLoops(node)).map((loop) => join(node, LOOPS_FOLDER, String(loop)));
    for (const path of [node, ...loops]) {
      // Opening a mistyped path would create a data folder there.
      if (!existsSync(join(path, 'node.json'))) throw new StartError(`${path} is not the data folder of a node.`);
      folders.push({ disk: await openDisk(path, false, silentLogger), isLoop: path !== node });
    }
  }
  // The timers of the log do not keep a process alive.
  const keepAlive = setInterval(() => {}, 1_000);
  try {
    await recoverFolders({
      folders,
      settings,
      clock: systemClock,
      random: systemRandom,
      logger: silentLogger,
      buffers: new BufferPool(),
      onFatal: (error) => {
        throw error;
      },
      approve: async (plan, endings) => {
        print(recoveryReport(plan, endings));
        await refuseRunningNodes(plan);
        return isAccepted;
      },
    });
  } finally {
    clearInterval(keepAlive);
  }
  print(
    isAccepted
      ? '\nRecovered. Start the surviving nodes as usual, and add nodes with empty data folders. Until then, each partition has one replica.'
      : '\nNothing was changed. To recover, repeat the command with --recover=accept-data-loss.',
  );
}

/** A recovery would stop those nodes for good, although they may have newer records. */
async function refuseRunningNodes({ lostMembers }: RecoveryPlan): Promise<void> {
  const reachable = lostMembers.filter(({ raftPort }) => raftPort !== 0);
  const answers = await Promise.all(reachable.map(({ raftHost, raftPort }) => isListening(raftHost, raftPort)));
  const running = reachable.find((_, at) => answers[at] === true);
  if (running === undefined) return;
  throw new StartError(
    `Node ${running.nodeId} is running at ${formatAddress(running.raftHost, running.raftPort)}. Stop it first, and add its data folder with --survivor if that has records.`,
  );
}

function isListening(host: string, port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, timeout: CONNECT_TIMEOUT_MS });
    const end = (isOpen: boolean) => (): void => {
      socket.destroy();
      resolve(isOpen);
    };
    socket.once('connect', end(true)).once('timeout', end(false)).on('error', end(false));
  });
}
