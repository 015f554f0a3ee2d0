import { useMemo, useState } from 'preact/hooks';
import {
  AmountField,
  ChangeDialog,
  type ChangePreview,
  type Column,
  Field,
  Select,
  Table,
} from '../../components/index.ts';
import { formatCount } from '../../format.ts';
import { useLoad } from '../../load.ts';
import { href } from '../../navigation.ts';
import { PARTITIONS_ERROR, partitionList } from '../../partition-list.ts';
import { timeZone } from '../../preferences.ts';
import { withQuery } from '../../request.ts';
import { readAmount } from '../../units.ts';
import type { GroupDetails, GroupsAnswer, Place } from './types.ts';

type Target = 'earliest' | 'latest' | 'offset' | 'time' | 'ago' | 'back' | 'shift' | 'group';

/** The form's initial values. */
export interface Move {
  readonly to: Target;
  readonly topic?: string;
  readonly partition?: number;
  readonly offset?: number;
  readonly by?: number;
}

interface RecordPreview {
  readonly offset: number;
  readonly key: string | null;
  readonly value: string | null;
}

interface OffsetsPreview extends ChangePreview {
  readonly changeCount: number;
  readonly changes: readonly (Place & {
    readonly before: number | null;
    readonly after: number;
    readonly record: RecordPreview | null;
    readonly firstSkipped: RecordPreview | null;
  })[];
}

const TARGETS: readonly (readonly [Target, string])[] = [
  ['earliest', 'The first record'],
  ['latest', 'The end'],
  ['offset', 'An offset'],
  ['time', 'A time'],
  ['ago', 'Some time before now'],
  ['back', 'Some time before its position'],
  ['shift', 'A relative offset'],
  ['group', "Another group's offsets"],
];

type Change = OffsetsPreview['changes'][number];

const columns: readonly Column<Change>[] = [
  {
    title: 'Partition',
    cell: ({ topic, partition }) => (
      <span class="clip">
        {topic}-{partition}
      </span>
    ),
  },
  { title: 'Now', isNumber: true, cell: ({ before }) => (before === null ? 'none' : formatCount(before)) },
  { title: 'Then', isNumber: true, cell: ({ after }) => formatCount(after) },
];
const skippedColumn: Column<Change> = {
  title: 'First skipped record',
  cell: (row) => recordLink(row, row.firstSkipped),
};
const nextColumn: Column<Change> = { title: 'Next record', cell: (row) => recordLink(row, row.record) };

function recordLink({ topic, partition }: Place, record: RecordPreview | null) {
  if (record === null) return '–';
  return (
    <a
      class="clip record-preview"
      href={href(['topics', topic], { partition, offset: record.offset })}
      target="_blank"
      rel="noopener"
    >
      {record.key !== null && `${record.key}: `}
      {record.value ?? 'null'}
    </a>
  );
}

interface MoveProps {
  readonly group: GroupDetails;
  readonly start: Move;
  readonly onClose: () => void;
  readonly onDone: () => void;
}

/** Dialog that resets a group's offsets, with a preview of the records at the new offsets. */
export function MoveOffsets({ group, start, onClose, onDone }: MoveProps) {
  const [topic, setTopic] = useState(start.topic ?? '');
  const [partitions, setPartitions] = useState(start.partition === undefined ? '' : String(start.partition));
  const known = [...new Set([...group.partitions.map((each) => each.topic), ...(start.topic ? [start.topic] : [])])];
  const chosen = topic === '' ? undefined : partitionList(partitions);
  const { to, value, fields } = useTarget(group, topic, start);
  const body = {
    to,
    ...value,
    ...(topic === '' ? {} : { topic }),
    ...(chosen === undefined || chosen === 'bad' ? {} : { partitions: chosen }),
  };
  return (
    <ChangeDialog
      title={`Change the offsets of ${group.group}`}
      method="POST"
      path={`_api/groups/${encodeURIComponent(group.group)}/offsets`}
      body={body}
      isComplete={value !== undefined && chosen !== 'bad'}
      action="Change offsets"
      done={`${group.group} continues at the new offsets`}
      onClose={onClose}
      onDone={onDone}
      isWide
      more={(preview) => <Changes preview={preview as OffsetsPreview} />}
    >
      <div class="row move">
        <Select
          label="Topic"
          value={topic}
          options={[['', 'All topics of the group'], ...known.map((each) => [each, each] as const)]}
          onChange={setTopic}
        />
        {topic !== '' && (
          <Field
            label="Partitions"
            value={partitions}
            onInput={setPartitions}
            placeholder="all, or 0,2,5-7"
            error={chosen === 'bad' ? PARTITIONS_ERROR : undefined}
          />
        )}
        {fields}
      </div>
    </ChangeDialog>
  );
}

