import type { Simplifications } from '../run/minimize.ts';
import { SeededRandom } from '../world/random.ts';
import type { StoreRequest } from './faulty-store.ts';
import type { Moment } from './moments.ts';
import type { Stall } from './stalls.ts';

export const TOPICS = ['a', 'b'] as const;
/** The number of the idempotent producer. Lower ones are transactional. */
export const IDEMPOTENT = 3;
export type Policy = 'delete' | 'compact' | 'compact,delete';

export interface Shape {
  readonly nodes: number;
  /** Event loops of each node. */
  readonly loops: number;
}

/** Settings of the servers of one cluster. */
export type Defaults = Readonly<Record<string, string | number>>;

/** How the source cluster is lost. */
export interface Loss {
  /** `cut`: it keeps running without its store. */
  readonly by: 'power' | 'pause' | 'cut';
  /** It sends these requests to the store first, and is lost before the last one is answered. */
  readonly afterRequests: readonly StoreRequest['kind'][];
  /** When it reaches the store again. */
  readonly returnsAt: Moment | null;
}

export interface EarlyTopicPlan {
  readonly name: string;
  readonly isWritten: 'never' | 'before' | 'when-checked';
  /** From the check until the write. */
  readonly delayMs: number;
  /** Its node is down when the restore begins, if the cluster has another. */
  readonly isLeaderless: boolean;
}

/** A producer that gets its id from the new cluster before the restore has ended. */
export interface EarlyProducer {
  /** Empty: it is idempotent. */
  readonly transactionalId: string;
  readonly startsAt: Moment;
}

interface Place {
  readonly topic: string;
  /** Taken modulo the number of partitions. */
  readonly partition: number;
}

/** One step of a history. Fractions are in thousandths of the partition's offsets. */
export type Action =
  /** `producer` -1 writes without a transaction. A negative key writes a tombstone for its absolute value. */
  | (Place & {
      readonly kind: 'write';
      readonly producer: number;
      readonly keys: readonly number[];
      readonly bytes: number;
    })
  | { readonly kind: 'end'; readonly producer: number; readonly commits: boolean }
  | (Place & { readonly kind: 'delete-records'; readonly fraction: number })
  | (Place & { readonly kind: 'commit'; readonly fraction: number })
  /** Fills segments with one other key, so that compaction runs until tombstones are gone. */
  | (Place & { readonly kind: 'churn' })
  /** Writes one small transaction for each upload, until the objects are merged. A read of the merge stalls. */
  | (Place & { readonly kind: 'trickle'; readonly producer: number; readonly rounds: number; readonly stallMs: number })
  | (Stall & { readonly kind: 'stall' })
  /** All wall clocks advance together. */
  | { readonly kind: 'idle'; readonly days: number }
  /** Sets a short retention for a while. */
  | { readonly kind: 'expire'; readonly topic: string }
  | { readonly kind: 'policy'; readonly topic: string; readonly policy: Policy }
  | { readonly kind: 'recreate'; readonly topic: string }
  | { readonly kind: 'quiet'; readonly forMs: number }
  | { readonly kind: 'kill'; readonly node: number }
  /** `failsAt`: this write to the backup fails first; 0: none. */
  | { readonly kind: 'backup'; readonly topics: readonly string[]; readonly failsAt: number }
  | {
      readonly kind: 'restore-topic';
      readonly topic: string;
      readonly to: 'end' | 'offset' | 'time';
      readonly fraction: number;
    }
  | { readonly kind: 'attach'; readonly topic: string };

