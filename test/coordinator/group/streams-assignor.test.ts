import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { assignTasks } from '../../../src/coordinator/group/core/streams/assignor/index.ts';
import type { TaskAssignmentInput } from '../../../src/coordinator/group/core/streams/assignor/types.ts';
import type { ByRole, TaskIds } from '../../../src/coordinator/group/records/streams-model.ts';
import { fc } from '../../support/fast-check.ts';
import { listOf } from '../support/streams-client.ts';

type Result = ReadonlyMap<string, ByRole<TaskIds>>;

const NONE: ByRole<TaskIds> = { active: new Map(), standby: new Map(), warmup: new Map() };

interface Shape {
  /** The process of each member. */
  readonly processes: readonly string[];
  readonly subtopologies: readonly { readonly taskCount: number; readonly isStateful: boolean }[];
  readonly standbyReplicas: number;
}

function inputOf(shape: Shape, previous: Result = new Map(), zones = false): TaskAssignmentInput {
  return {
    members: shape.processes.map((processId, at) => ({
      memberId: `m${at}`,
      processId,
      clientTags: zones ? [{ key: 'zone', value: processId < 'c' ? 'x' : 'y' }] : [],
      previous: previous.get(`m${at}`) ?? NONE,
      restored: [],
    })),
    subtopologies: new Map(shape.subtopologies.map((subtopology, at) => [String(at), subtopology])),
    standbyReplicas: shape.standbyReplicas,
    rackTags: zones ? ['zone'] : [],
  };
}

const shapes: fc.Arbitrary<Shape> = fc.record(
  {
    processes: fc.array(fc.constantFrom('a', 'b', 'c', 'd'), { minLength: 1, maxLength: 7 }),
    subtopologies: fc.array(
      fc.record({ taskCount: fc.integer({ min: 1, max: 9 }), isStateful: fc.boolean() }, { noNullPrototype: true }),
      { minLength: 1, maxLength: 4 },
    ),
    standbyReplicas: fc.integer({ min: 0, max: 2 }),
  },
  { noNullPrototype: true },
);

function spread(counts: readonly number[]): number {
  return Math.max(...counts) - Math.min(...counts);
}

function assertValid(shape: Shape, result: Result): void {
  const all = [...result.values()];
  const stateful = new Set(shape.subtopologies.flatMap(({ isStateful }, at) => (isStateful ? [String(at)] : [])));
  const wanted = shape.subtopologies.flatMap(({ taskCount }, at) =>
    Array.from({ length: taskCount }, (_, partition) => `${at}_${partition}`),
  );
  assert.deepEqual(all.flatMap(({ active }) => listOf(active)).sort(), wanted.sort(), 'each task is active once');
  assert.ok(spread(all.map(({ active }) => listOf(active).length)) <= 1, 'active tasks are balanced');
  const withState = all.map(({ active }) => listOf(active).filter((task) => stateful.has(task.split('_')[0]!)).length);
  assert.ok(spread(withState) <= 1, 'tasks with state are balanced');

  const processes = new Set(shape.processes);
  const copies = Math.min(shape.standbyReplicas, processes.size - 1);
  const standbys = all.flatMap(({ standby }) => listOf(standby));
  for (const task of wanted) {
    const expected = stateful.has(task.split('_')[0]!) ? copies : 0;
    assert.equal(standbys.filter((standby) => standby === task).length, expected, `copies of ${task}`);
  }
  for (const process of processes) {
    const tasks = shape.processes.flatMap((processId, at) => {
      const { active, standby } = result.get(`m${at}`)!;
      return processId === process ? [...listOf(active), ...listOf(standby)] : [];
    });
    assert.equal(new Set(tasks).size, tasks.length, 'a process has each task once');
  }
}

describe('Streams assignor', () => {
  it('random groups get each task once, balanced, with copies on other processes', async () => {
    await fc.assert(fc.property(shapes, (shape) => assertValid(shape, assignTasks(inputOf(shape)))));
  });

  it('an assignment does not change without a reason', async () => {
    await fc.assert(
      fc.property(shapes, (shape) => {
        const first = assignTasks(inputOf(shape));
        const second = assignTasks(inputOf(shape, first));
        for (const [memberId, { active }] of first) assert.deepEqual(second.get(memberId)!.active, active);
      }),
    );
  });

  it('a member that joins or leaves moves no more active tasks than the balance needs', async () => {
    await fc.assert(
      fc.property(shapes, shapes, (shape, { processes }) => {
        // The state of tasks does not matter here: tasks with and without state are balanced separately.
        const uniform = { ...shape, subtopologies: shape.subtopologies.map((each) => ({ ...each, isStateful: true })) };
        const first = assignTasks(inputOf(uniform));
        const next = { ...uniform, processes };
        const second = assignTasks(inputOf(next, first));
        assertValid(next, second);
        const total = uniform.subtopologies.reduce((sum, { taskCount }) => sum + taskCount, 0);
        const share = Math.floor(total / processes.length);
        const before = processes.map((_, at) => listOf(first.get(`m${at}`)?.active ?? new Map()));
        const extras = Math.min(total % processes.length, before.filter((tasks) => tasks.length > share).length);
        const possible = before.reduce((sum, tasks) => sum + Math.min(tasks.length, share), extras);
        const kept = before.flatMap((tasks, at) => {
          const now = new Set(listOf(second.get(`m${at}`)!.active));
          return tasks.filter((task) => now.has(task));
        });
        assert.equal(kept.length, possible);
      }),
    );
  });

  it('the member with the most of its state gets a task whose owner is gone', () => {
    const input = inputOf({
      processes: ['a', 'b', 'c'],
      subtopologies: [{ taskCount: 1, isStateful: true }],
      standbyReplicas: 0,
    });
    const restored = (offset: number) => [{ subtopologyId: '0', partition: 0, offset }];
    const [a, b, c] = input.members;
    const members = [a!, { ...b!, restored: restored(5) }, { ...c!, restored: restored(9) }];
    assert.deepEqual(listOf(assignTasks({ ...input, members }).get('m2')!.active), ['0_0']);
  });

  it('copies are in another zone if there is one', async () => {
    await fc.assert(
      fc.property(shapes, (shape) => {
        const uneven = { ...shape, processes: ['a', 'b', 'c', ...shape.processes], standbyReplicas: 1 };
        const result = assignTasks(inputOf(uneven, new Map(), true));
        assertValid(uneven, result);
        const zonesOf = (task: string, role: 'active' | 'standby') =>
          uneven.processes.flatMap((process, at) =>
            listOf(result.get(`m${at}`)![role]).includes(task) ? [process < 'c' ? 'x' : 'y'] : [],
          );
        for (const { standby } of result.values()) {
          for (const task of listOf(standby)) assert.notDeepEqual(zonesOf(task, 'standby'), zonesOf(task, 'active'));
        }
      }),
    );
  });

  it('a large group is assigned in little work', () => {
    const processes = Array.from({ length: 1000 }, (_, at) => `p${at >> 1}`);
    const shape = { processes, subtopologies: [{ taskCount: 9_999, isStateful: true }], standbyReplicas: 1 };
    const first = assignTasks(inputOf(shape));
    const loads = [...first.values()].map(({ active, standby }) => listOf(active).length + listOf(standby).length);
    assert.ok(spread(loads) <= 2, `loads differ by ${spread(loads)}`);
  });
});
