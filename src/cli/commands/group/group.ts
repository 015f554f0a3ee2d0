import type { Command } from 'commander';
import { allGroups, deleteGroup, type KafkaClient, KafkaError, noGroup } from '../../../client/index.ts';
import { totalLags } from '../../../diagnosis/index.ts';
import { duration, partitionList, wholeNumber } from '../../arguments.ts';
import type { GlobalOptions } from '../../connection/session.ts';
import { withKafka } from '../../connection/with-kafka.ts';
import { CommandError } from '../../failure.ts';
import { note, printRecords, report } from '../../output/output.ts';
import { type WatchOptions, watch, watchable } from '../../output/watch.ts';
import { describeGroup } from './group-describe.ts';
import { resetOffsets } from './group-reset.ts';

/** `chronik group …` */
export function addGroupCommands(program: Command): void {
  const group = program.command('group').description('consumer groups: list, describe, reset offsets, delete');

  watchable(group.command('list'))
    .description('list groups with their lag')
    .action((_: unknown, command: Command) => listGroups(command.optsWithGlobals()));

  watchable(group.command('describe <name>'))
    .description('members of a group, offset and lag of every partition that it reads, and why it is behind')
    .addHelpText(
      'after',
      `
LAG is the end offset minus the committed offset, as in kafka-consumer-groups. It is unknown before the first commit.

Examples:
  chronik group describe billing --watch
  chronik group describe billing --json | jq .totalLag`,
    )
    .action((name: string, _: unknown, command: Command) => describeGroup(name, command.optsWithGlobals()));

  resettable(group.command('reset-offsets <name>'))
    .description('set the committed offsets of a group without members')
    .addHelpText(
      'after',
      `
Examples:
  chronik group reset-offsets billing --topic orders --to-time 2h --dry-run
  chronik group reset-offsets billing -t orders -p 0,2 --shift-by -100`,
    )
    .action((name: string, _: unknown, command: Command) => resetOffsets(name, command.optsWithGlobals()));

  group
    .command('delete <name...>')
    .description('delete groups without members, with their offsets')
    .action((names: string[], _: unknown, command: Command) => deleteGroups(names, command.optsWithGlobals()));
}

/** Adds the options that say which offsets a group gets. */
export function resettable(command: Command): Command {
  return command
    .requiredOption('-t, --topic <topic>', 'the topic')
    .option('-p, --partitions <list>', 'only these partitions, e.g. 0,2,5-7', partitionList)
    .option('--to-earliest', 'to the first record')
    .option('--to-latest', 'past the last record')
    .option('--to-offset <offset>', 'to an offset, kept within the log', wholeNumber(0))
    .option(
      '--to-time <time>',
      'to the first record at or after an ISO date, milliseconds since 1970, or an age such as 2h; to the end if there is none',
    )
    .option('--shift-by <records>', 'forward, or back if negative', wholeNumber(Number.MIN_SAFE_INTEGER))
    .option('--back-by <duration>', 'back from the record that was read last, by a time such as 10m', duration)
    .option('--dry-run', 'only show what would be set')
    .option('-y, --yes', 'do not ask before records are skipped');
}

/** Lists the groups of the given types; empty `types` means all. */
export function listGroups(options: GlobalOptions & WatchOptions, types: readonly string[] = []): Promise<void> {
  return withKafka(options, (client) =>
    watch(options, async () => {
      const { groups, silent } = await allGroups(client, types);
      const lags = await totalLags(client, groups);
      const rows = groups.map(({ group, state, type, protocol }) => ({
        group,
        state,
        type,
        protocol,
        lag: lags.get(group) ?? null,
      }));
      printRecords(options.output, rows, ['group', 'state', 'type', 'protocol', 'lag']);
      const unknown = groups.filter(({ group }) => lags.get(group) === undefined).length;
      if (unknown > 0) note(`the lag of ${unknown} of the groups is unknown: chronik group describe NAME tells why`);
      if (silent.length > 0)
        throw new CommandError(`no response from ${silent.join(', ')}: the groups that they coordinate are missing`);
    }),
  );
}

/** Deletes groups. A group for which `exists` returns false is reported as missing. */
export async function deleteGroups(
  names: readonly string[],
  options: GlobalOptions,
  exists: (client: KafkaClient, name: string) => Promise<boolean> = async () => true,
): Promise<void> {
  await withKafka(options, async (client) => {
    const deleted: string[] = [];
    const failures: string[] = [];
    for (const name of new Set(names)) {
      try {
        if (!(await exists(client, name))) throw noGroup(name);
        await deleteGroup(client, name);
        deleted.push(name);
      } catch (error) {
        if (!(error instanceof KafkaError)) throw error;
        failures.push(error.message);
      }
    }
    if (deleted.length > 0 || options.output === 'json')
      report(options.output, { deleted }, `deleted ${deleted.join(', ')}`);
    for (const failure of failures.slice(0, -1)) note(`chronik: ${failure}`);
    if (failures.length > 0) throw new CommandError(failures.at(-1)!);
  });
}
