import { SeededRandom } from '../../../sim/world/random.ts';
import { createAcls, deleteAcls, describeAcls, describeClusterRights } from './actions/acls.ts';
import { heartbeatClassic, joinClassic, leaveClassic, syncClassic } from './actions/classic-groups.ts';
import { heartbeatConsumer } from './actions/consumer-groups.ts';
import { deleteGroup, describeGroup, findCoordinator, listGroups } from './actions/groups.ts';
import { commitOffsets, deleteOffsets, fetchOffsets } from './actions/offsets.ts';
import {
  commitInTransaction,
  describeProducers,
  describeTransaction,
  endTransaction,
  initProducer,
  listTransactions,
  produceIdempotently,
  produceInTransaction,
} from './actions/producers.ts';
import { alterQuotas, describeQuotas, produceWithQuota } from './actions/quotas.ts';
import { deleteRecords, fetch, listOffsets, produce } from './actions/records.ts';
import { alterSettings, changeRecordSettings, describeSettings } from './actions/settings.ts';
import { describeInternalTopic, heartbeatStreams, setStandbyReplicas } from './actions/streams-groups.ts';
import {
  addPartitions,
  createFirstTopic,
  createTopic,
  deleteTopic,
  describePartitions,
  metadata,
} from './actions/topics.ts';
import type { Action } from './client.ts';
import type { Role } from './servers.ts';

interface Theme {
  readonly name: string;
  /** Each step draws one entry. */
  readonly actions: readonly Action[];
  readonly groups?: readonly string[];
  /** Whether a user with drawn ACLs takes most steps. */
  readonly hasUser?: true;
}

export interface Step {
  /** The position before shrinking. */
  readonly number: number;
  readonly action: Action;
  /** Each step has its own, so that it draws the same when others are removed. */
  readonly seed: number;
  readonly role: Role;
}

export interface Sequence {
  readonly seed: number;
  readonly theme: string;
  readonly groups: readonly string[];
  readonly steps: readonly Step[];
}

const STEPS = 60;

const times = (count: number, ...actions: Action[]): Action[] => Array.from({ length: count }, () => actions).flat();

const TOPICS = [createTopic, createTopic, addPartitions, deleteTopic];
const RECORDS = [
  ...times(4, produce, produceIdempotently, fetch, fetch),
  ...times(2, listOffsets, listOffsets, changeRecordSettings),
  deleteRecords,
  describeProducers,
];
const TRANSACTIONS = [
  ...times(3, produceInTransaction, produceInTransaction, endTransaction, fetch),
  ...times(2, commitInTransaction, fetchOffsets),
  initProducer,
  describeProducers,
  describeTransaction,
  listTransactions,
];
const SETTINGS = [...times(2, alterSettings, describeSettings), metadata, describePartitions];
const GROUPS = [
  ...times(3, commitOffsets, fetchOffsets, describeGroup),
  deleteOffsets,
  deleteGroup,
  listGroups,
  commitInTransaction,
  endTransaction,
];
const CLASSIC = [joinClassic, joinClassic, syncClassic, heartbeatClassic, leaveClassic];
const ACLS = [createAcls, createAcls, deleteAcls, describeAcls, describeClusterRights, findCoordinator];

const THEMES: readonly Theme[] = [
  { name: 'records', actions: [...times(3, ...RECORDS), ...TOPICS] },
  { name: 'transactions', actions: [...times(3, ...TRANSACTIONS), ...RECORDS, createTopic, commitOffsets] },
  { name: 'topics', actions: [...TOPICS, ...SETTINGS, produce, fetch] },
  { name: 'classic groups', actions: [...times(3, ...CLASSIC), ...GROUPS, ...TOPICS] },
  { name: 'consumer groups', groups: ['consumer'], actions: [...times(18, heartbeatConsumer), ...GROUPS, ...TOPICS] },
  {
    name: 'streams groups',
    groups: ['streams'],
    actions: [
      ...times(10, heartbeatStreams),
      setStandbyReplicas,
      describeInternalTopic,
      ...GROUPS,
      createTopic,
      addPartitions,
    ],
  },
  { name: 'quotas', actions: [...times(2, alterQuotas, describeQuotas, describeQuotas), produceWithQuota] },
  {
    name: 'ACLs of topics',
    hasUser: true,
    actions: [...ACLS, ...TOPICS, ...SETTINGS, ...new Set([...RECORDS, ...TRANSACTIONS]), alterQuotas, describeQuotas],
  },
  {
    name: 'ACLs of groups',
    hasUser: true,
    groups: ['classic', 'consumer', 'streams'],
    actions: [...ACLS, ...GROUPS, ...CLASSIC, ...times(3, heartbeatConsumer, heartbeatStreams)],
  },
];

export const THEME_COUNT = THEMES.length;

/** Consecutive seeds go through all themes. */
export function sequenceOf(seed: number): Sequence {
  const random = new SeededRandom(seed);
  const { name, actions, groups = ['classic'], hasUser = false } = THEMES[seed % THEME_COUNT]!;
  const opening = hasUser ? [createFirstTopic, createAcls, createAcls] : [createFirstTopic];
  const steps = Array.from({ length: STEPS }, (_, number): Step => {
    const role = hasUser && number >= opening.length && random.permille(750) ? 'user' : 'admin';
    return { number, action: opening[number] ?? random.pick(actions), seed: random.bits(), role };
  });
  return { seed, theme: name, groups, steps };
}
