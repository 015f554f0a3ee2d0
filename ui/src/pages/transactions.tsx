import { useState } from 'preact/hooks';
import {
  Badge,
  Button,
  ChangeDialog,
  Checkbox,
  type Column,
  ErrorNotice,
  Notice,
  Page,
  SearchBox,
  Section,
  Table,
} from '../components/index.ts';
import { formatCount, formatCounted, formatDuration } from '../format.ts';
import { useFilter, useList } from '../list.ts';
import { useLoad } from '../load.ts';
import { href, place, pushQuery } from '../navigation.ts';

const EVERY_MS = 5_000;
/** The check for hanging transactions is infrequent, because it covers every partition of the cluster. */
const HANGING_EVERY_MS = 30_000;

interface OpenPartition {
  readonly topic: string;
  readonly partition: number;
  readonly startOffset: number;
  readonly lastWriteMs: number;
  readonly isHoldingBack: boolean;
  readonly records: number | null;
  readonly waitingGroups: readonly string[];
}

interface Transaction {
  readonly transactionalId: string;
  readonly state: string;
  readonly producerId: number;
  readonly producerEpoch?: number;
  readonly timeoutMs?: number;
  readonly openMs?: number;
  readonly coordinator?: number;
  readonly partitions?: readonly OpenPartition[];
}

interface Answer {
  readonly total: number;
  readonly offset: number;
  readonly openCount: number;
  readonly idleCount: number;
  readonly silent: readonly string[];
  readonly transactions: readonly Transaction[];
}

type Hanging = OpenPartition & { readonly producerId: number; readonly transactionalId: string | null };

/** A request that aborts a transaction. */
type Ending = { readonly title: string; readonly path: string; readonly body?: object };

/** Open transactions, the longest first, and whom they keep waiting. */
export default function Transactions() {
  const { query } = place.value;
  const filter = useFilter();
  const [ending, setEnding] = useState<Ending>();
  const idle = query.get('idle') === 'true';
  const { table, data, error, reload } = useList<Transaction, Answer>(
    '_api/transactions',
    'transactions',
    { idle },
    EVERY_MS,
  );
  return (
    <Page title="Transactions">
      <HangingTransactions onEnd={setEnding} />
      <div class="bar">
        <SearchBox label="Filter by transactional id" {...filter} />
        <Checkbox
          label={`Ids without an open transaction${data === undefined ? '' : ` (${formatCount(data.idleCount)})`}`}
          checked={idle}
          onChange={(isIdle) => pushQuery({ idle: isIdle, sort: null })}
        />
      </div>
      {error !== undefined && <ErrorNotice error={error} onRetry={reload} />}
      {data !== undefined && data.silent.length > 0 && (
        <Notice tone="warn">
          No answer from {data.silent.join(', ')}: the transactions of these nodes are missing.
        </Notice>
      )}
      {data !== undefined && (
        <Table
          label={idle ? 'Transactional ids without an open transaction' : 'Open transactions'}
          columns={idle ? idleColumns : openColumns(setEnding)}
          keyOf={({ transactionalId }) => transactionalId}
          defaultSort={idle ? 'transactionalId' : '-openMs'}
          {...table}
          empty={
            data.silent.length > 0
              ? 'None on the nodes that have answered.'
              : filter.value === ''
                ? 'No transaction is open.'
                : 'No transactional id matches.'
          }
        />
      )}
      {ending !== undefined && (
        <ChangeDialog
          title={ending.title}
          method="POST"
          path={ending.path}
          body={ending.body ?? {}}
          action="Abort transaction"
          isDangerous
          done="The transaction is aborted"
          onClose={() => setEnding(undefined)}
          onDone={reload}
        />
      )}
    </Page>
  );
}

const idColumn: Column<Transaction> = {
  title: 'Transactional id',
  sort: 'transactionalId',
  cell: ({ transactionalId }) => (
    <span class="clip" title={transactionalId}>
      {transactionalId}
    </span>
  ),
};

const idleColumns: readonly Column<Transaction>[] = [
  idColumn,
  { title: 'Last state', sort: 'state', cell: ({ state }) => state.toLowerCase().replaceAll('_', ' ') },
  { title: 'Producer', isNumber: true, cell: ({ producerId }) => producerId },
];

