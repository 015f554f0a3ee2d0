import { may } from '../../access.ts';
import { Badge, ErrorNotice, Notice, Page, PageLink, Section, Stats } from '../../components/index.ts';
import { formatBytes, formatCount, formatCounted, formatTotal } from '../../format.ts';
import { lazy } from '../../lazy.tsx';
import { outdatedMs, useLoad } from '../../load.ts';
import { href } from '../../navigation.ts';
import { Addresses } from './addresses.tsx';
import { BusyTopics, WaitingGroups } from './busiest.tsx';
import { FirstSteps } from './first-steps.tsx';
import { type Problem, Problems } from './problems.tsx';

export interface Overview {
  readonly clusterId: string;
  readonly nodeId: number;
  readonly release: string | null;
  readonly nodes: number;
  readonly nodesUp: number;
  readonly topics: number;
  readonly partitions: number;
  readonly records: number | null;
  readonly sizeBytes: number | null;
  readonly remoteSizeBytes: number | null;
  readonly groups: number | null;
  readonly incomplete: readonly string[];
  readonly bootstrap: readonly string[];
  readonly postgresPort: number | null;
  readonly problems: readonly Problem[];
  readonly unchecked: readonly string[];
}

const EVERY_MS = 5_000;
/** Loaded lazily, so that the figures do not wait for the chart library. */
const History = lazy(() => import('./history.tsx'));

/** The state of the cluster: problems first, then traffic, or how to begin. */
export default function OverviewPage() {
  const { data, error, reload } = useLoad<Overview>('_api/overview', { everyMs: EVERY_MS });
  return (
    <Page title="Overview" actions={data && <State overview={data} />}>
      {error !== undefined && <ErrorNotice error={error} onRetry={reload} />}
      {data !== undefined && (
        <>
          <Problems problems={data.problems} />
          {data.unchecked.length > 0 && (
            <Notice tone="warn">Not checked, and may have problems: {data.unchecked.join(', ')}.</Notice>
          )}
          <Stats
            items={[
              [
                'Nodes',
                <a href={href(['nodes'])}>
                  {data.nodesUp === data.nodes ? data.nodes : `${data.nodesUp} of ${data.nodes}`}
                </a>,
              ],
              ['Topics', <a href={href(['topics'])}>{formatCount(data.topics)}</a>],
              ['Partitions', formatCount(data.partitions)],
              ['Records', formatTotal(data, 'records')],
              ['On disk', formatTotal(data, 'sizeBytes', formatBytes)],
              ...(data.remoteSizeBytes === null
                ? []
                : [['In the object store', formatTotal(data, 'remoteSizeBytes', formatBytes)] as const]),
              ['Groups', <PageLink to={href(['groups'])}>{formatTotal(data, 'groups')}</PageLink>],
            ]}
          />
          {data.topics === 0 && may('Create any topic') && <FirstSteps bootstrap={data.bootstrap} />}
          {data.topics > 0 && (
            <div class="columns">
              <BusyTopics />
              {may('Describe any group') && <WaitingGroups />}
            </div>
          )}
        </>
      )}
      <Section title="Last hour">
        <History />
      </Section>
      {data !== undefined && <Addresses bootstrap={data.bootstrap} postgresPort={data.postgresPort} />}
      {data !== undefined && (
        <p class="hint">
          Node {data.nodeId}
          {data.release !== null && `, Chronik ${data.release}`}, cluster {data.clusterId}.
        </p>
      )}
    </Page>
  );
}

function State({ overview: { problems, unchecked } }: { overview: Overview }) {
  if (outdatedMs.value !== undefined) return <Badge tone="warn">The state is unknown</Badge>;
  if (problems.length === 0 && unchecked.length > 0) return <Badge tone="warn">Checks are incomplete</Badge>;
  if (problems.length === 0) return <Badge tone="good">The cluster is healthy</Badge>;
  const isBad = problems.some(({ tone }) => tone === 'bad');
  const total = problems.reduce((sum, { count = 1 }) => sum + count, 0);
  return <Badge tone={isBad ? 'bad' : 'warn'}>{formatCounted(total, 'problem')}</Badge>;
}
