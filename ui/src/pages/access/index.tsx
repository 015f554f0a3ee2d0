import { Page, Tabs } from '../../components/index.ts';
import { place } from '../../navigation.ts';
import { Acls } from './acls.tsx';
import { Quotas } from './quotas.tsx';
import { Users } from './users.tsx';

const TABS = [
  ['users', 'Users'],
  ['acls', 'ACLs'],
  ['quotas', 'Quotas', 'DescribeConfigs cluster'],
] as const;
const VIEWS = { users: Users, acls: Acls, quotas: Quotas };

/** The page for users, ACLs and quotas. */
export default function Access() {
  const tab = place.value.query.get('tab') ?? 'users';
  const View = VIEWS[tab as keyof typeof VIEWS] ?? Users;
  return (
    <Page title="Access">
      <Tabs tabs={TABS}>
        <View />
      </Tabs>
    </Page>
  );
}