function openColumns(onEnd: (ending: Ending) => void): readonly Column<Transaction>[] {
  return [
    idColumn,
    {
      title: 'Open for',
      sort: 'openMs',
      isNumber: true,
      cell: ({ openMs = 0, timeoutMs = Number.POSITIVE_INFINITY }) => (
        <span
          class={openMs > timeoutMs / 2 ? 'bad-text' : ''}
          title={`Its coordinator aborts it after ${formatDuration(timeoutMs)}`}
        >
          {formatDuration(openMs)}
        </span>
      ),
    },
    {
      title: 'Holds back',
      sort: 'records',
      cell: ({ partitions = [] }) => <HeldBack partitions={partitions} />,
    },
    {
      title: 'Groups that wait',
      isMinor: true,
      cell: ({ partitions = [] }) => (
        <GroupLinks groups={[...new Set(partitions.flatMap(({ waitingGroups }) => waitingGroups))]} />
      ),
    },
    {
      title: 'Producer',
      isMinor: true,
      hint: 'Its id and epoch.',
      cell: ({ producerId, producerEpoch }) => `${producerId} / ${producerEpoch}`,
    },
    {
      title: 'Node',
      isNumber: true,
      isMinor: true,
      hint: 'The node that coordinates the transaction.',
      cell: ({ coordinator }) => coordinator,
    },
    {
      title: 'Change',
      needs: 'Write any transactional id',
      cell: ({ transactionalId, state }) =>
        state === 'ONGOING' ? (
          <Button
            kind="quiet"
            label={`Abort the transaction of ${transactionalId}`}
            onClick={() =>
              onEnd({
                title: `Abort the transaction of ${transactionalId}`,
                path: `_api/transactions/${encodeURIComponent(transactionalId)}/abort`,
              })
            }
          >
            Abort
          </Button>
        ) : (
          <Badge>ending</Badge>
        ),
    },
  ];
}

function HeldBack({ partitions }: { partitions: readonly OpenPartition[] }) {
  const held = partitions.filter(({ isHoldingBack }) => isHoldingBack);
  const [first] = held;
  if (first === undefined) return <>nothing</>;
  const records = held.reduce((sum, each) => sum + (each.records ?? 0), 0);
  return (
    <span class="clip">
      {formatCounted(records, 'record')} of <PartitionLink partition={first} />
      {held.length > 1 && ` and ${held.length - 1} more`}
    </span>
  );
}

function PartitionLink({ partition: { topic, partition, startOffset } }: { partition: OpenPartition }) {
  return (
    <a href={href(['topics', topic], { partition, offset: startOffset })}>
      {topic}-{partition}
    </a>
  );
}

function GroupLinks({ groups }: { groups: readonly string[] }) {
  if (groups.length === 0) return <>none</>;
  return (
    <span class="clip">
      {groups.map((group, index) => (
        <span key={group}>
          {index > 0 && ', '}
          <a href={href(['groups', group])}>{group}</a>
        </span>
      ))}
    </span>
  );
}

/** Hanging transactions, which no coordinator will end. Renders nothing if there are none. */
function HangingTransactions({ onEnd }: { onEnd: (ending: Ending) => void }) {
  const { data } = useLoad<{ readonly hanging: readonly Hanging[] }>('_api/transactions/hanging', {
    everyMs: HANGING_EVERY_MS,
  });
  if (data === undefined || data.hanging.length === 0) return null;
  return (
    <Section title="Hanging transactions">
      <p class="hint">
        No coordinator will end these. Consumers of committed records wait behind them until somebody aborts them.
      </p>
      <Table
        label="Hanging transactions"
        rows={data.hanging}
        keyOf={({ topic, partition, startOffset }) => `${topic}:${partition}:${startOffset}`}
        columns={[
          { title: 'Partition', cell: (each) => <PartitionLink partition={each} /> },
          { title: 'Records behind it', isNumber: true, cell: ({ records }) => formatCount(records) },
          { title: 'Groups that wait', isMinor: true, cell: (each) => <GroupLinks groups={each.waitingGroups} /> },
          {
            title: 'Last write',
            isMinor: true,
            cell: ({ lastWriteMs }) => `${formatDuration(Date.now() - lastWriteMs)} ago`,
          },
          { title: 'Producer', isMinor: true, cell: (each) => each.transactionalId ?? each.producerId },
          {
            title: 'Change',
            needs: 'Alter cluster',
            cell: ({ topic, partition, startOffset }) => (
              <Button
                kind="quiet"
                label={`Abort the hanging transaction in ${topic}-${partition}`}
                onClick={() =>
                  onEnd({
                    title: `Abort the hanging transaction in ${topic}-${partition}`,
                    path: '_api/transactions/hanging',
                    body: { topic, partition, startOffset },
                  })
                }
              >
                Abort
              </Button>
            ),
          },
        ]}
      />
    </Section>
  );
}
