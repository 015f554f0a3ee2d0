import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type HostEnvironment, SimWorld, simHost, simNetwork } from '../../sim/index.ts';
import { type Clock, type Network, silentLogger } from '../../src/base/index.ts';
import { MessageType } from '../../src/raft/index.ts';
import { createTransport, type Transport } from '../../src/transport/index.ts';
import { append, batchOf, GROUP, identityOf } from './nodes.ts';

const SECOND_US = 1_000_000;
const PORT = 9_192;
const NODES = [1, 2];

/** A message that node 2 received, with the sender's number of starts. */
interface Received {
  readonly life: number;
  readonly number: number;
}

/**
 * Two nodes. The first continuously sends numbered appends (of up to 20 KB) and heartbeats, and the second records
 * them.
 */
class Scene {
  readonly world: SimWorld;
  readonly appends: Received[] = [];
  readonly heartbeats: Received[] = [];
  readonly states: string[] = [];
  answered = 0;
  private life = 0;
  sentAppends = 0;
  readonly transports = new Map<number, Transport>();

  constructor(seed: number) {
    this.world = new SimWorld(seed, NODES);
    for (const id of NODES) this.world.start(id, (environment) => this.run(environment));
  }

  private async run(environment: HostEnvironment): Promise<void> {
    const { nodeId, clock, random } = environment;
    const identity = identityOf(nodeId, { directoryId: `directory-of-${nodeId}` });
    const transport = createTransport({
      nodeId,
      network: simNetwork(environment),
      clock,
      random,
      logger: silentLogger,
      listen: { host: simHost(nodeId), port: PORT },
      identity: () => identity,
      admit: () => undefined,
    });
    this.transports.set(nodeId, transport);
    transport.setPeers(new Map(NODES.map((id) => [id, { host: simHost(id), port: PORT }])));
    await transport.start();
    if (nodeId === 1) this.send(transport, environment, ++this.life);
    else this.receive(transport);
  }

  private send(transport: Transport, { clock, random }: HostEnvironment, life: number): void {
    transport.onPeer(({ state }) => this.states.push(state));
    let number = 0;
    const turn = (): void => {
      for (let i = 0; i < 2; i++) {
        number++;
        const data = batchOf(61 + Math.floor(random.next() * 20_000), number % 251);
        if (transport.send(GROUP, { ...append(2, number, [data]), term: life })) this.sentAppends++;
        const envelope = { from: 1, to: 2, term: life, readId: 0, sentTick: 0, quiesce: false };
        transport.send(GROUP, { type: MessageType.Heartbeat, ...envelope, commit: number });
      }
      const asked = number % 256;
      transport.call(2, 'echo', Buffer.from([asked]), { timeoutMs: 1_000 }).then(
        (answer) => {
          assert.equal(answer[0], asked);
          this.answered++;
        },
        () => {},
      );
      clock.setTimer(10, turn);
    };
    turn();
  }

  private receive(transport: Transport): void {
    transport.serve('echo', (from, payload) => {
      assert.equal(from, 1);
      return payload;
    });
    transport.onMessage((_group, message) => {
      if (message.type === MessageType.Heartbeat) this.heartbeats.push({ life: message.term, number: message.commit });
      else if (message.type === MessageType.Append) {
        const [entry] = message.entries;
        assert(entry !== undefined && entry.index === message.prevIndex + 1);
        assert(entry.data.equals(batchOf(entry.data.length, message.prevIndex % 251)), 'what arrives is what was sent');
        this.appends.push({ life: message.term, number: message.prevIndex });
      } else assert.fail(`unexpected message ${message.type}`);
    });
  }

  /** Checks that messages arrived in order and none twice. */
  check(): void {
    for (const received of [this.appends, this.heartbeats]) {
      for (let at = 1; at < received.length; at++) {
        const before = received[at - 1]!;
        const after = received[at]!;
        const isLater = after.life > before.life || (after.life === before.life && after.number > before.number);
        assert(isLater, `${after.life}/${after.number} came after ${before.life}/${before.number}`);
      }
    }
  }
}

test('all messages arrive over a stable network', async () => {
  const scene = new Scene(1);
  await scene.world.runFor(3 * SECOND_US);
  scene.check();
  assert(scene.appends.length > 400);
  // The latest messages are still in transit.
  assert(scene.sentAppends - scene.appends.length < 100);
  assert(scene.answered > 150);
  assert.deepEqual(scene.states, ['up']);
});

test('a peer is dead at once when its process ends, and silent when its machine fails', async () => {
  const scene = new Scene(2);
  const { world } = scene;
  await world.runFor(3 * SECOND_US);
  world.kill(2);
  await world.runFor(0.3 * SECOND_US);
  assert.equal(scene.transports.get(1)!.peer(2).state, 'dead');
  world.restart(2);
  await world.runFor(2 * SECOND_US);
  assert.equal(scene.transports.get(1)!.peer(2).state, 'up');
  world.crash(2);
  await world.runFor(1.5 * SECOND_US);
  assert.equal(scene.transports.get(1)!.peer(2).state, 'silent');
  world.restart(2);
  await world.runFor(8 * SECOND_US);
  assert.equal(scene.transports.get(1)!.peer(2).state, 'up');
  scene.check();
});

