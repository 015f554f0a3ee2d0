import {
  type KafkaClient,
  partitionNames,
  shareGroup,
  shareGroupState,
  shareProgress,
  stateName,
} from '../../../client/index.ts';
import { sharePartitions } from '../../../diagnosis/index.ts';
import { totalLagOf } from '../../../protocol/index.ts';
import type { GlobalOptions } from '../../connection/session.ts';
import { withKafka } from '../../connection/with-kafka.ts';
import { CommandError } from '../../failure.ts';
import { note, type OutputFormat, printJson, printLine, printRecords } from '../../output/output.ts';
import { type WatchOptions, watch } from '../../output/watch.ts';
import { GroupFindings, printFindings } from './group-findings.ts';
import { totalLagText } from './total-lag.ts';

/** `chronik share-group describe NAME` */
export function describeShareGroup(name: string, options: GlobalOptions & WatchOptions): Promise<void> {
  return withKafka(options, (client) => {
    const finder = new GroupFindings(client);
    return watch(options, () => showShareGroup(client, name, options.output, finder));
  });
}

/** Shows the members and the lag of a share group. */
export async function showShareGroup(
  client: KafkaClient,
  name: string,
  output: OutputFormat,
  finder: GroupFindings,
): Promise<void> {
  const group = await shareGroupState(client, name);
  if (group === undefined) throw new CommandError(`share group ${name} does not exist`);
  const offsets = await shareProgress(client, name);
  const totalLag = totalLagOf(offsets.map(({ start, lag }) => ({ committed: start, lag })));
  const state = stateName(group.groupState);
  const members = group.members.map(({ memberId, clientId, clientHost, assignment }) => {
    const assigned = assignment.topicPartitions.flatMap(({ topicName: topic, partitions }) =>
      partitions.map((partition) => ({ topic, partition })),
    );
    return { member: memberId, client: clientId, host: clientHost, partitions: partitionNames(assigned) };
  });
  const description = shareGroup(group);
  const findings = await finder.of(name, description, () => sharePartitions(client, name, offsets, description));
  if (output === 'json') {
    printJson({ group: name, state, type: 'share', members, totalLag, offsets, findings });
    return;
  }
  printLine(`${name}  ${state}  share`);
  if (offsets.length > 0) {
    printLine();
    printRecords('table', offsets, ['topic', 'partition', 'start', 'lag']);
    printLine(totalLagText(totalLag, offsets));
  }
  if (members.length === 0) note('the group has no members');
  else {
    printLine();
    printRecords('table', members, ['member', 'client', 'host', 'partitions']);
  }
  printFindings(findings);
}
