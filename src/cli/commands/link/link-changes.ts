import { setTimeout as sleep } from 'node:timers/promises';
import {
  alterLink,
  createLink,
  deleteLink,
  type KafkaClient,
  LATEST,
  type LinkSettings,
  offsetsAt,
  partitionKey,
} from '../../../client/index.ts';
import type { GlobalOptions } from '../../connection/session.ts';
import { withKafka } from '../../connection/with-kafka.ts';
import { CommandError, UsageError } from '../../failure.ts';
import { note, report } from '../../output/output.ts';
import { terminal } from '../../output/terminal.ts';
import { confirm, type SourceOptions, settingsOf } from './link-options.ts';
import { describeLink, linkJson, printProblems, type Topic } from './link-status.ts';

/** How long `create` waits for the first sync, so that it can report what is not mirrored. */
const FIRST_SYNC_MS = 30_000;
const POLL_MS = 100;

export function counted(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`;
}

export function create(name: string, options: SourceOptions): Promise<void> {
  const settings = settingsOf(options) as LinkSettings;
  return withKafka(options, async (client) => {
    await createLink(client, name, settings);
    const deadlineMs = performance.now() + FIRST_SYNC_MS;
    let link = await describeLink(client, name);
    while (link.problems.some(({ kind }) => kind === 'starting') && performance.now() < deadlineMs) {
      await sleep(POLL_MS);
      link = await describeLink(client, name);
    }
    const text = `created the link ${name}, which copies ${counted(link.topics.length, 'topic')}; "chronik link status ${name}" shows how far it is`;
    report(options.output, linkJson(link), text);
    if (options.output === 'table') printProblems(link.problems);
    const uncopied = link.problems.filter(({ kind }) => kind === 'topic').length;
    if (uncopied > 0)
      throw new CommandError(`the link cannot copy ${counted(uncopied, 'topic')}; it stays, and keeps trying`);
  });
}

export async function update(name: string, options: SourceOptions): Promise<void> {
  const settings = settingsOf(options);
  if (Object.keys(settings).length + Object.keys(settings.options).length === 1)
    throw new UsageError('say what is to change');
  await withKafka(options, (client) => alterLink(client, name, 'update', settings));
  report(options.output, { name, ...settings }, `changed the link ${name}`);
}

export async function setRunning(action: 'pause' | 'resume', name: string, options: SourceOptions): Promise<void> {
  const change = { topics: options.topics, acceptsGaps: options.acceptGaps };
  const topics = await withKafka(options, (client) => alterLink(client, name, action, change));
  const what = options.topics === undefined ? `the link ${name}` : topics.join(', ');
  report(options.output, { name, topics }, `${action}d ${what}`);
  if (action === 'pause' && options.output === 'table')
    note('Resume before the source deletes records that are not copied yet, or those partitions stop.');
}

export function remove(
  name: string,
  options: GlobalOptions & { readonly deleteCopies?: boolean; readonly yes?: boolean },
): Promise<void> {
  return withKafka(options, async (client) => {
    const { topics, problems } = await describeLink(client, name);
    const copies = topics.filter(({ state }) => state !== 'promoted');
    const unfinished = problems.filter(({ kind }) => ['group', 'held', 'diverged', 'late-writes'].includes(kind));
    for (const { subject, message } of unfinished) note(`${subject}: ${message}`);
    const endOffsets = await writtenHere(client, topics);
    const isRefused = copies.length > 0 && options.deleteCopies !== true;
    if (endOffsets.length > 0 && !isRefused) {
      const places = endOffsets.map(({ topic, partition, endOffset }) => `${topic}-${partition} from ${endOffset}`);
      note(
        `Unless it has run already, "chronik link return" needs the link to send the records that were written here: ${places.join(', ')}`,
      );
    }
    if (copies.length > 0 && !isRefused)
      await confirm(`Delete the link and ${counted(copies.length, 'topic')} with all records?`, options);
    // Every finished migration has new records here, so a script is only told their offsets, without a prompt.
    else if (!isRefused && (unfinished.length > 0 || (endOffsets.length > 0 && terminal().ask !== undefined)))
      await confirm('Delete the link all the same?', options);
    const deletedTopics = await deleteLink(client, name, options.deleteCopies === true);
    const also = deletedTopics.length === 0 ? '' : ` and ${counted(deletedTopics.length, 'topic')}`;
    report(options.output, { name, deletedTopics, endOffsets }, `deleted the link ${name}${also}`);
  });
}

/** Returns the offsets where mirroring ended, for promoted partitions that have, or may have, newer records. */
async function writtenHere(client: KafkaClient, topics: readonly Topic[]) {
  const promoted = topics
    .filter(({ state }) => state === 'promoted')
    .flatMap(({ name: topic, partitions }) =>
      partitions.map(({ partition, endOffset }) => ({ topic, partition, endOffset })),
    );
  const ends = await offsetsAt(client, promoted, LATEST);
  return promoted.filter((each) => ends.get(partitionKey(each)) !== each.endOffset);
}
