import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { mayChange } from '../../access.ts';
import { chosenTab, Empty, ErrorNotice, isMissing, Missing, Page, type Tab, Tabs } from '../../components/index.ts';
import { useLoad } from '../../load.ts';
import { place } from '../../navigation.ts';
import { SettingList } from '../settings/setting-list.tsx';
import type { TopicRow } from '../topics/types.ts';
import { TopicActions } from './actions.tsx';
import { Consumers } from './consumers.tsx';
import { Keys } from './keys.tsx';
import { Messages } from './messages.tsx';
import { Partitions } from './partitions.tsx';
import { Producers } from './producers.tsx';
import { CopyNote, Problems, Summary } from './summary.tsx';
import { CopyFailure, Tiering } from './tiering.tsx';

const TABS: readonly Tab[] = [
  ['messages', 'Messages', 'Read topic'],
  ['keys', 'Keys', 'Read topic'],
  ['partitions', 'Partitions'],
  ['consumers', 'Consumers', 'Describe any group'],
  ['settings', 'Settings', 'DescribeConfigs topic'],
  ['producers', 'Producers', 'Read topic'],
];

const EVERY_MS = 4_000;

/** A topic's page: a summary and tabs. */
export default function Topic() {
  const name = place.value.path[1]!;
  const tab = chosenTab(TABS);
  const topic = useLoad<TopicRow>(`_api/topics/${encodeURIComponent(name)}`, {
    everyMs: EVERY_MS,
  });
  const { data, error, reload } = topic;
  const takesWrites = data?.link === null && mayChange('Write topic');
  const isSearchable = data?.isSearchable === true;
  // Reuse the element, so that new figures in the summary do not re-render the record list.
  const content = useMemo(
    () => contentOf(tab, name, takesWrites, isSearchable),
    [tab, name, takesWrites, isSearchable],
  );
  const usesStore = data !== undefined && (data.isTiered === true || data.remoteSizeBytes !== null);
  return (
    <Page
      title={name}
      above={[['Topics', ['topics']]]}
      more={<Problems topic={topic} />}
      actions={data !== undefined && <TopicActions topic={data} onDone={reload} />}
    >
      {isMissing(error) && <Missing kind="topic" name={name} />}
      {error !== undefined && !isMissing(error) && <ErrorNotice error={error} onRetry={reload} />}
      {(error === undefined || (data !== undefined && !isMissing(error))) && (
        <>
          {data?.link != null && <CopyNote link={data.link} />}
          <Summary name={name} topic={topic} />
          {usesStore && tab !== 'tiering' && <CopyFailure key={name} topic={name} />}
          <Tabs tabs={usesStore ? [...TABS, ['tiering', 'Tiering']] : TABS}>{content}</Tabs>
        </>
      )}
    </Page>
  );
}

function contentOf(tab: string, name: string, takesWrites: boolean, isSearchable: boolean): JSX.Element {
  switch (tab) {
    case 'messages':
      return <Messages topic={name} takesWrites={takesWrites} isSearchable={isSearchable} />;
    case 'keys':
      return <Keys topic={name} />;
    case 'partitions':
      return <Partitions topic={name} />;
    case 'consumers':
      return <Consumers topic={name} />;
    case 'settings':
      return <SettingList type="topic" name={name} />;
    case 'producers':
      return <Producers topic={name} />;
    case 'tiering':
      return <Tiering topic={name} />;
    default:
      return <Empty>There is no tab {tab}.</Empty>;
  }
}
