import { lazy } from '../../lazy.tsx';
import { place } from '../../navigation.ts';
import { TopicList } from './topic-list.tsx';

const Topic = lazy(() => import('../topic/index.tsx'));

/** The list of topics, or the topic in the URL. */
export default function Topics() {
  const name = place.value.path[1];
  return name === undefined ? <TopicList /> : <Topic key={name} />;
}
