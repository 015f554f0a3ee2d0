import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { GroupCore } from '../../../src/coordinator/group/core/index.ts';
import { decodeRecord } from '../../../src/coordinator/group/records/codec.ts';
import type { ByRole, OwnedTasks, TaskIds } from '../../../src/coordinator/group/records/streams-model.ts';
import { fc } from '../../support/fast-check.ts';
import { CoreHarness } from '../support/core-harness.ts';
import { APP, listOf, StreamsClient, settle } from '../support/streams-client.ts';

const SESSION_MS = 45_000;
/**
 * Longer than a test: these clients may be silent for most of a session, and so confirm late that they have given up tasks.
 * Real ones do it at once; otherwise they lose the tasks that they still have, too.
 */
const REBALANCE_MS = 86_400_000;
/** Two members share a process, as two threads of one client do. */
const PROCESSES = ['p', 'p', 'q', 'r'];

type Action =
  | { readonly kind: 'heartbeat' | 'lost-answer' | 'silent-heartbeat' | 'leave' | 'crash'; readonly member: number }
  | { readonly kind: 'standbys'; readonly replicas: number }
  | { readonly kind: 'advance'; readonly ms: number }
  | { readonly kind: 'grow' | 'restart' };

const member = fc.integer({ min: 0, max: PROCESSES.length - 1 });

function of<Kind extends Action['kind']>(
  weight: number,
  kind: Kind,
  rest: Readonly<Record<string, fc.Arbitrary<number>>>,
) {
  return { weight, arbitrary: fc.record({ kind: fc.constant(kind), ...rest }) as unknown as fc.Arbitrary<Action> };
}

const actions = fc.oneof(
  of(12, 'heartbeat', { member }),
  of(3, 'lost-answer', { member }),
  of(3, 'silent-heartbeat', { member }),
  of(1, 'leave', { member }),
  of(1, 'crash', { member }),
  of(1, 'standbys', { replicas: fc.integer({ min: 0, max: 2 }) }),
  of(3, 'advance', { ms: fc.integer({ min: 1, max: 20_000 }) }),
  of(1, 'grow', {}),
  of(1, 'restart', {}),
);

/** A client that gives up all its tasks if it gets no response for a session timeout. */
class CarefulClient {
  client: StreamsClient;
  readonly processId: string;
  #lastAnswerMs = 0;
  #incarnation = 0;
  readonly #harness: CoreHarness;
  readonly #name: string;

  constructor(harness: CoreHarness, name: string, processId: string) {
    this.#harness = harness;
    this.#name = name;
    this.processId = processId;
    this.client = this.#newClient();
  }

  get tasks(): ByRole<TaskIds> | undefined {
    return this.#harness.clock.monotonicMs() - this.#lastAnswerMs < SESSION_MS ? this.client.tasks : undefined;
  }

  heartbeat(): void {
    if (this.tasks === undefined) this.restart();
    this.client.heartbeat();
    this.#lastAnswerMs = this.#harness.clock.monotonicMs();
  }

  /** The coordinator receives the heartbeat, but its response is lost. */
  heartbeatWithLostAnswer(): void {
    if (this.client.memberEpoch === 0) this.client.send();
    else this.client.send({ reported: this.client.tasks });
  }

  /** A heartbeat that does not report the tasks, like most. */
  silentHeartbeat(): void {
    if (this.client.memberEpoch === 0) return;
    this.client.heartbeat({ reported: null });
    this.#lastAnswerMs = this.#harness.clock.monotonicMs();
  }

  leave(): void {
    if (this.client.memberEpoch > 0) this.client.send({ memberEpoch: -1 });
    this.restart();
  }

  restart(): void {
    this.#incarnation += 1;
    this.client = this.#newClient();
  }

  #newClient(): StreamsClient {
    const defaults = { processId: this.processId, rebalanceTimeoutMs: REBALANCE_MS };
    return new StreamsClient(this.#harness, `${this.#name}-${this.#incarnation}`, defaults);
  }
}

