import { useState } from 'preact/hooks';
import { ChangeDialog, Field, Menu, Select } from '../../components/index.ts';
import { useLoad } from '../../load.ts';
import { go } from '../../navigation.ts';
import { PARTITIONS_ERROR, partitionList } from '../../partition-list.ts';
import { timeZone } from '../../preferences.ts';
import { withQuery } from '../../request.ts';
import type { Setting } from '../settings/types.ts';
import { CreateTopic } from '../topics/create-topic.tsx';
import type { TopicRow } from '../topics/types.ts';
import { ChangeSearchable } from './search-index.tsx';

type Action = 'grow' | 'index' | 'copy' | 'empty' | 'delete';

interface ActionProps {
  readonly name: string;
  readonly onDone: () => void;
  readonly onClose: () => void;
}

const pathOf = (name: string): string => `_api/topics/${encodeURIComponent(name)}`;
const notWhole = (text: string): string | undefined =>
  /^\d*$/.test(text) ? undefined : 'Enter a whole number from 0 on.';

/** What can be done to a topic as a whole. */
export function TopicActions({ topic, onDone }: { topic: TopicRow; onDone: () => void }) {
  const { name, partitions } = topic;
  const isCopy = topic.link !== null;
  const [action, setAction] = useState<Action>();
  const shared = { name, onDone, onClose: () => setAction(undefined) };
  return (
    <>
      <Menu
        title="Change"
        needs="Delete topic"
        items={[
          ...(isCopy
            ? []
            : [{ title: 'Add partitions…', onClick: () => setAction('grow'), needs: 'Alter topic' } as const]),
          ...(topic.isInternal
            ? []
            : [
                {
                  title: topic.isSearchable ? 'Remove the search index…' : 'Make it searchable…',
                  onClick: () => setAction('index'),
                  needs: 'AlterConfigs topic',
                } as const,
              ]),
          {
            title: 'Create one like it…',
            onClick: () => setAction('copy'),
            needs: ['Create any topic', 'DescribeConfigs topic'],
          },
          ...(isCopy ? [] : [{ title: 'Delete records…', onClick: () => setAction('empty'), isDangerous: true }]),
          { title: 'Delete topic…', onClick: () => setAction('delete'), isDangerous: true },
        ]}
      />
      {action === 'grow' && <AddPartitions {...shared} partitions={partitions} />}
      {action === 'index' && <ChangeSearchable topic={topic} onClose={shared.onClose} />}
      {action === 'copy' && <CopyTopic topic={topic} onClose={shared.onClose} />}
      {action === 'empty' && <DeleteRecords {...shared} />}
      {action === 'delete' && (
        <ChangeDialog
          title={`Delete ${name}`}
          method="DELETE"
          path={pathOf(name)}
          action="Delete topic"
          isDangerous
          done={`Deleted ${name}`}
          onDone={() => go(['topics'])}
          onClose={shared.onClose}
        />
      )}
    </>
  );
}

/** A new topic with the partitions and settings of this one, and no records. */
function CopyTopic({ topic: { name, partitions, replicas }, onClose }: { topic: TopicRow; onClose: () => void }) {
  const path = withQuery('_api/settings', { type: 'topic', name });
  const { data } = useLoad<{ settings: readonly Setting[] }>(path);
  if (data === undefined) return null;
  const own = data.settings.filter(({ isSet, isReadOnly }) => isSet && !isReadOnly);
  const settings = Object.fromEntries(own.map((setting) => [setting.name, setting.value ?? '']));
  return <CreateTopic like={{ partitions, replicas, settings }} onClose={onClose} />;
}

function AddPartitions({ name, partitions, ...events }: ActionProps & { partitions: number }) {
  const [count, setCount] = useState(String(partitions + 1));
  return (
    <ChangeDialog
      title={`Add partitions to ${name}`}
      method="POST"
      path={`${pathOf(name)}/partitions`}
      body={{ count: Number(count) }}
      isComplete={/^\d+$/.test(count)}
      action="Add partitions"
      done={`${name} has ${count} partitions`}
      {...events}
    >
      <Field
        label="Partitions in total"
        type="number"
        value={count}
        onInput={setCount}
        hint={`There are ${partitions}.`}
        error={notWhole(count)}
      />
    </ChangeDialog>
  );
}

const LIMITS = [
  ['time', 'Older than a time'],
  ['offset', 'Before an offset'],
  ['all', 'All records'],
] as const;

function DeleteRecords({ name, ...events }: ActionProps) {
  const [limit, setLimit] = useState<(typeof LIMITS)[number][0]>('time');
  const [time, setTime] = useState('');
  const [offset, setOffset] = useState('');
  const [partition, setPartition] = useState('');
  const isUtc = timeZone.value === 'utc';
  const before = {
    time: { beforeTimeMs: new Date(isUtc ? `${time}Z` : time).getTime() },
    offset: { beforeOffset: Number(offset) },
    all: { all: true },
  }[limit];
  const partitions = partitionList(partition);
  const hasLimit = limit === 'all' || (limit === 'time' ? time !== '' : /^\d+$/.test(offset));
  return (
    <ChangeDialog
      title={`Delete records of ${name}`}
      method="POST"
      path={`${pathOf(name)}/delete-records`}
      body={{ ...before, partitions }}
      isComplete={hasLimit && partitions !== 'bad'}
      action="Delete records"
      isDangerous
      done="Deleted the records"
      {...events}
    >
      <Select label="Which records" value={limit} options={LIMITS} onChange={setLimit} />
      {limit === 'time' && (
        <Field label={isUtc ? 'Older than (UTC)' : 'Older than'} type="datetime-local" value={time} onInput={setTime} />
      )}
      {limit === 'offset' && (
        <Field label="Before offset" type="number" value={offset} onInput={setOffset} error={notWhole(offset)} />
      )}
      <Field
        label="Only in partitions"
        error={partitions === 'bad' ? PARTITIONS_ERROR : undefined}
        value={partition}
        onInput={setPartition}
        placeholder="all, or 0,2,5-7"
      />
    </ChangeDialog>
  );
}
