import { useState } from 'preact/hooks';
import { mayChange } from '../../access.ts';
import { Button, type Column, Name, Table } from '../../components/index.ts';
import { formatCount } from '../../format.ts';
import { href } from '../../navigation.ts';
import { DeleteOffsets } from './changes.tsx';
import type { Move } from './move-offsets.tsx';
import type { GroupDetails, PartitionRow } from './types.ts';
import { agoText, lagText } from './words.tsx';

interface PartitionsProps {
  readonly group: GroupDetails;
  readonly onMove: (move: Move) => void;
  readonly onChanged: () => void;
}

/** The group's offsets in each partition, linked to their records. */
export function Partitions({ group, onMove, onChanged }: PartitionsProps) {
  const { partitions, partitionCount, members, takenMs, type } = group;
  const [forgotten, setForgotten] = useState<string>();
  const names = new Map(members.map((each) => [each.member, `${each.client} (${each.host})`]));
  const isShare = type === 'share';
  const columns: readonly Column<PartitionRow>[] = [
    {
      title: 'Partition',
      isWide: true,
      cell: ({ topic, partition }) => (
        <Name text={`${topic}-${partition}`} href={href(['topics', topic], { partition })} />
      ),
    },
    {
      title: 'Lag',
      sort: 'lag',
      value: ({ lag }) => lag,
      isNumber: true,
      cell: ({ lag }) => lagText(lag),
    },
    {
      title: isShare ? 'Finished up to' : 'Committed',
      sort: 'committed',
      value: ({ committed }) => committed,
      isNumber: true,
      cell: (row) => <Offset row={row} offset={row.committed} />,
    },
    { title: 'End offset', isNumber: true, isMinor: true, cell: ({ endOffset }) => formatCount(endOffset) },
    ...(isShare
      ? []
      : [
          {
            title: 'Last commit',
            sort: 'commit',
            value: ({ committedMs }: PartitionRow) => committedMs,
            isMinor: true,
            cell: ({ committedMs }: PartitionRow) => agoText(committedMs, takenMs),
          },
          {
            title: 'Consumer',
            isMinor: true,
            isWide: true,
            cell: ({ member, lag }: PartitionRow) =>
              member === null ? (
                <span class={lag ? 'bad-text' : ''}>none</span>
              ) : (
                <Name text={names.get(member) ?? member} />
              ),
          },
        ]),
    {
      title: 'Change',
      needs: 'Read group',
      cell: ({ topic, partition, committed, endOffset }) => (
        <span class="row-actions">
          <Button
            kind="quiet"
            label={`Move ${topic}-${partition}`}
            onClick={() => onMove({ to: 'offset', topic, partition, offset: committed ?? endOffset ?? 0 })}
          >
            Move
          </Button>
          {committed !== null && committed < (endOffset ?? 0) && (
            <span class="minor">
              <Button
                kind="quiet"
                label={`Skip one record of ${topic}-${partition}`}
                onClick={() => onMove({ to: 'shift', by: 1, topic, partition })}
              >
                Skip one
              </Button>
            </span>
          )}
        </span>
      ),
    },
  ];
  const committedTopics = [
    ...new Set(partitions.filter(({ committed }) => committed !== null).map(({ topic }) => topic)),
  ];
  return (
    <>
      <Table
        label="Partitions"
        columns={columns}
        rows={partitions}
        keyOf={({ topic, partition }) => `${topic}:${partition}`}
        empty="The group has neither committed an offset nor subscribed to a topic."
      />
      {partitions.some(({ committed, lag }) => committed === null && lag === null) && (
        <p class="hint">Until the group commits in a partition, its lag there is unknown and not part of the total.</p>
      )}
      {partitionCount > partitions.length && (
        <p class="hint">
          The {formatCount(partitions.length)} of {formatCount(partitionCount)} partitions that are furthest behind.
        </p>
      )}
      {committedTopics.length > 0 && mayChange('Delete group') && (
        <p class="row forget">
          {committedTopics.slice(0, 20).map((topic) => (
            <Button key={topic} onClick={() => setForgotten(topic)}>
              Forget the offsets of {topic}
            </Button>
          ))}
        </p>
      )}
      {forgotten !== undefined && (
        <DeleteOffsets
          group={group.group}
          topic={forgotten}
          onClose={() => setForgotten(undefined)}
          onDone={onChanged}
        />
      )}
    </>
  );
}

/** Links to the record that is read next, if there is one. */
function Offset({ row: { topic, partition, endOffset }, offset }: { row: PartitionRow; offset: number | null }) {
  if (offset === null) return <>none yet</>;
  if (offset >= (endOffset ?? 0)) return <>{formatCount(offset)}</>;
  return (
    <a href={href(['topics', topic], { partition, offset })} title="Show the record that is read next">
      {formatCount(offset)}
    </a>
  );
}
