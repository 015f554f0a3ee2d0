import { useState } from 'preact/hooks';
import { Badge, Button, ErrorNotice, isMissing, Missing, Page, Tabs } from '../../components/index.ts';
import { useLoad } from '../../load.ts';
import { go, place, setQuery } from '../../navigation.ts';
import { SettingList } from '../settings/setting-list.tsx';
import { DeleteGroup, Redrive } from './changes.tsx';
import { Deliveries } from './deliveries.tsx';
import { Findings } from './findings.tsx';
import { Members } from './members.tsx';
import { type Move, MoveOffsets } from './move-offsets.tsx';
import { Partitions } from './partitions.tsx';
import { LagCharts, LagStats } from './progress.tsx';
import { Topology } from './topology.tsx';
import type { GroupDetails } from './types.ts';
import { StateBadge } from './words.tsx';

const EVERY_MS = 3_000;
const TYPE_TEXTS: Readonly<Record<string, string>> = {
  classic: 'classic group',
  consumer: 'consumer group',
  share: 'share group',
  streams: 'streams group',
};

/**
 * Prefixes of the settings that apply to each group type. Classic members bring their own values; the consumer settings
 * apply once they switch to the newer protocol.
 */
const SETTINGS: Readonly<Record<string, readonly string[]>> = {
  classic: ['consumer.'],
  consumer: ['consumer.'],
  share: ['share.', 'errors.'],
  streams: ['streams.'],
};

/** A group's page: findings, lag and actions. */
export default function Group() {
  const { path, query } = place.value;
  const name = path[1]!;
  const { data, error, reload } = useLoad<GroupDetails>(`_api/groups/${encodeURIComponent(name)}`, {
    everyMs: EVERY_MS,
  });
  const [dialog, setDialog] = useState<'delete' | 'redrive'>();
  const move = moveInAddress(query);
  const openMove = ({ to, ...more }: Move): void => setQuery({ move: to, ...more });
  const closeMove = (): void => setQuery({ move: null, topic: null, partition: null, offset: null, by: null });
  const tab = query.get('tab') ?? 'partitions';
  const tabs = [
    ['partitions', 'Partitions'],
    ['members', data === undefined ? 'Members' : `Members (${data.memberCount})`],
    ...(data?.topology === undefined ? [] : [['topology', 'Topology'] as const]),
    ...(data?.share === undefined ? [] : [['deliveries', 'Deliveries'] as const]),
    ['settings', 'Settings', 'DescribeConfigs group'],
  ] as const;
  return (
    <Page
      title={name}
      above={[['Groups', ['groups']]]}
      actions={
        data !== undefined && (
          <>
            <Button kind="primary" needs="Read group" onClick={() => openMove({ to: 'earliest' })}>
              Change offsets
            </Button>
            {data.share?.deadLetterTopic && (
              <Button
                needs={['DescribeConfigs group', 'Write any topic', 'Read any group']}
                onClick={() => setDialog('redrive')}
              >
                Send dead letters back
              </Button>
            )}
            <Button needs="Delete group" onClick={() => setDialog('delete')}>
              Delete
            </Button>
          </>
        )
      }
    >
      {isMissing(error) && <Missing kind="group" name={name} />}
      {error !== undefined && !isMissing(error) && <ErrorNotice error={error} onRetry={reload} />}
      {data !== undefined && !isMissing(error) && (
        <>
          <p class="group-facts">
            <StateBadge state={data.state} /> <Badge>{TYPE_TEXTS[data.type] ?? data.type}</Badge>{' '}
            {data.protocol && <Badge>{data.protocol}</Badge>} <span class="hint">coordinator {data.coordinator}</span>
          </p>
          <Findings group={data} onMove={openMove} />
          <LagStats group={data} />
          <LagCharts group={name} />
          <Tabs tabs={tabs}>
            {tab === 'settings' && <SettingList type="group" name={name} prefixes={SETTINGS[data.type] ?? []} />}
          </Tabs>
          {tab === 'partitions' && <Partitions group={data} onMove={openMove} onChanged={reload} />}
          {tab === 'members' && <Members group={data} onChanged={reload} />}
          {tab === 'topology' && data.topology !== undefined && (
            <Topology subtopologies={data.topology} members={data.members} />
          )}
          {tab === 'deliveries' && data.share !== undefined && <Deliveries share={data.share} />}
          {move !== undefined && <MoveOffsets group={data} start={move} onClose={closeMove} onDone={reload} />}
          {dialog === 'redrive' && <Redrive group={name} onClose={() => setDialog(undefined)} onDone={reload} />}
          {dialog === 'delete' && (
            <DeleteGroup group={name} onClose={() => setDialog(undefined)} onDone={() => go(['groups'])} />
          )}
        </>
      )}
    </Page>
  );
}

/** The offsets dialog has its own URL, so that a record can link to "continue here". */
function moveInAddress(query: URLSearchParams): Move | undefined {
  const to = query.get('move') as Move['to'] | null;
  if (to === null) return undefined;
  const [topic, partition, offset, by] = ['topic', 'partition', 'offset', 'by'].map((each) => query.get(each));
  return {
    to,
    ...(topic == null ? {} : { topic }),
    ...(partition == null ? {} : { partition: Number(partition) }),
    ...(offset == null ? {} : { offset: Number(offset) }),
    ...(by == null ? {} : { by: Number(by) }),
  };
}
