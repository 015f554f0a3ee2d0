import type { Command } from 'commander';
import { shareGroupState, shareOffsets, writeShareOffsets } from '../../../client/index.ts';
import { watchable } from '../../output/watch.ts';
import { deleteGroups, listGroups, resettable } from './group.ts';
import { resetOffsets } from './group-reset.ts';
import { redrive } from './share-group-redrive.ts';
import { describeShareGroup } from './share-group-state.ts';

/** `chronik share-group …` */
export function addShareGroupCommands(program: Command): void {
  const group = program
    .command('share-group')
    .description('share groups (queues): list, describe, reset, delete, send dead letters back');

  watchable(group.command('list'))
    .description('list share groups')
    .action((_: unknown, command: Command) => listGroups(command.optsWithGlobals(), ['share']));

  watchable(group.command('describe <name>'))
    .description('members of a share group, and how far it is in every partition')
    .addHelpText(
      'after',
      `
START is the first unfinished offset. LAG is the number of unfinished records.

Examples:
  chronik share-group describe jobs --watch
  chronik share-group describe jobs --json | jq .totalLag`,
    )
    .action((name: string, _: unknown, command: Command) => describeShareGroup(name, command.optsWithGlobals()));

  resettable(group.command('reset <name>'))
    .description('set where a share group without members continues')
    .addHelpText(
      'after',
      `
Examples:
  chronik share-group reset jobs --topic orders --to-earliest
  chronik share-group reset jobs -t orders -p 0,2 --to-time 2h --dry-run`,
    )
    .action((name: string, _: unknown, command: Command) =>
      resetOffsets(name, command.optsWithGlobals(), { read: shareOffsets, write: writeShareOffsets }),
    );

  group
    .command('delete <name...>')
    .description('delete share groups without members, with their offsets')
    .action((names: string[], _: unknown, command: Command) =>
      deleteGroups(
        names,
        command.optsWithGlobals(),
        async (client, name) => (await shareGroupState(client, name)) !== undefined,
      ),
    );

  group
    .command('redrive <name>')
    .description('send the dead letters of a share group back to the topics that they come from')
    .option('--from <topic>', 'the topic with the dead letters; as the settings of the group say if not given')
    .option('--again', 'also those that were sent back before')
    .option('--unchecked', 'also copies whose originals are gone, and may have been aborted')
    .option('--to <topic...>', 'topics that may get letters although the group does not read them')
    .option('--skip <topic...>', 'topics whose letters this run passes over for good')
    .option('--dry-run', 'only count them')
    .addHelpText(
      'after',
      `
The original records are sent to their partitions once more, so every group that reads the topic gets them. If an original is deleted
already, --unchecked sends the copy in the dead letter (errors.deadletterqueue.copy.record.enable).

Examples:
  chronik share-group redrive jobs --dry-run
  chronik share-group redrive jobs --from dlq.orders`,
    )
    .action((name: string, _: unknown, command: Command) => redrive(name, command.optsWithGlobals()));
}
