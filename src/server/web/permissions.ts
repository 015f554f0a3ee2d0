import { AclOperation, AclResource, CLUSTER_RESOURCE } from '../../api/index.ts';
import { HttpError } from '../../base/index.ts';
import type { Broker } from '../../broker/index.ts';
import type { NodeQuestions, RemoteUser } from '../../web/api/index.ts';
import type { WebAnswers } from './process.ts';
import { allowedOperations } from './user-operations.ts';

type Permission = readonly [AclOperation, AclResource, string];
type Permissions = {
  readonly [Name in keyof NodeQuestions]: (
    parameter: NodeQuestions[Name]['parameter'],
    topicOf: TopicOf,
  ) => Permission | 'all' | 'none';
};
/** The name of the topic with this id. */
type TopicOf = (id: string) => string | undefined;

const describeCluster = (): Permission => [AclOperation.Describe, AclResource.Cluster, CLUSTER_RESOURCE];
const describeGroup = (group: string): Permission => [AclOperation.Describe, AclResource.Group, group];

/** The permission that each request requires. */
const PERMISSIONS: Permissions = {
  health: () => 'all',
  mayChangeCluster: () => 'all',
  permissions: () => 'all',
  clusterStatus: describeCluster,
  history: describeCluster,
  connections: describeCluster,
  clientMetrics: describeCluster,
  icebergTroubles: describeCluster,
  vectorTroubles: describeCluster,
  closedTopics: describeCluster,
  copyStates: (topic) => [AclOperation.Describe, AclResource.Topic, topic],
  commitTimes: describeGroup,
  groupJoins: describeGroup,
  lagSamples: describeGroup,
  shareDeliveries: describeGroup,
  // Only for the web process itself: its indexes, its schema registry, and topics and groups that it has found as the user.
  linksOfTopics: () => 'none',
  emptiedGroups: () => 'none',
  unsearchableTopics: () => 'none',
  analyzer: () => 'none',
  timeFields: () => 'none',
  relay: () => 'none',
  setups: () => 'none',
  changeSetups: () => 'none',
  documentIds: () => 'none',
  useDocumentIds: () => 'none',
  topicTimes: () => 'none',
  searchable: () => 'none',
  leaderParts: () => 'none',
  ledParts: () => 'none',
  partChunk: () => 'none',
  partRange: () => 'none',
  storeTurn: () => 'none',
  storeTraffic: () => 'none',
  searchNodes: () => 'none',
  peerRead: () => 'none',
  vectorTopics: () => 'none',
  vectorPeers: () => 'none',
  vectorChunk: () => 'none',
  vectorReport: () => 'none',
  icebergTables: () => 'none',
  icebergSwap: () => 'none',
  icebergRemove: () => 'none',
  icebergReport: () => 'none',
  icebergReports: () => 'none',
  localReplicas: () => 'none',
  savedQueries: () => 'none',
  savedViews: () => 'none',
  saveQuery: () => 'none',
  deleteQuery: () => 'none',
  muteQuery: () => 'none',
  runReports: () => 'none',
  schedules: () => 'none',
  beginRun: () => 'none',
  ownerSession: () => 'none',
  commitRun: () => 'none',
  notifications: () => 'none',
  noticeDelivered: () => 'none',
  openSession: () => 'none',
  scramCredential: () => 'none',
  findSession: () => 'none',
  endSession: () => 'none',
  endSessionsOf: () => 'none',
  audit: () => 'none',
  recordChanges: () => 'none',
  // For reading the files of the log. Each file is read only after a broker has sent one of its batches to the user.
  flushedOffsets(topicId, topicOf) {
    const topic = topicOf(topicId);
    return topic === undefined ? 'none' : [AclOperation.Read, AclResource.Topic, topic];
  },
};

/** Wraps `answers` in authorization checks for a user. A denied request throws HttpError. */
export function answerUser(
  answers: WebAnswers,
  broker: Pick<Broker, 'allows' | 'permits'>,
  user: RemoteUser,
  topicOf: TopicOf,
): WebAnswers {
  const mayChangeCluster = (): boolean =>
    broker.allows(user, AclOperation.Alter, AclResource.Cluster, CLUSTER_RESOURCE);
  const permissions: WebAnswers['permissions'] = (resources) => ({
    principal: `User:${user.name}`,
    operations: resources.map((resource) => allowedOperations((...asked) => broker.permits(user, ...asked), resource)),
  });
  const guarded = Object.entries({ ...answers, mayChangeCluster, permissions }).map(([name, answer]) => [
    name,
    (parameter: never) => {
      const permission = PERMISSIONS[name as keyof NodeQuestions](parameter, topicOf);
      if (permission === 'none' || (permission !== 'all' && !broker.allows(user, ...permission)))
        throw new HttpError(403, `${user.name} may not see this: it needs ${nameOf(permission)}`);
      return (answer as (parameter: never) => unknown)(parameter);
    },
  ]);
  return Object.fromEntries(guarded) as WebAnswers;
}

function nameOf(permission: Permission | 'none'): string {
  if (permission === 'none') return 'access to the files of the server';
  const [operation, resource, name] = permission;
  const kind = Object.entries(AclResource)
    .find(([, code]) => code === resource)?.[0]
    .toLowerCase();
  const action = Object.entries(AclOperation).find(([, code]) => code === operation)?.[0];
  return `${action} on the ${kind} ${resource === AclResource.Cluster ? '' : name}`.trimEnd();
}
