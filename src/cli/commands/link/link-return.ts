import { KafkaError } from '../../../client/index.ts';
import type { WayBack } from '../../../links/index.ts';
import type { GlobalOptions } from '../../connection/session.ts';
import { withKafka } from '../../connection/with-kafka.ts';
import { CommandError, InterruptedError } from '../../failure.ts';
import { note, printHeading, printJson, printTable } from '../../output/output.ts';
import { terminal } from '../../output/terminal.ts';
import { counted } from './link-changes.ts';
import { confirm } from './link-options.ts';
import { chosenTopics, type FileOption, settingsOfLink, withSourceOf } from './link-source.ts';
import { describeLink, movedGroups } from './link-status.ts';

const REPEAT = 'repeat the command, which sends only what has not gone back yet';

interface ReturnOptions extends GlobalOptions, FileOption {
  readonly topics?: readonly string[];
  readonly wait: number;
  readonly yes?: boolean;
}

export async function returnToSource(name: string, options: ReturnOptions): Promise<void> {
  const { goBack, scopeOf } = await import('../../../links/index.ts');
  const { interrupted: signal } = terminal();
  const result = await withKafka(options, async (copy) => {
    const link = await describeLink(copy, name);
    const topics = chosenTopics(link, options.topics);
    const opening = topics.find(({ state }) => state === 'promoting' || state === 'stopping');
    if (opening !== undefined)
      throw new CommandError(`${opening.name} is being promoted: wait for that, or cancel it first`);
    const groups = movedGroups(link, topics).join(', ');
    if (groups !== '')
      note(`These groups count as moved, so the source gets their offsets, even those of a trial: ${groups}`);
    await confirm(`Write the new records and group offsets of this cluster to ${link.bootstrapServers}?`, options);
    const common = {
      topics,
      scope: scopeOf(settingsOfLink(link)),
      link,
      describe: () => describeLink(copy, name),
      signal,
    };
    return withSourceOf(link, options, (source) =>
      goBack({ ...common, clients: { source, copy }, waitMs: options.wait * 1_000 }).catch((error: Error) => {
        if (signal?.aborted === true) throw new InterruptedError(`interrupted; ${REPEAT}`);
        throw error instanceof KafkaError || error.name !== 'Error' ? error : new CommandError(error.message);
      }),
    );
  });
  if (options.output === 'json') printJson(result);
  else print(result);
  const { partitions, groups } = result;
  const failed = [...partitions, ...groups].filter((each) => each.result === 'failed').length;
  if (failed > 0)
    throw new CommandError(
      `the way back is not complete: start no clients at the source, correct the cause and ${REPEAT}`,
    );
  const records = partitions.reduce((sum, each) => sum + each.records, 0);
  const moved = new Set(groups.filter((each) => each.result === 'set').map(({ group }) => group)).size;
  const sent =
    records === 0
      ? 'No records had to go back, and the source has'
      : `The source has received the ${counted(records, 'record')} of this cluster, and`;
  note(`${sent} new offsets for ${counted(moved, 'group')}. Start the clients there.`);
  if (partitions.length > 0)
    note(
      'For promoted topics, "status" and "verify" now report new records at the source as late writes, and may call groups diverged. Do not act on that. To move again, delete the link, and these topics and their groups here.',
    );
}

function print({ partitions, groups }: WayBack): void {
  const shown = partitions.filter(({ from, to, message }) => to > from || message !== null);
  if (shown.length > 0)
    printTable(
      ['TOPIC', 'PARTITION', 'RESULT', 'FROM', 'TO', 'RECORDS', 'SENT', 'MESSAGE'],
      shown.map((each) => [
        each.topic,
        each.partition,
        each.result,
        each.from,
        each.to,
        each.records,
        each.sent,
        each.message,
      ]),
      (row, column) => (column === 2 && shown[row]!.result === 'failed' ? 'red' : undefined),
    );
  if (groups.length === 0) return;
  printHeading('Groups');
  printTable(
    ['GROUP', 'TOPIC', 'PARTITION', 'RESULT', 'HERE', 'SOURCE BEFORE', 'SOURCE NOW', 'MESSAGE'],
    groups.map((each) => [
      each.group,
      each.topic,
      each.partition,
      each.result,
      each.here,
      each.before,
      each.after,
      each.message,
    ]),
    (row, column) => (column === 3 && groups[row]!.result === 'failed' ? 'red' : undefined),
  );
}
