import { Broker, type BrokerKind } from '../compat/lib/broker.ts';
import { temporaryDirectory } from '../compat/lib/temporary.ts';
import type { Figures } from './metrics.ts';
import { pause, type Scale, type Scenario, scenarios, warmUp } from './scenarios.ts';
import { residentMegabytes } from './usage.ts';

/** Chronik with other settings than its defaults, under one of the scenarios. Its figures have the prefix `name/`. */
interface Variant {
  readonly name: string;
  readonly scenario: string;
  readonly environment?: Readonly<Record<string, string>>;
  /** The folder in which it has its data. Default: the usual one for temporary files. */
  readonly parent?: string;
}

export const variants: readonly Variant[] = [
  { name: 'unsynced', scenario: 'produce-1k-12p-all', environment: { CHRONIK_WAL_SYNC_ENABLE: 'false' } },
  { name: 'two-loops', scenario: 'requests', environment: { CHRONIK_CORES: '2' } },
  { name: 'in-memory', scenario: 'latency', parent: '/dev/shm' },
];

let current: Broker | undefined;

/** Ends the broker of the current round. */
export async function endSingleRound(): Promise<void> {
  await current?.kill();
}

/** One round of one broker: idle memory, the chosen loads and peak memory, then the chosen variants of Chronik. */
export async function singleRound(
  kind: BrokerKind,
  isChosen: (name: string) => boolean,
  scale: Scale,
  log: (line: string) => void,
): Promise<Figures> {
  const figures = new Map<string, number>();
  const measure = async (broker: Broker, { name, run }: Scenario, prefix = ''): Promise<void> => {
    log(`  ${kind} ${prefix}${name}`);
    for (const [id, figure] of await run(broker, scale)) figures.set(prefix + id, figure);
  };
  const chosen = variants.filter(({ name }) => isChosen(name));
  await withBroker(kind, {}, async (broker) => {
    figures.set('start', broker.startMs);
    await pause(5000 * Math.max(0.2, scale.factor));
    figures.set('memory.idle', residentMegabytes(broker.pid).now);
    await warmUp(broker, scale);
    for (const each of scenarios) {
      if (isChosen(each.name) || chosen.some(({ scenario }) => scenario === each.name)) await measure(broker, each);
    }
    figures.set('memory.peak', residentMegabytes(broker.pid).peak);
  });
  for (const variant of kind === 'chronik' ? chosen : []) {
    await withBroker(kind, variant, async (broker) => {
      await warmUp(broker, { factor: scale.factor / 2 });
      await measure(broker, scenarios.find(({ name }) => name === variant.scenario)!, `${variant.name}/`);
    });
  }
  return figures;
}

async function withBroker(
  kind: BrokerKind,
  { environment = {}, parent }: Pick<Variant, 'environment' | 'parent'>,
  use: (broker: Broker) => Promise<void>,
): Promise<void> {
  const directory = temporaryDirectory('bench', parent);
  try {
    current = await Broker.start({ kind, directory: directory.path, environment });
    await use(current);
  } catch (error) {
    throw new Error(`${kind}: ${(error as Error).message}; its log:\n${current?.logTail(15)}`);
  } finally {
    await current?.kill();
    directory.remove();
  }
}