function run(harness: CoreHarness, clients: readonly CarefulClient[], action: Action): void {
  switch (action.kind) {
    case 'heartbeat':
      clients[action.member]!.heartbeat();
      return;
    case 'lost-answer':
      clients[action.member]!.heartbeatWithLostAnswer();
      return;
    case 'silent-heartbeat':
      clients[action.member]!.silentHeartbeat();
      return;
    case 'leave':
      clients[action.member]!.leave();
      return;
    case 'crash':
      clients[action.member]!.restart();
      return;
    case 'standbys':
      harness.streamsSettings.standbyReplicas = action.replicas;
      return;
    case 'advance':
      harness.advance(action.ms);
      return;
    case 'grow':
      // As an administrator has to do it: all topics of the application at once.
      for (const { name, partitionCount } of [...harness.topics.values()]) harness.topic(name, partitionCount + 1);
      return;
    case 'restart':
      harness.restart();
      return;
  }
}

function assertSafe(clients: readonly CarefulClient[]): void {
  const active = clients.flatMap(({ tasks }) => (tasks === undefined ? [] : listOf(tasks.active)));
  assert.equal(new Set(active).size, active.length, `each task is active once: ${active}`);
  const byProcess = new Map<string, string[]>();
  for (const { tasks, processId } of clients) {
    if (tasks === undefined) continue;
    byProcess.set(processId, [...(byProcess.get(processId) ?? []), ...listOf(tasks.active), ...listOf(tasks.standby)]);
  }
  for (const [process, tasks] of byProcess) {
    assert.equal(new Set(tasks).size, tasks.length, `process ${process} has each task once: ${tasks}`);
  }
}

/** The state that two coordinators with the same log must agree on. */
function facts(core: GroupCore): unknown {
  const group = core.streamsGroup(APP);
  if (group === undefined) return undefined;
  const owned = ({ active, standby, warmup }: ByRole<OwnedTasks>) =>
    [active, standby, warmup].map((tasks) => [...tasks].map(([id, epochs]) => [id, [...epochs].sort()]).sort());
  return {
    epochs: [group.groupEpoch, group.assignmentEpoch, group.assignmentTimestampMs, group.validatedTopologyEpoch],
    topics: [group.metadataHash, group.topology, group.assignmentSettings],
    members: [...group.members.values()]
      .map(({ memberId, facts: said, current }) => ({
        memberId,
        said,
        epochs: [current.memberEpoch, current.previousMemberEpoch, current.state],
        tasks: [owned(current.assigned), owned(current.pendingRevocation)],
      }))
      .sort((a, b) => (a.memberId < b.memberId ? -1 : 1)),
    targets: [...group.targets]
      .map(([memberId, { active, standby }]) => [memberId, listOf(active), listOf(standby)])
      .sort(),
  };
}

describe('Random streams groups', () => {
  it('random streams groups have each task active once, ascending epochs, and the same state after replay', async () => {
    await fc.assert(
      fc.property(fc.array(actions, { minLength: 10, maxLength: 80 }), (list) => {
        const harness = new CoreHarness();
        harness.topic('in', 3);
        const clients = PROCESSES.map((processId, at) => new CarefulClient(harness, `m${at}`, processId));
        // Applies each record as it is written, and so is at every point what a new coordinator would load.
        const replica = harness.replayed();
        let applied = 0;
        let epoch = 0;
        for (const action of list) {
          run(harness, clients, action);
          assertSafe(clients);
          const groupEpoch = harness.core.streamsGroup(APP)?.groupEpoch ?? 0;
          assert.ok(groupEpoch >= epoch, `the group epoch ${groupEpoch} follows ${epoch}`);
          epoch = groupEpoch;
          for (const entry of harness.log.slice(applied)) {
            assert.ok('key' in entry);
            replica.apply(decodeRecord(entry.key, entry.value)!);
          }
          applied = harness.log.length;
          assert.deepEqual(facts(replica), facts(harness.core));
        }
        settleDown(harness, clients);
      }),
      { numRuns: 100 },
    );
  });
});

/** After the last disturbance, the remaining members share all tasks. */
function settleDown(harness: CoreHarness, clients: readonly CarefulClient[]): void {
  for (let round = 0; round < 20; round++) {
    for (const client of clients) client.heartbeat();
    harness.advance(5_000);
  }
  settle(clients.map(({ client }) => client));
  assertSafe(clients);
  const { partitionCount } = harness.topics.get('in')!;
  const count = (role: 'active' | 'standby') => clients.flatMap(({ client }) => client.list(role)).length;
  assert.equal(count('active'), 2 * partitionCount, 'every task has an owner');
  const copies = Math.min(harness.streamsSettings.standbyReplicas, new Set(PROCESSES).size - 1);
  assert.equal(count('standby'), copies * partitionCount, 'every task with state has its copies');
  assert.equal(harness.core.streamsGroup(APP)!.state, 'Stable');
}
