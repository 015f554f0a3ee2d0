import { setTimeout as sleep } from 'node:timers/promises';
import type { AnyApiHandler } from '../../api/index.ts';
import { type Logger, systemClock } from '../../base/index.ts';
import { nodeClient } from '../../client/index.ts';
import { ConfigError, type ServerOptions } from '../../config/index.ts';
import { ApiKey } from '../../protocol/index.ts';
import {
  applyPlan,
  EMPTY_SEED,
  InputError,
  planSeed,
  readSeedFile,
  type Seed,
  topicsOfList,
  withTopics,
} from '../../seed/index.ts';
import type { NodeHooks } from '../assembly/context.ts';
import type { Server } from '../server.ts';
import { localQueries } from './local-queries.ts';
import { localRegistry } from './local-registry.ts';

/** How long a node waits for its peers to register, or for the first node to create the topics. */
const PEERS_WAIT_MS = 30_000;
const POLL_MS = 50;

/** Reports a mistake in a seed as one in the configuration. */
export function asConfigError(error: unknown): never {
  throw error instanceof InputError ? new ConfigError(error.message, { cause: error }) : error;
}

/** Adds the topics of the setting `create.topics`. Throws InputError. */
export function withListedTopics(seed: Seed, { settings, labels }: ServerOptions): Seed {
  const listed = topicsOfList(settings.get('create.topics') ?? '', labels?.get('create.topics') ?? 'create.topics');
  return withTopics(seed, listed);
}

/** The seed of the settings `seed.file` and `create.topics`. Throws ConfigError. */
export async function configuredSeed(options: ServerOptions): Promise<Seed> {
  const file = options.settings.get('seed.file');
  const reading = file ? readSeedFile(file, process.env) : Promise.resolve(EMPTY_SEED);
  return reading.then((seed) => withListedTopics(seed, options)).catch(asConfigError);
}

/** Starts a server with `start`, and applies the seed before clients get metadata. Throws ConfigError. */
export async function startSeeded(
  seed: Seed,
  options: ServerOptions,
  logger: Logger,
  start: (hooks: NodeHooks) => Promise<Server>,
): Promise<Server> {
  const applied = Promise.withResolvers<void>();
  let isApplied = false;
  // Every client begins with Metadata, which would create missing topics with the default settings.
  const held = (handler: AnyApiHandler): AnyApiHandler => ({
    ...handler,
    handle: (context, request) =>
      isApplied ? handler.handle(context, request) : applied.promise.then(() => handler.handle(context, request)),
  });
  const server = await start({ wrapHandler: (each) => (each.api.apiKey === ApiKey.Metadata ? held(each) : each) });
  try {
    await apply(seed, options, server, logger).catch(asConfigError);
  } catch (error) {
    await server.stop();
    throw error;
  }
  isApplied = true;
  applied.resolve();
  return server;
}

async function apply(seed: Seed, { nodeId, peers }: ServerOptions, server: Server, logger: Logger): Promise<void> {
  const { nodeRequests, node } = server.parts;
  const { metadata } = node;
  // Only one node applies the seed, or its records would be written several times.
  const first = Math.min(nodeId, ...peers.map((peer) => peer.nodeId));
  const hasTopics = (): boolean => seed.topics.every(({ name }) => metadata.topic(name) !== undefined);
  const hasPeers = (): boolean => peers.every((peer) => metadata.brokers.has(peer.nodeId));
  const untilMs = performance.now() + PEERS_WAIT_MS;
  while (!hasTopics() && !(nodeId === first && hasPeers()) && performance.now() < untilMs) await sleep(POLL_MS);
  if (nodeId !== first) {
    if (!hasTopics()) logger.warn({}, `topics of the seed are missing: only node ${first} applies it, at its start`);
    return;
  }
  const client = nodeClient({ nodeId, requests: nodeRequests, clock: systemClock, metadata });
  try {
    const steps = await planSeed(seed, {
      client,
      registry: localRegistry(client, server.config),
      queries: localQueries(server),
    });
    await applyPlan(steps);
    for (const { action, kind, name, detail } of steps)
      if (action !== 'none') logger.info({}, `seed: ${action} ${kind} ${name}${detail && `: ${detail}`}`);
  } finally {
    client.close();
  }
}
