import { HttpError } from '../../base/index.ts';
import { existingTopics, fenceProducer, type KafkaClient, transactionState } from '../../client/index.ts';
import {
  encodeRecords,
  type Fields,
  recordJson,
  type Seed,
  seedOf,
  topicsOfList,
  withTopics,
} from '../../seed/index.ts';
import { localRegistry } from '../seeding/local-registry.ts';
import { advanceTime } from './advance-time.ts';
import { RULE_FIELDS, readRule } from './fault-rule.ts';
import type { Faults } from './faults.ts';
import { rebalance, waitForGroup } from './groups.ts';
import { coordinatorPartition, moveLeader } from './leaders.ts';
import type { TestNodes } from './nodes.ts';
import { READ_FIELDS, readRecords } from './records.ts';
import type { TestState } from './reset.ts';
import { userTopics } from './settle.ts';
import { waitUntil } from './wait.ts';

/** Under a constant load the followers never have everything. */
const FOLLOWERS_WAIT_MS = 1_000;
/** The schema registry creates it itself. */
const SCHEMAS_TOPIC = '_schemas';
/** A hundred years. */
const JUMP_MS_MAX = 100 * 365 * 86_400_000;

export interface ActionContext extends TestState {
  readonly faults: Faults;
  /** Closed after the action. */
  client(): KafkaClient;
  /** Applies `more` after the seed. Resolves with warnings. */
  reset(more: Seed): Promise<string[]>;
}

interface Action {
  readonly fields: readonly string[];
  /** Runs after earlier actions of this kind have ended. */
  readonly isExclusive?: boolean;
  /** Returns the body of the response; undefined for an empty object. */
  run(fields: Fields, context: ActionContext): unknown;
}

function nodeAction(act: (nodes: TestNodes, id: number) => Promise<void> | void): Action {
  return {
    fields: ['node'],
    isExclusive: true,
    run: (fields, { nodes }) =>
      act(nodes, fields.integer('node') ?? (nodes.ids.length === 1 ? nodes.ids[0]! : fields.missing('node'))),
  };
}