/** Where the group is to continue. `value` is its part of the request, and undefined while the fields are incomplete. */
function useTarget(group: GroupDetails, topic: string, start: Move) {
  const [to, setTo] = useState<Target>(start.to);
  const [offset, setOffset] = useState(String(start.offset ?? ''));
  const [by, setBy] = useState(String(start.by ?? '-1'));
  const [time, setTime] = useState('');
  const [ago, setAgo] = useState('10 min');
  const byMs = Number(readAmount(ago, 'ms').value);
  // Fixed when it is typed, so that the change is the one that the preview shows.
  const agoMs = useMemo(() => Date.now() - byMs, [ago, to]);
  const hasUnit = /[a-z]/i.test(ago);
  const [source, setSource] = useState('');
  const readers = withQuery('_api/groups', { topic, sort: 'group', limit: 1_000 });
  const { data } = useLoad<GroupsAnswer>(to === 'group' ? readers : undefined);
  const others = data?.groups.map((each) => each.group).filter((each) => each !== group.group) ?? [];
  const timestampMs = Date.parse(timeZone.value === 'utc' ? `${time}Z` : time);
  const values: Readonly<Record<Target, object | undefined>> = {
    earliest: {},
    latest: {},
    offset: /^\d+$/.test(offset.trim()) ? { offset: Number(offset) } : undefined,
    time: Number.isNaN(timestampMs) ? undefined : { timestampMs },
    ago: hasUnit && agoMs >= 0 ? { to: 'time', timestampMs: agoMs } : undefined,
    back: hasUnit && byMs >= 0 ? { byMs } : undefined,
    shift: /^[+-]?\d+$/.test(by.trim()) ? { by: Number(by) } : undefined,
    group: source === '' ? undefined : { group: source },
  };
  const value = values[to];
  const fields = (
    <>
      <Select label="Continue at" value={to} options={TARGETS} onChange={setTo} />
      {to === 'offset' && (
        <Field
          label="Offset"
          value={offset}
          onInput={setOffset}
          error={offset !== '' && value === undefined ? 'Enter a whole number from 0 on.' : undefined}
        />
      )}
      {(to === 'ago' || to === 'back') && (
        <AmountField
          label="How long before"
          unit="ms"
          value={ago}
          onInput={setAgo}
          error={hasUnit ? undefined : 'Add a unit, as in 10 min or 2 h.'}
        />
      )}
      {to === 'time' && (
        <Field
          label={`First record at or after (${timeZone.value === 'utc' ? 'UTC' : 'local time'})`}
          type="datetime-local"
          value={time}
          onInput={setTime}
        />
      )}
      {to === 'shift' && (
        <Field
          label="Shift by (negative: back)"
          value={by}
          onInput={setBy}
          error={
            value === undefined
              ? 'Enter a number of records, such as -100. For a duration, choose "Some time before its position".'
              : undefined
          }
        />
      )}
      {to === 'group' && (
        <Select
          label="Group"
          value={source}
          options={[['', 'Choose one'], ...others.map((each) => [each, each] as const)]}
          onChange={setSource}
        />
      )}
    </>
  );
  return { to, value, fields };
}

function Changes({ preview: { changes, changeCount } }: { preview: OffsetsPreview }) {
  if (changes.length === 0) return null;
  return (
    <>
      <Table
        label="New offsets"
        columns={[
          ...columns,
          ...(changes.some((each) => each.firstSkipped !== null) ? [skippedColumn] : []),
          nextColumn,
        ]}
        rows={changes}
        keyOf={({ topic, partition }) => `${topic}:${partition}`}
      />
      {changeCount > changes.length && <p class="hint">And {formatCount(changeCount - changes.length)} more.</p>}
    </>
  );
}
