import { lazy } from '../lazy.tsx';
import { place } from '../navigation.ts';
import { GroupList } from './group/list.tsx';

const Group = lazy(() => import('./group/index.tsx'));

/** The list of groups, or the group in the URL. */
export default function Groups() {
  const name = place.value.path[1];
  return name === undefined ? <GroupList /> : <Group key={name} />;
}
