import { join } from 'node:path';
import { ServerConfig, type ServerOptions } from '../../config/index.ts';
import type { MetricsQuery } from '../../http/index.ts';
import { createLoopKey } from '../../security/index.ts';
import type { ServerDependencies } from '../assembly/context.ts';
import { withOwnerAdvice } from '../node/folder-owner.ts';
import { listFolder } from '../node/list-folder.ts';
import { planPorts } from '../ports/port-plan.ts';
import { type Server, startServer } from '../server.ts';
import { firstLoopOptions, furtherLoopOptions, LOOPS_FOLDER } from './loop-options.ts';
import { LoopProcess } from './loop-process.ts';
import { LoopRemovals, settleRemovals } from './loop-removals.ts';
import { reservePort } from './reserved-port.ts';

/**
 * Starts a server in this process, and its additional event loops as child processes: up to `cores`, plus any that
 * still hold data from a higher setting. Throws StartError.
 */
export async function startNode(options: ServerOptions, dependencies: ServerDependencies): Promise<Server> {
  const cores = Number(options.settings.get('cores') ?? 1);
  const found = await foundLoops(options.dataDir).catch((error: unknown) => {
    throw withOwnerAdvice(error, [options.dataDir], options.settings.get('container') === 'true');
  });
  const loops = new Set(found);
  for (let loop = 2; loop <= cores; loop++) loops.add(loop);
  if (loops.size === 0) {
    const server = await startServer(options, dependencies);
    if (options.raft !== null) {
      const none = new FurtherLoops([]);
      return together(server, none, new LoopRemovals(server, none, options, cores, dependencies.logger));
    }
    const { members } = server.parts.node.metadata.state;
    if (![...members.values()].some(({ owner }) => owner === options.nodeId)) return server;
    // Without a transport, no member is fenced or removed, and new partitions would be placed on the missing one.
    dependencies.logger.warn({}, `the folder of an event loop is missing in ${join(options.dataDir, LOOPS_FOLDER)}`);
    await server.stop();
  }
  const needsKey = planPorts(options, new ServerConfig(options.settings)).nodes === 'own key';
  const loopKey = needsKey ? await createLoopKey() : undefined;
  const { port, release } = await reservePort();
  const further = new FurtherLoops([...loops].sort((a, b) => a - b));
  try {
    const first = firstLoopOptions({ ...options, loopKey }, loops.size + 1, port);
    const server = await startServer(first, { ...dependencies, further, beforeRaftListens: release });
    try {
      await settleRemovals(server, further, options, cores, dependencies.logger);
      await further.start(first, dependencies.onFatal);
      return together(server, further, new LoopRemovals(server, further, options, cores, dependencies.logger));
    } catch (error) {
      await further.stop();
      await server.stop();
      throw error;
    }
  } catch (error) {
    await release();
    await further.stop();
    throw error;
  }
}

/** The event loops of a node as one server. */
function together(server: Server, further: FurtherLoops, removals: LoopRemovals): Server {
  return {
    ...server,
    async stop() {
      await removals.close();
      // Stop the additional loops first: they need the first loop to find new leaders for their partitions.
      await further.stop();
      await server.stop();
    },
  };
}

/** Starts, scrapes and stops all additional event loops of a node. */
export class FurtherLoops {
  #processes: readonly LoopProcess[];
  #isReady = false;

  /** Forks the child processes, which begin to load their code. */
  constructor(loops: readonly number[]) {
    this.#processes = loops.map((loop) => new LoopProcess(loop));
  }

  get processes(): readonly LoopProcess[] {
    return this.#processes;
  }

  /** Why the node does not serve all of its partitions yet, in a sentence. */
  get notReady(): string | undefined {
    return this.#isReady ? undefined : 'the further event loops of the node are starting';
  }

  /** Resolves when all loops serve clients. Throws StartError. */
  async start(first: ServerOptions, onFatal: (error: Error) => void): Promise<void> {
    await Promise.all(this.#processes.map((each) => each.start((port) => furtherLoopOptions(first, each.loop, port))));
    for (const each of this.#processes) each.onDeath = onFatal;
    this.#isReady = true;
  }

  metrics(query: MetricsQuery): Promise<readonly string[]> {
    return Promise.all(this.#processes.map((each) => each.metrics(query)));
  }

  async stop(): Promise<void> {
    await Promise.all(this.#processes.map((each) => each.stop()));
  }

  async end(loop: LoopProcess): Promise<void> {
    this.#processes = this.#processes.filter((each) => each !== loop);
    await loop.stop();
  }
}

/** Returns the numbers of the additional event loops that have a data folder. Throws StartError. */
export async function foundLoops(dataDir: string): Promise<readonly number[]> {
  const entries = await listFolder(join(dataDir, LOOPS_FOLDER));
  return entries.map(({ name }) => Number(name)).filter((loop) => Number.isInteger(loop) && loop > 1);
}
