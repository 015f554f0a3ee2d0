import { type Clock, sleep, type Uuid } from '../../base/index.ts';
import type { NodeCalls } from '../../cluster/index.ts';
import { REPLACING, ResourceType } from '../../config/index.ts';
import { ApiError, type Controller, type Metadata, type TopicImage } from '../../metadata/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import type { PartitionDirectory } from '../../replication/index.ts';
import { RestoreError } from '../source/api-error.ts';
import type { RestorePlan } from './restore-plan.ts';
import { openTopic } from './restore-topic.ts';

const NAMED_MAX = 5;
const METHOD = 'recovery.log-ends';
const TIMEOUT_MS = 5_000;
const POLL_MS = 20;

interface LogEndsRequest {
  readonly topicIds: readonly Uuid[];
  /** The metadata closes these topics to producers. The node answers once all its replicas of them know that. */
  readonly areClosed: boolean;
}

type LogEnd = readonly [topicId: Uuid, partition: number, logEndOffset: number];

interface Target {
  readonly metadata: Metadata;
  readonly calls: NodeCalls;
  readonly controller: Controller;
}

/**
 * Serves the ends of the logs that this node leads, for some topics. The high watermark would not do: that of a new
 * leader may be below acknowledged records.
 */
export function serveLogEnds(calls: NodeCalls, partitions: Pick<PartitionDirectory, 'all'>, clock: Clock): void {
  calls.serve(METHOD, async ({ topicIds, areClosed }: LogEndsRequest): Promise<LogEnd[]> => {
    const wanted = new Set(topicIds);
    const replicas = () => [...partitions.all()].filter(({ topicId }) => wanted.has(topicId));
    const deadlineMs = clock.monotonicMs() + TIMEOUT_MS;
    while (areClosed && replicas().some(({ settings }) => settings.remoteSource === '')) {
      if (clock.monotonicMs() > deadlineMs) return [];
      await sleep(clock, POLL_MS);
    }
    const led = replicas().filter(({ status }) => status.isLeader);
    const isConfirmed = await Promise.all(led.map((each) => each.confirmLeadership()));
    return led
      .filter((_, at) => isConfirmed[at])
      .map(({ topicId, partition, status }) => [topicId, partition, status.logEndOffset]);
  });
}

/**
 * Returns the topics that restored ones replace: empty topics with the same name, such as the schema registry's. Throws
 * ApiError if the cluster has topics of its own, or may have. `continues`: an earlier attempt has begun, so only topics
 * whose names conflict are considered.
 */
export async function topicsToReplace(
  target: Target,
  plan: RestorePlan,
  continues: boolean,
): Promise<readonly TopicImage[]> {
  const ids = new Set<Uuid>(plan.topics.map(({ id }) => id));
  const names = new Set(plan.topics.map(({ name }) => name));
  const others = target.metadata.state
    .topics()
    .filter(({ internal, id, name }) => !internal && !ids.has(id) && (!continues || names.has(name)));
  try {
    await checkEmpty(target, others, names, false);
  } catch (error) {
    // An interrupted attempt may have closed them.
    await reopen(
      target,
      others.filter(({ configs }) => configs.get('remote.source') === REPLACING),
    );
    throw error;
  }
  return others;
}

/**
 * Deletes topics that {@link topicsToReplace} has returned. Producers may be running, so the topics are closed to them
 * and checked again. Throws ApiError, and opens them again, if one is not empty any more.
 */
export async function deleteReplaced(target: Target, topics: readonly TopicImage[]): Promise<void> {
  const { controller } = target;
  const closed = topics.filter(({ configs }) => (configs.get('remote.source') ?? REPLACING) === REPLACING);
  const closing = new Map([['remote.source', REPLACING]]);
  try {
    for (const { name } of closed)
      await controller.alterConfigs(ResourceType.Topic, name, closing, { validateOnly: false });
    await checkEmpty(target, topics, new Set(topics.map(({ name }) => name)), true);
  } catch (error) {
    await reopen(target, closed);
    throw error;
  }
  await Promise.all(topics.map(({ id }) => controller.deleteTopic(id)));
}

async function reopen({ controller }: Target, topics: readonly TopicImage[]): Promise<void> {
  const outcomes = await Promise.allSettled(topics.map(({ name }) => openTopic(controller, name)));
  const left = topics.filter((_, at) => outcomes[at]!.status === 'rejected').map(({ name }) => name);
  if (left.length === 0) return;
  throw new ApiError(
    ErrorCode.REQUEST_TIMED_OUT,
    `The restore has stopped, and these topics are still closed to producers: ${named(left)}. Repeat the command.`,
  );
}

/** Throws ApiError unless each topic has one of the `names`, and its leaders report it as empty. */
async function checkEmpty(
  { metadata, calls }: Target,
  others: readonly TopicImage[],
  names: ReadonlySet<string>,
  areClosed: boolean,
): Promise<void> {
  if (others.length === 0) return;
  const request = { topicIds: others.map(({ id }) => id), areClosed };
  const answers = await Promise.all(
    [...metadata.brokers.keys()].map((nodeId) =>
      calls.call<LogEndsRequest, LogEnd[]>(nodeId, METHOD, request, TIMEOUT_MS).catch(() => []),
    ),
  );
  const ends = answers.flat();
  const written = new Set(ends.filter(([, , end]) => end > 0).map(([id]) => id));
  const own = others.filter(({ id, name }) => !names.has(name) || written.has(id)).map(({ name }) => name);
  if (own.length > 0) {
    throw new RestoreError(
      'own topics',
      `This cluster has topics of its own: ${named(own)}. Delete them, or start the nodes with empty data folders. Single topics can be added with "chronik restore --tiered" or "chronik topic attach".`,
    );
  }
  const reported = new Set(ends.map(([id, partition]) => `${id}/${partition}`));
  const unknown = others.flatMap(({ id, name, partitions }) =>
    partitions
      .filter(({ partition }) => !reported.has(`${id}/${partition}`))
      .map((each) => `${name}-${each.partition}`),
  );
  if (unknown.length === 0) return;
  throw new RestoreError(
    'leader missing',
    `The restore would replace topics of this cluster that may have records: no leader answers for ${named(unknown)}. Start all nodes and repeat the command, or delete these topics.`,
  );
}

function named(names: readonly string[]): string {
  const more = names.length > NAMED_MAX ? ` and ${names.length - NAMED_MAX} more` : '';
  return names.slice(0, NAMED_MAX).join(', ') + more;
}
