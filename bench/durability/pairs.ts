/** What is compared: pairs of settings, on sides, under loads. */
import type { Metric } from '../comparison/scenarios.ts';

export const PAIR_NAMES = ['defaults', 'sync', 'no-sync', 'limit'] as const;
export type PairName = (typeof PAIR_NAMES)[number];
export const SIDES = ['chronik', 'before', 'kafka'] as const;
export type Side = (typeof SIDES)[number];
export const LOAD_NAMES = ['one', 'many', 'rate', 'backlog'] as const;
export type LoadName = (typeof LOAD_NAMES)[number];

export const PAIR_TITLES: Readonly<Record<PairName, string>> = {
  defaults: 'defaults (only Chronik syncs)',
  sync: 'both sync',
  'no-sync': 'neither syncs',
  limit: "the client's limit",
};

/** A server with its settings. Pairs share them: each broker's default is part of two pairs, and is measured once. */
export interface Variant {
  readonly side: Side | 'sink';
  readonly syncs: boolean;
}

export function variantOf(pair: PairName, side: Side, load: LoadName): Variant | undefined {
  if (pair === 'limit' && (!LOADS[load].isProduce || side === 'before')) return undefined;
  if (side === 'kafka') return { side, syncs: pair === 'sync' };
  return pair === 'limit' ? { side: 'sink', syncs: false } : { side, syncs: pair !== 'no-sync' };
}

export function isSame(one: Variant, other: Variant | undefined): boolean {
  return one.side === other?.side && one.syncs === other.syncs;
}

export interface Figure extends Metric {
  readonly title: string;
  readonly better: 'higher' | 'lower';
}

interface Load {
  readonly title: string;
  readonly partitions: number;
  readonly producers: number;
  readonly keyed: boolean;
  /** Whether it only produces, as fast as it can. */
  readonly isProduce: boolean;
  readonly figures: Readonly<Record<string, Figure>>;
}

/** MB/s. Low enough for three JVMs on two cores, and for a Kafka that syncs every batch. */
export const RATE = 3;

const PRODUCE_FIGURES: Load['figures'] = {
  throughput: { title: 'throughput', unit: 'MB/s', digits: 0, better: 'higher' },
  cpu: { title: 'CPU', unit: 's/GB', digits: 2, better: 'lower' },
  written: { title: 'written to disk', unit: 'bytes per byte', digits: 2, better: 'lower' },
};

export const LOADS: Readonly<Record<LoadName, Load>> = {
  one: {
    title: '1 producer, 6 partitions',
    partitions: 6,
    producers: 1,
    keyed: false,
    isProduce: true,
    figures: PRODUCE_FIGURES,
  },
  many: {
    title: '16 producers with keys, 48 partitions',
    partitions: 48,
    producers: 16,
    keyed: true,
    isProduce: true,
    figures: PRODUCE_FIGURES,
  },
  rate: {
    title: `${RATE} MB/s, 1 producer, 1 consumer, 6 partitions`,
    partitions: 6,
    producers: 1,
    keyed: false,
    isProduce: false,
    figures: { p99: { title: 'end-to-end p99', unit: 'ms', digits: 1, better: 'lower' } },
  },
  backlog: {
    title: 'a backlog read from disk while 4 producers write',
    partitions: 6,
    producers: 4,
    keyed: false,
    isProduce: false,
    figures: {
      reading: { title: 'read', unit: 'MB/s', digits: 0, better: 'higher' },
      throughput: { title: 'produced', unit: 'MB/s', digits: 0, better: 'higher' },
    },
  },
};
