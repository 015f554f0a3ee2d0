import { useState } from 'preact/hooks';
import { may } from '../../access.ts';
import { Age, Badge, Notice, Sparkline, Stats } from '../../components/index.ts';
import { formatBytes, formatCount, formatRate, formatTotal } from '../../format.ts';
import { type Loaded, useLoad } from '../../load.ts';
import { href } from '../../navigation.ts';
import { lagText } from '../group/words.tsx';
import { retentionText } from '../topics/retention.ts';
import { SizeOnDisk } from '../topics/size.tsx';
import type { TopicRow } from '../topics/types.ts';
import { ChangeSearchable, SearchIndex } from './search-index.tsx';

interface Activity {
  readonly times: readonly number[];
  readonly messages: readonly number[];
}

const ACTIVITY_EVERY_MS = 60_000;

/** The figures of a topic, above its tabs. */
export function Summary({ name, topic: { data } }: { name: string; topic: Loaded<TopicRow> }) {
  const activity = useLoad<Activity>(`_api/topics/${encodeURIComponent(name)}/activity`, {
    everyMs: ACTIVITY_EVERY_MS,
  });
  const [isIndexing, setIndexing] = useState(false);
  const hasActivity = activity.data?.messages.some((value) => value > 0) === true;
  return (
    <div class="topic-summary">
      <Stats
        items={[
          ['Records/s', formatTotal(data, 'messagesPerSecond', formatRate)],
          [data?.cleanupPolicy?.includes('compact') ? 'Records, at most' : 'Records', formatTotal(data, 'records')],
          ['Last record', <Age key="last" ms={data?.lastWriteMs} />],
          ['On disk', <SizeOnDisk key="size" topic={data} />],
          ...(data?.indexSizeBytes ? [['Of which index', formatBytes(data.indexSizeBytes)] as const] : []),
          ...(data?.remoteSizeBytes == null
            ? []
            : [['In store', formatTotal(data, 'remoteSizeBytes', formatBytes)] as const]),
          ['Partitions', formatCount(data?.partitions)],
          ['Replicas', formatCount(data?.replicas)],
          ['Retention', data === undefined ? '–' : retentionText(data)],
          ['Largest lag', data === undefined ? '–' : <LargestLag topic={data} />],
          ...(data?.isInternal === true
            ? []
            : [
                [
                  'Search index',
                  data === undefined ? '–' : <SearchIndex topic={data} onCreate={() => setIndexing(true)} />,
                ] as const,
              ]),
        ]}
      />
      {isIndexing && data !== undefined && <ChangeSearchable topic={data} onClose={() => setIndexing(false)} />}
      {hasActivity && (
        <Sparkline
          label="Records in the last hour"
          times={activity.data!.times}
          values={activity.data!.messages}
          format={formatCount}
        />
      )}
    </div>
  );
}

function LargestLag({ topic: { lagGroup, lagMax, incomplete } }: { topic: TopicRow }) {
  const isPartial = incomplete.includes('lagMax');
  if (lagGroup === null && isPartial) return <>unknown</>;
  if (lagGroup === null) return <>{may('Describe any group') ? 'no groups' : '–'}</>;
  return (
    <a href={href(['groups', lagGroup])} title={`group ${lagGroup}`}>
      {lagText(lagMax, Number(isPartial))}
    </a>
  );
}

export function Problems({ topic: { data } }: { topic: Loaded<TopicRow> }) {
  if (data === undefined) return null;
  return (
    <>
      {data.isTiered === true && <Badge>tiered</Badge>}
      {data.leaderless > 0 && <Badge tone="bad">{data.leaderless} without leader</Badge>}
      {data.underReplicated > 0 && <Badge tone="warn">{data.underReplicated} under-replicated</Badge>}
      {data.link !== null && <Badge>copy</Badge>}
      {data.isInternal && <Badge>internal</Badge>}
    </>
  );
}

export function CopyNote({ link }: { link: string }) {
  return (
    <Notice>
      <span>A link copies this topic from another cluster. It is read-only until it is promoted.</span>
      {may('Describe cluster') && <a href={href(['links', link])}>Show the link {link}</a>}
    </Notice>
  );
}
