import { randomBytes } from 'node:crypto';
import { deleteAclsApi } from '../../../src/protocol/generated/delete-acls.ts';
import { deleteTopicsApi } from '../../../src/protocol/generated/delete-topics.ts';
import { metadataApi } from '../../../src/protocol/generated/metadata.ts';
import { pause } from '../../../test/support/system/expect.ts';
import { ownAcls } from './actions/acls.ts';
import { type Allowance, allowanceOf } from './allowed.ts';
import { Client } from './client.ts';
import { type Difference, differencesOf, type Exchange, isOfOutcome } from './compare.ts';
import { Connections } from './connections.ts';
import { metadataApplied } from './propagation.ts';
import type { Sequence, Step } from './sequences.ts';
import type { Servers } from './servers.ts';

export type Pair = readonly [kafka: Servers, chronik: Servers];

export interface Outcome {
  /** Kafka's side of each step that was taken. */
  readonly exchanges: (readonly Exchange[])[];
  readonly allowed: Allowance[];
  /** `steps`: those up to the one with the difference. */
  readonly differences: (Difference & { readonly steps: readonly Step[] })[];
}

const FAILURE = 'Failure';
const READS = /Describe|List|Fetch|Metadata|Find/;

/** Takes each step on both clusters, under new names, until their states differ. */
export async function play(pair: Pair, { steps, groups }: Sequence, user: string): Promise<Outcome> {
  const scope = {
    prefix: `${randomBytes(5).toString('hex')}-`,
    user,
    startMs: Date.now(),
    nodes: pair[0].nodes,
    groups,
  };
  const clients = await Promise.all(pair.map(async (each) => new Client(scope, await Connections.open(each, user))));
  const outcome: Outcome = { exchanges: [], allowed: [], differences: [] };
  try {
    await Promise.all(clients.map(removeAcls));
    for (const [at, step] of steps.entries()) {
      const [kafka = [], chronik = []] = await Promise.all(
        clients.map((client, side) => take(client, step, pair[side]!)),
      );
      outcome.exchanges.push(kafka);
      for (const difference of differencesOf(kafka, chronik)) {
        const allowance = allowanceOf(difference);
        if (allowance === undefined) outcome.differences.push({ ...difference, steps: steps.slice(0, at + 1) });
        else outcome.allowed.push(allowance);
        const isOneSided = isOfOutcome(difference) && !READS.test(difference.exchange.name);
        if (isOneSided || allowance?.changesState || difference.path.includes(FAILURE)) return outcome;
      }
      // No two steps share a millisecond, so both clusters order their own timestamps alike.
      await pause(2);
    }
    return outcome;
  } finally {
    await Promise.all(clients.map(removeTopics));
  }
}

/** A failure names its cluster, so it is a difference even if both fail. */
function take(client: Client, { action, seed, role }: Step, { kind }: Servers): Promise<Exchange[]> {
  return client.perform(action, seed, role).catch((error: Error) => {
    client.connections.close();
    return [{ name: FAILURE, version: 0, request: action.name, answer: `${kind}: ${error.message}`, remarks: [] }];
  });
}

async function removeAcls(client: Client): Promise<void> {
  const { filterResults } = await client.quietly(deleteAclsApi, { filters: [ownAcls(client)] });
  if (filterResults[0]!.matchingAcls.length > 0) await metadataApplied(client);
}

async function removeTopics(client: Client): Promise<void> {
  const all = await client.quietly(metadataApi, { topics: null });
  const topics = client.own(all.topics).map(({ topicId }) => ({ name: null, topicId }));
  if (topics.length > 0) await client.quietly(deleteTopicsApi, { topics, timeoutMs: 20_000 });
  client.connections.close();
}
