import { afterEach, beforeEach, it } from 'node:test';
import { TestNodes } from './nodes.ts';

const MB = 2 ** 20;
const OPTIONS = {
  members: [1, 2, 3, 4, 5],
  settings: {
    'balancer.delay.ms': '500',
    'balancer.node.away.ms': '2000',
    'disk.reserve.bytes': String(8 * MB),
    'log.segment.bytes': String(MB),
    'memory.tail.bytes': String(MB),
    'replica.move.max.bytes.per.second': String(2 * MB),
  },
};

let nodes: TestNodes;
beforeEach(async () => {
  nodes = new TestNodes();
  await nodes.found(OPTIONS.members, OPTIONS);
});
afterEach(() => nodes.close());

function assignment() {
  const { metadata } = nodes.nodes.get(1)!;
  return metadata.state.assignment(metadata.topic('t')!.id, 0)!;
}

async function leaveFree(nodeId: number, bytes: number): Promise<void> {
  nodes.leaveFree(nodeId, bytes);
  await nodes.nodes.get(nodeId)!.logs.space.measure();
}

it('a repair continues on another node if its snapshot no longer fits on its target', async () => {
  await nodes.createTopic('t', [1, 2, 3]);
  await nodes.write('t', 1_024, 16_384);
  await nodes.leader('t')!.deleteRecordsBefore(100);
  await nodes.nodes.get(3)!.kill();
  await nodes.until(() => assignment().target?.includes(4) === true, 'the repair has begun');
  // More than the reserve, but too little for 15 MiB.
  await leaveFree(4, 14 * MB);
  await nodes.until(
    () => assignment().target === undefined && assignment().replicas.includes(5),
    'node 5 has the replica',
  );
});

it('a partition regains its replication factor on another node if the disk of the target fills up', async () => {
  await nodes.createTopic('t', [1, 4]);
  await nodes.write('t', 640, 16_384);
  await nodes.sleep(500);
  await Promise.all([...nodes.nodes.values()].map((node) => node.kill()));
  await nodes.recover([1, 2, 3], () => true);
  await Promise.all([1, 2, 3].map((id) => nodes.restart(id, OPTIONS)));
  await nodes.until(() => assignment().target?.length === 2, 'the repair has begun');
  const full = assignment().target!.find((node) => node !== 1)!;
  await leaveFree(full, 7 * MB);
  await nodes.until(
    () => assignment().target === undefined && assignment().replicas.length === 2,
    'the partition has two replicas',
  );
});

it('a partition regains its replication factor on another node if its snapshot does not fit on the target', async () => {
  await nodes.createTopic('t', [1, 4]);
  await nodes.write('t', 1_024, 16_384);
  await nodes.leader('t')!.deleteRecordsBefore(100);
  await nodes.sleep(500);
  await Promise.all([...nodes.nodes.values()].map((node) => node.kill()));
  await nodes.recover([1, 2, 3], () => true);
  await Promise.all([1, 2, 3].map((id) => nodes.restart(id, OPTIONS)));
  await nodes.until(() => assignment().target?.length === 2, 'the repair has begun');
  const short = assignment().target!.find((node) => node !== 1)!;
  // More than the reserve, but too little for 15 MiB.
  nodes.leaveFree(short, 14 * MB);
  await nodes.nodes.get(short)!.logs.space.measure();
  await nodes.until(
    () => assignment().target === undefined && assignment().replicas.length === 2,
    'the partition has two replicas',
  );
});