/** A history with copies at random points, after which the cluster is lost and everything is restored. */
export interface RestorePlan {
  readonly seed: number;
  readonly layer: 'restore';
  readonly source: Shape;
  readonly target: Shape;
  readonly defaults: { readonly source: Defaults; readonly target: Defaults };
  readonly partitions: Readonly<Record<string, number>>;
  /** A topic has no policy of its own if it is the default. */
  readonly policies: Readonly<Record<string, Policy>>;
  /** What brings records to the store: `remote.copy.interval.ms`, `segment.ms`, or only full segments. */
  readonly copiesBy: 'interval' | 'age' | 'size';
  readonly segmentBytes: number;
  readonly transactionProtocol: 1 | 2;
  /** Whether the restored cluster has the store of the lost one. */
  readonly isSameStore: boolean;
  /** Whether the store had time to get everything before the cluster is lost. */
  readonly endsQuietly: boolean;
  /** This read of a segment fails in the first attempt of each restore; 0: none. */
  readonly failingRead: number;
  readonly loss: Loss;
  readonly earlyTopic: EarlyTopicPlan | null;
  readonly earlyProducers: readonly EarlyProducer[];
  /** During the restore of the cluster. */
  readonly stall: Stall | null;
  /** The days that pass before the new cluster starts to restore, and before its records are read. */
  readonly idleDays: { readonly before: number; readonly after: number };
  readonly withoutDeleted: boolean;
  readonly fetchBytes: number;
  /** The steps, in order; `atMs` only numbers them. */
  readonly faults: readonly (Action & { readonly atMs: number })[];
}

const POLICIES: readonly Policy[] = ['delete', 'delete', 'compact', 'compact,delete'];
const KINDS: readonly (readonly [Action['kind'], weight: number])[] = [
  ['delete-records', 2],
  ['commit', 3],
  ['churn', 3],
  ['expire', 1],
  ['policy', 2],
  ['recreate', 1],
  ['kill', 1],
  ['restore-topic', 2],
  ['attach', 2],
  ['stall', 2],
  ['idle', 1],
];
export const DAY_MS = 86_400_000;
const FINAL_LOSS: Loss = { by: 'power', afterRequests: [], returnsAt: null };

export function makeRestorePlan(seed: number): RestorePlan {
  const random = new SeededRandom(seed, 1);
  const shape = (): Shape => ({ nodes: random.pick([1, 1, 3]), loops: random.pick([1, 1, 2]) });
  const byTopic = <Value>(make: () => Value) => Object.fromEntries(TOPICS.map((topic) => [topic, make()]));
  // Each run leaves some kinds out, so that the others meet more often.
  const weights: (readonly [Action['kind'], number])[] = [
    ['write', 30],
    ['end', random.pick([4, 10])],
    ['quiet', 4],
    ['backup', 4],
    ...KINDS.filter(() => random.permille(600)),
  ];
  const copiesBy = random.pick(['interval', 'interval', 'age', 'size'] as const);
  const segmentBytes = random.pick([1_200, 1_200, 4_096]);
  // Only then does a segment have room for as many objects as are merged.
  if (copiesBy === 'interval' && segmentBytes > 1_200) weights.push(['trickle', 2]);
  const kinds = weights.flatMap(([kind, weight]) => Array<Action['kind']>(weight).fill(kind));
  const producers = random.pick([
    [-1],
    [-1, IDEMPOTENT],
    [-1, 0, 1],
    [-1, 0, 1, 2, IDEMPOTENT],
    [0, 1],
    [0, 1, IDEMPOTENT],
  ]);
  const isSameStore = random.permille(600);
  const days = (): number => random.pick([0, 0, 0, random.between(8, 60)]);
  return {
    seed,
    layer: 'restore',
    source: shape(),
    target: shape(),
    defaults: defaultsOf(random),
    partitions: byTopic(() => random.pick([1, 1, 2])),
    policies: byTopic(() => random.pick(POLICIES)),
    copiesBy,
    segmentBytes,
    transactionProtocol: random.pick([1, 2]),
    isSameStore,
    endsQuietly: random.permille(600),
    failingRead: random.pick([0, 0, 1, 2, 4]),
    loss: isSameStore && random.permille(700) ? returningLoss(random) : FINAL_LOSS,
    earlyTopic: random.permille(550) ? earlyTopicOf(random) : null,
    earlyProducers: ['', '', 't0', 'new']
      .filter(() => random.permille(350))
      .map((transactionalId) => {
        return { transactionalId, startsAt: random.pick(['before', 'before', 'reading', 'planned', 'filling']) };
      }),
    stall: random.permille(300) ? stallOf(random, ['upload', 'store-read', 'store-read'], 12) : null,
    idleDays: { before: days(), after: days() },
    withoutDeleted: random.permille(300),
    fetchBytes: random.pick([1, 600, 1 << 20]),
    faults: Array.from({ length: random.between(20, 90) }, (_, atMs) => ({
      atMs,
      ...actionOf(random.pick(kinds), random, producers),
    })),
  };
}

