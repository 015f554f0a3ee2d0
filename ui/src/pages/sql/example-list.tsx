import { Breakable } from '../../components/index.ts';
import { useLoad } from '../../load.ts';
import { type TableEntry, tablesPath } from './tables.ts';

/** Example queries for the existing topics. */
export function ExampleList({ onChoose }: { onChoose: (query: string) => void }) {
  const table = useBusyTable();
  return (
    <section class="examples" aria-label="Examples">
      {examples(table).map(({ title, query }) => (
        <button key={title} type="button" onClick={() => onChoose(query)}>
          <span>{title}</span>
          <code>
            <Breakable text={query} />
          </code>
        </button>
      ))}
    </section>
  );
}

/** The table of the topic with most traffic, or with the newest record. */
function useBusyTable(): string | undefined {
  const { data: busiest } = useLoad<{ topics: readonly { name: string }[] }>(
    '_api/topics?sort=-messagesPerSecond,-lastWriteMs&limit=1',
  );
  const topic = busiest?.topics[0]?.name;
  const { data } = useLoad<{ tables: readonly TableEntry[] }>(topic && tablesPath(topic));
  return data?.tables.find((table) => table.topic === topic)?.name;
}

function examples(table: string | undefined): readonly { readonly title: string; readonly query: string }[] {
  const ofTable =
    table === undefined
      ? []
      : [
          { title: 'The newest records', query: `select * from ${table}\norder by _timestamp desc limit 20` },
          {
            title: 'Records by minute',
            query: `select time_bucket(interval '1 minute', _timestamp) as minute, count(*) as records\nfrom ${table}\ngroup by minute order by minute`,
          },
          { title: 'What the values are like', query: `summarize ${table}` },
        ];
  return [
    ...ofTable,
    {
      title: 'The largest topics',
      query: 'select topic, partitions, records\nfrom chronik.topics order by records desc limit 20',
    },
    {
      title: 'Groups that are behind',
      query: 'select group_id, topic, sum(lag) as lag\nfrom chronik.lag group by all having lag > 0 order by lag desc',
    },
  ];
}
