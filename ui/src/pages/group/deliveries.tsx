import { type Column, Stats, Table } from '../../components/index.ts';
import { formatCount, formatDuration } from '../../format.ts';
import { href } from '../../navigation.ts';
import type { GroupDetails, Deliveries as Partition } from './types.ts';

type Share = NonNullable<GroupDetails['share']>;
type Run = Partition['worst'][number] & { readonly topic: string; readonly partition: number };

const columns: readonly Column<Run>[] = [
  {
    title: 'Records',
    cell: ({ topic, partition, first, last }) => (
      <a class="clip" href={href(['topics', topic], { partition, offset: first })}>
        {topic}-{partition} {formatCount(first)}
        {last > first && `–${formatCount(last)}`}
      </a>
    ),
  },
  { title: 'Deliveries', isNumber: true, cell: ({ deliveries }) => formatCount(deliveries) },
  {
    title: 'Consumer',
    isMinor: true,
    cell: ({ member, retryInMs }) => (
      <code class="clip">{member ?? (retryInMs === null ? 'no consumer' : 'retry delay')}</code>
    ),
  },
  {
    title: 'Time left',
    isNumber: true,
    cell: ({ lockedForMs, retryInMs }) => {
      const leftMs = lockedForMs ?? retryInMs;
      return leftMs === null ? '–' : formatDuration(leftMs);
    },
  },
];

/** Records of a share group that were delivered and are not finished. */
export function Deliveries({ share: { deliveries, deliveriesMax, deadLetterTopic } }: { share: Share }) {
  const sum = (field: 'acquired' | 'released' | 'delayed' | 'givenUp'): number =>
    deliveries.reduce((total, each) => total + each[field], 0);
  const worst = deliveries
    .flatMap(({ topic, partition, worst: runs }) => runs.map((run) => ({ ...run, topic, partition })))
    .sort((a, b) => b.deliveries - a.deliveries);
  return (
    <>
      <Stats
        items={[
          ['In progress', formatCount(sum('acquired'))],
          [
            'To be retried',
            sum('delayed') === 0
              ? formatCount(sum('released'))
              : `${formatCount(sum('released'))} (${formatCount(sum('delayed'))} delayed)`,
          ],
          ['Being given up', formatCount(sum('givenUp'))],
          ['Given up after', `${deliveriesMax} deliveries`],
          [
            'Dead letters',
            deadLetterTopic === null ? 'dropped' : <a href={href(['topics', deadLetterTopic])}>{deadLetterTopic}</a>,
          ],
        ]}
      />
      <Table
        label="Records in delivery, those with the most deliveries first"
        columns={columns}
        rows={worst}
        keyOf={({ topic, partition, first }) => `${topic}:${partition}:${first}`}
        empty="No record is in delivery."
      />
    </>
  );
}
