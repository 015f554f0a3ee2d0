// The types of the console's responses, for the browser: a field that is renamed here fails the type check of ui/.
import type { checkAcls } from './access/acl-tools.ts';
import type { describeConnector, listConnectors } from './connect/connectors.ts';
import type { describePlugin } from './connect/plugins.ts';
import type { describeGroup } from './groups/describe-group.ts';
import type { GroupList } from './groups/list-groups.ts';
import type { listLinks, showLink } from './links/describe-link.ts';
import type { clusterOverview } from './nodes/overview.ts';
import type { listTopics } from './topics/list-topics.ts';
import type { tieringOf } from './topics/tiering.ts';

export type { AuditEntry, AuditPage } from '../../api/index.ts';
export type { Finding } from '../../diagnosis/index.ts';
export type { SavePreview } from './connect/save.ts';
export type { ShownSetting } from './settings/list-settings.ts';

export type AccessCheck = Awaited<ReturnType<typeof checkAcls>>;
export type ConnectorsAnswer = Awaited<ReturnType<typeof listConnectors>>;
export type ConnectorDetails = Awaited<ReturnType<typeof describeConnector>>;
export type PluginAnswer = Awaited<ReturnType<typeof describePlugin>>;
export type GroupDetails = Awaited<ReturnType<typeof describeGroup>>;
export type GroupsAnswer = Awaited<ReturnType<GroupList['page']>>;
export type ClusterAnswer = Awaited<ReturnType<typeof clusterOverview>>;
export type TieringAnswer = ReturnType<typeof tieringOf>;
export type TopicsAnswer = Awaited<ReturnType<typeof listTopics>>;
export type LinksAnswer = Awaited<ReturnType<typeof listLinks>>;
export type LinkDetails = Awaited<ReturnType<typeof showLink>>;