test('a peer that ends again soon after a restart is detected as quickly', async () => {
  const scene = new Scene(4);
  const { world } = scene;
  await world.runFor(3 * SECOND_US);
  world.kill(2);
  await world.runFor(10 * SECOND_US);
  world.restart(2);
  await world.runFor(0.7 * SECOND_US);
  const { metrics } = scene.transports.get(1)!;
  assert.equal(scene.transports.get(1)!.peer(2).state, 'up');
  world.kill(2);
  await world.runFor(0.3 * SECOND_US);
  assert.equal(scene.transports.get(1)!.peer(2).state, 'dead');
  const attempts = metrics.connectionsOpened;
  await world.runFor(10 * SECOND_US);
  assert(metrics.connectionsOpened - attempts < 40, 'one that stays away is asked for ever more rarely');
});

test('a connection that is silent for long is closed and opened again, because the peer may have moved', async () => {
  const scene = new Scene(3);
  await scene.world.runFor(2 * SECOND_US);
  const { metrics } = scene.transports.get(1)!;
  assert.equal(metrics.connectionsOpened, 3);
  scene.world.network.shut(1, 2);
  scene.world.network.shut(2, 1);
  await scene.world.runFor(2 * SECOND_US);
  assert.equal(metrics.connectionsOpened, 3);
  await scene.world.runFor(2 * SECOND_US);
  assert(metrics.connectionsOpened > 3);
  assert.equal(scene.transports.get(1)!.peer(2).state, 'silent');
});

for (const seed of [11, 12, 13, 14]) {
  test(`messages arrive in order and once, whatever connections and processes do (seed ${seed})`, async () => {
    const scene = new Scene(seed);
    const { world } = scene;
    let state = seed;
    const chance = (bound: number): number => {
      state = (state * 1_103_515_245 + 12_345) % 2 ** 31;
      return Math.floor((state / 2 ** 31) * bound);
    };
    const faults: readonly (() => Promise<void>)[] = [
      async () => {
        world.network.shut(1, 2);
        world.network.shut(2, 1);
        await world.runFor(chance(5 * SECOND_US));
      },
      async () => {
        world.network.shut(1 + chance(2), 1 + chance(2));
        await world.runFor(chance(5 * SECOND_US));
      },
      async () => {
        const node = 1 + chance(2);
        world.crash(node);
        await world.runFor(chance(2 * SECOND_US));
        world.restart(node);
      },
      async () => {
        const node = 1 + chance(2);
        world.kill(node);
        await world.runFor(chance(SECOND_US));
        world.restart(node);
      },
      async () => {
        const machine = world.machine(1 + chance(2));
        machine.pause();
        await world.runFor(chance(4 * SECOND_US));
        machine.resume();
      },
    ];
    for (let round = 0; round < 6; round++) {
      await faults[chance(faults.length)]!();
      world.network.heal();
      await world.runFor(chance(3 * SECOND_US));
      scene.check();
    }
    await world.runFor(20 * SECOND_US);
    const before = scene.appends.length;
    await world.runFor(SECOND_US);
    scene.check();
    assert(scene.appends.length > before + 50, 'after all that they talk again');
    assert.equal(scene.transports.get(1)!.peer(2).state, 'up');
  });
}

/** Limits its connections to `bytesPerMs`. They report room again when everything written has been sent. */
function slowed(network: Network, clock: Clock, bytesPerMs: number): Network {
  return {
    ...network,
    connect(address, events) {
      const connection = network.connect(address, events);
      let freeMs = 0;
      let waiting = 0;
      return {
        remoteAddress: connection.remoteAddress,
        write(bytes, done) {
          const nowMs = clock.monotonicMs();
          freeMs = Math.max(freeMs, nowMs) + bytes.length / bytesPerMs;
          waiting++;
          clock.setTimer(freeMs - nowMs, () => {
            connection.write(bytes, done);
            if (--waiting === 0) events.drain();
          });
          return false;
        },
        close: () => connection.close(),
      };
    },
  };
}

test('a batch arrives over a slow connection although it takes longer than the timeout for silence', async () => {
  const world = new SimWorld(5, NODES);
  const batch = batchOf(12_000_000, 7);
  const arrived: number[] = [];
  for (const id of NODES) {
    world.start(id, async (environment) => {
      const { clock, random } = environment;
      const identity = identityOf(id);
      const transport = createTransport({
        nodeId: id,
        network: slowed(simNetwork(environment), clock, 2_000),
        clock,
        random,
        logger: silentLogger,
        listen: { host: simHost(id), port: PORT },
        identity: () => identity,
        admit: () => undefined,
      });
      transport.onMessage((_group, message) => {
        if (message.type === MessageType.Append) arrived.push(message.entries[0]!.data.length);
      });
      transport.onPeer(({ state }) => {
        if (id === 1 && state === 'up') transport.send(GROUP, append(2, 0, [batch]));
      });
      transport.setPeers(new Map(NODES.map((each) => [each, { host: simHost(each), port: PORT }])));
      await transport.start();
    });
  }
  await world.runFor(8 * SECOND_US);
  assert.deepEqual(arrived, [batch.length]);
});