export const restoreSimplifications: Simplifications<RestorePlan> = [
  (plan) => ({ ...plan, source: { nodes: 1, loops: 1 } }),
  (plan) => ({ ...plan, target: { nodes: 1, loops: 1 } }),
  (plan) => ({ ...plan, failingRead: 0 }),
  (plan) => ({ ...plan, withoutDeleted: false }),
  (plan) => ({ ...plan, defaults: { ...plan.defaults, target: plan.defaults.source } }),
  (plan) => ({ ...plan, loss: FINAL_LOSS }),
  (plan) => ({ ...plan, earlyTopic: null }),
  (plan) => ({ ...plan, earlyProducers: [] }),
  (plan) => ({ ...plan, stall: null }),
  (plan) => ({ ...plan, idleDays: { before: 0, after: 0 } }),
];

/** The old cluster keeps its records for longer than any run. The new one would often delete them at once. */
function defaultsOf(random: SeededRandom): RestorePlan['defaults'] {
  return {
    source: { 'log.retention.ms': random.pick([-1, 3_650 * DAY_MS]), 'log.cleanup.policy': random.pick(POLICIES) },
    target: {
      'log.retention.ms': random.pick([-1, 7 * DAY_MS, 1_000, 1_000, 1_000]),
      'log.retention.bytes': random.pick([-1, -1, 1]),
      'log.cleanup.policy': random.pick(POLICIES),
    },
  };
}

function returningLoss(random: SeededRandom): Loss {
  return {
    by: random.pick(['power', 'pause', 'pause', 'cut']),
    afterRequests: random.pick([[], ['put'], ['put'], ['put', 'list'], ['put', 'list']]),
    returnsAt: random.pick(['watching', 'reading', 'marked', 'filling', 'after', 'after', 'after']),
  };
}

function earlyTopicOf(random: SeededRandom): EarlyTopicPlan {
  return {
    name: random.pick(TOPICS),
    isWritten: random.pick(['never', 'before', 'before', 'when-checked', 'when-checked']),
    delayMs: random.pick([0, 0, 0.1, 0.5]),
    isLeaderless: random.permille(800),
  };
}

function stallOf(random: SeededRandom, kinds: readonly Stall['of'][], skipsMax: number): Stall {
  return { of: random.pick(kinds), skips: random.below(skipsMax), forMs: random.between(1_000, 3_000) };
}

function actionOf(kind: Action['kind'], random: SeededRandom, producers: readonly number[]): Action {
  const topic = random.pick(['a', 'a', 'b']);
  const partition = random.pick([0, 0, 1]);
  const fraction = random.pick([random.below(1_000), random.below(1_000), 1_000]);
  const producer = random.pick(producers);
  switch (kind) {
    case 'write': {
      const keys = Array.from(
        { length: random.pick([1, 1, 3]) },
        () => random.between(1, 6) * random.pick([1, 1, 1, -1]),
      );
      return { kind, topic, partition, producer, keys, bytes: random.pick([0, 100, 250]) };
    }
    case 'end':
      return { kind, producer: Math.max(0, producer), commits: random.permille(650) };
    case 'delete-records':
    case 'commit':
      return { kind, topic, partition, fraction };
    case 'churn':
      return { kind, topic, partition };
    case 'trickle':
      return {
        kind,
        topic,
        partition,
        producer: random.below(IDEMPOTENT),
        rounds: random.pick([6, 7, 7, 7]),
        stallMs: 1_000,
      };
    case 'stall':
      return { kind, ...stallOf(random, ['upload', 'store-read', 'segment-read'], 4) };
    case 'idle':
      return { kind, days: random.between(8, 60) };
    case 'policy':
      return { kind, topic, policy: random.pick(POLICIES) };
    case 'quiet':
      return { kind, forMs: random.pick([300, 1_200, 2_500]) };
    case 'kill':
      return { kind, node: random.below(3) };
    case 'backup':
      return { kind, topics: random.pick([['a'], ['b'], TOPICS, TOPICS]), failsAt: random.pick([0, 0, 0, 1, 2, 3, 5]) };
    case 'restore-topic':
      return { kind, topic, to: random.pick(['end', 'offset', 'offset', 'time']), fraction };
    default:
      return { kind, topic };
  }
}
