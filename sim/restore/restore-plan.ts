import type { Simplifications } from '../minimize.ts';
import { SeededRandom } from '../random.ts';

export const TOPICS = ['a', 'b'] as const;
export const PRODUCERS = 3;
export type Policy = 'delete' | 'compact' | 'compact,delete';

export interface Shape {
  readonly nodes: number;
  /** Event loops of each node. */
  readonly loops: number;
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
  readonly partitions: Readonly<Record<string, number>>;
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
];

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
  const kinds = weights.flatMap(([kind, weight]) => Array<Action['kind']>(weight).fill(kind));
  const producers = random.pick([[-1], [-1, 0, 1], [-1, 0, 1, 2], [0, 1]]);
  return {
    seed,
    layer: 'restore',
    source: shape(),
    target: shape(),
    partitions: byTopic(() => random.pick([1, 1, 2])),
    policies: byTopic(() => random.pick(POLICIES)),
    copiesBy: random.pick(['interval', 'interval', 'age', 'size']),
    segmentBytes: random.pick([1_200, 1_200, 4_096]),
    transactionProtocol: random.pick([1, 2]),
    isSameStore: random.permille(600),
    endsQuietly: random.permille(600),
    failingRead: random.pick([0, 0, 1, 2, 4]),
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
];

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