/** The routes below /test/, by method and path. */
export const ACTIONS = {
  'POST faults': {
    fields: RULE_FIELDS,
    run: (fields, { faults, nodes }) => faults.add(readRule(fields, nodes.ids)),
  },
  'GET faults': { fields: [], run: (_, { faults }) => ({ faults: faults.list() }) },
  'DELETE faults': { fields: ['id'], run: (fields, { faults }) => faults.remove(fields.integer('id')) },

  'GET nodes': {
    fields: [],
    run: (_, { nodes }) => ({ nodes: nodes.ids.map((node) => ({ node, state: nodes.state(node) })) }),
  },
  'POST kill-node': nodeAction((nodes, id) => nodes.kill(id)),
  'POST stop-node': nodeAction((nodes, id) => nodes.stop(id)),
  'POST start-node': nodeAction((nodes, id) => nodes.start(id)),
  'POST restart-node': nodeAction((nodes, id) => nodes.kill(id).then(() => nodes.start(id))),
  'POST isolate-node': nodeAction((nodes, id) => nodes.isolate(id)),
  'POST reconnect-node': nodeAction((nodes, id) => nodes.reconnect(id)),

  'POST move-leader': {
    fields: ['topic', 'partition', 'node'],
    run(fields, { nodes, client }) {
      const partition = { topic: fields.requiredText('topic'), partition: fields.integer('partition') ?? 0 };
      return moveLeader(nodes, client(), partition, fields.integer('node'));
    },
  },
  'POST move-coordinator': {
    fields: ['group', 'transactionalId', 'node'],
    async run(fields, { nodes, client }) {
      const [group, id, node] = [fields.text('group'), fields.text('transactionalId'), fields.integer('node')];
      if ((group === undefined) === (id === undefined))
        throw fields.mistake('name either a group or a transactionalId');
      return moveLeader(nodes, client(), await coordinatorPartition(nodes, (group ?? id)!, group !== undefined), node);
    },
  },
  'POST rebalance': {
    fields: ['group'],
    run: (fields, { nodes, client }) => rebalance(nodes, client(), fields.requiredText('group')),
  },
  'POST fence-producer': {
    fields: ['transactionalId'],
    async run(fields, { client }) {
      const id = fields.requiredText('transactionalId');
      const state = await transactionState(client(), id);
      if (state === undefined) throw new HttpError(404, `no producer has initialized the transactional id ${id}`);
      await fenceProducer(client(), state);
    },
  },
  'POST clean-logs': {
    fields: [],
    isExclusive: true,
    async run(_, { nodes }) {
      // A follower cleans only what it knows to be committed.
      await waitUntil(
        'the followers',
        () => {
          const replicas = nodes.servers.flatMap(({ partitions }) => [...partitions.all()]);
          const ends = Map.groupBy(replicas, ({ topic, partition }) => `${topic}-${partition}`);
          const behind = [...ends].find(([, each]) => new Set(each.map(({ status }) => status.highWatermark)).size > 1);
          return behind && `the replicas of ${behind[0]} differ`;
        },
        FOLLOWERS_WAIT_MS,
      ).catch(() => {});
      await Promise.all(nodes.servers.map(({ parts }) => parts.logs.cleanUp()));
    },
  },

  'POST advance-time': {
    fields: ['ms'],
    isExclusive: true,
    run: (fields, { nodes, client, clock }) =>
      advanceTime(nodes, client(), clock, fields.integer('ms', 0, JUMP_MS_MAX) ?? fields.missing('ms')),
  },

  'GET topics': {
    fields: [],
    run: (_, { nodes }) => ({
      topics: userTopics(nodes)
        .filter(({ name }) => name !== SCHEMAS_TOPIC)
        .map(({ name, partitions, configs }) => ({
          name,
          partitions: partitions.length,
          replicationFactor: partitions[0]!.replicas.length,
          configs: Object.fromEntries(configs),
        })),
    }),
  },
  'POST reset': {
    fields: ['topics'],
    isExclusive: true,
    async run(fields, { reset }) {
      // As with --topics, a name may be followed by its partitions.
      const given = fields.list('topics');
      const topics = given.map((topic) => (typeof topic === 'string' ? topic.split(':')[0] : topic));
      const seed = seedOf({ topics }, (path) => fields.place(...path), {});
      const listed = given.flatMap((topic, index) =>
        typeof topic === 'string' && topic.includes(':') ? topicsOfList(topic, fields.place('topics', index)) : [],
      );
      const warnings = await reset(withTopics(seed, listed));
      return warnings.length === 0 ? {} : { warnings };
    },
  },
  'POST records': {
    fields: ['topic', 'records'],
    async run(fields, { nodes, client }) {
      const topic = fields.requiredText('topic');
      if (fields.any('records') === undefined) fields.missing('records');
      const records = fields
        .list('records')
        .map((each, index) => ({ json: recordJson(each), place: `record ${index + 1}` }));
      const [found] = await existingTopics(client(), [topic]);
      const outbox = await encodeRecords(
        records,
        topic,
        found!.partitions.length,
        localRegistry(client(), nodes.server.config),
      );
      return { offsets: await outbox.send(client()) };
    },
  },
  'GET records': {
    fields: READ_FIELDS,
    run: (fields, { nodes, client }) =>
      readRecords(nodes, client(), localRegistry(client(), nodes.server.config), fields),
  },
  'POST wait-for-group': {
    fields: ['group', 'until', 'members', 'timeoutMs'],
    run: (fields, { nodes, client, gate }) =>
      waitForGroup(nodes, client(), gate.positions, {
        group: fields.requiredText('group'),
        until: fields.choice('until', ['stable', 'no-lag']),
        members: fields.integer('members'),
        timeoutMs: fields.integer('timeoutMs'),
      }),
  },
} as const satisfies Record<string, Action>;

export type Route = keyof typeof ACTIONS;

export function actionOf(route: string): Action {
  if (Object.hasOwn(ACTIONS, route)) return ACTIONS[route as Route];
  const routes = Object.keys(ACTIONS).map(routeText).join(', ');
  throw new HttpError(404, `there is no route ${routeText(route)}; there are ${routes}`);
}

export function routeText(route: string): string {
  return route.replace(' ', ' /test/');
}
