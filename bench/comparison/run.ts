import type { BrokerKind } from '../../test/support/system/broker.ts';
import { calibrate } from '../calibration.ts';
import type { Figures } from '../metrics.ts';
import { comeToRest, withCompilerShare } from './costs.ts';
import { Driver } from './driver.ts';
import { type Context, clear, produce } from './loads.ts';
import { type ScenarioResult, thisMachine } from './results.ts';
import { runRounds } from './rounds.ts';
import type { Scenario } from './scenarios.ts';
import { Setup, type Subject } from './setups.ts';

export interface RunOptions {
  readonly kinds: readonly BrokerKind[];
  readonly rounds: number;
  readonly warmUpRoundsMax: number;
  readonly scale: number;
  /** Multiplies the time that each scenario may take. */
  readonly patience: number;
}

export function showFigures(figures: Figures): string {
  return Object.entries(figures)
    .map(([name, value]) => `${name} ${Number(value.toPrecision(3))}`)
    .join(', ');
}

/** Runs scenarios one after the other. Brokers and clients stay up for as long as the next scenario can use them. */
export class Run {
  readonly #options: RunOptions;
  readonly #began = performance.now();
  /** Seconds from the start at which the current scenario should end. Time that one leaves goes to the next. */
  #due = 0;
  #driver: Driver | undefined;
  #setup: Setup | undefined;
  #subjects: Subject[] = [];
  #calibration: Figures | undefined;

  constructor(options: RunOptions) {
    this.#options = options;
  }

  get #elapsed(): number {
    return (performance.now() - this.#began) / 1000;
  }

  readonly log = (line: string): void => {
    console.error(`${new Date(this.#elapsed * 1000).toISOString().slice(11, 19)} ${line}`);
  };

  /** A failure is part of the result. The next scenario then gets new brokers and clients. */
  async measure(scenario: Scenario): Promise<ScenarioResult> {
    const began = this.#elapsed;
    this.#due += scenario.seconds * this.#options.patience;
    this.log(`${scenario.name}: ${scenario.title}`);
    let outcome: Pick<ScenarioResult, 'brokers' | 'error'>;
    try {
      outcome = { brokers: await this.#rounds(scenario) };
    } catch (error) {
      outcome = { brokers: {}, error: (error as Error).message };
      this.log(`${scenario.name} FAILED: ${outcome.error}`);
      for (const subject of this.#subjects) console.error(`the log of ${subject.kind}:\n${subject.logTail()}`);
      await this.close();
    }
    return {
      date: new Date().toISOString().slice(0, 10),
      machine: thisMachine(),
      scale: this.#options.scale,
      seconds: Math.round(this.#elapsed - began),
      ...(this.#calibration === undefined ? {} : { calibration: this.#calibration }),
      ...outcome,
    };
  }

  async close(): Promise<void> {
    this.#driver?.close();
    this.#driver = undefined;
    await this.#closeSetup();
  }

  async #closeSetup(): Promise<void> {
    for (const { bootstrap } of this.#subjects.splice(0)) await this.#driver?.ask('leave', bootstrap);
    await this.#setup?.close();
    this.#setup = undefined;
  }

  /** Compiles the producer's code against a broker of its own, so that a cold client does not slow the first rounds. */
  async #startDriver(): Promise<Driver> {
    const driver = new Driver();
    this.#driver = driver;
    if (this.#options.warmUpRoundsMax === 0) return driver;
    this.#setup = new Setup('new node', this.log);
    const subject = await this.#setup.start('chronik');
    this.#subjects = [subject];
    for (let round = 0; round < 3; round++)
      await produce({ subject, driver, scale: this.#options.scale }, { megabytes: 200 });
    await this.#closeSetup();
    return driver;
  }

  async #rounds(scenario: Scenario): Promise<ScenarioResult['brokers']> {
    const { kinds, scale, warmUpRoundsMax } = this.#options;
    const driver = this.#driver ?? (await this.#startDriver());
    const contexts = new Map<BrokerKind, Context>();
    if (this.#setup?.name === scenario.setup) {
      for (const subject of this.#subjects) await clear({ subject, driver, scale });
    } else {
      await this.#closeSetup();
      this.#calibration = await calibrate(Math.min(1, scale));
      const setup = new Setup(scenario.setup, this.log);
      this.#setup = setup;
      for (const kind of kinds) {
        const subject = await setup.start(kind);
        this.#subjects.push(subject);
        this.log(`  ${kind.padEnd(7)} started`);
        await comeToRest(subject);
      }
    }
    for (const subject of this.#subjects) {
      const context = { subject, driver, scale };
      contexts.set(subject.kind, context);
      if (scenario.prepare === undefined) continue;
      await scenario.prepare(context);
      this.log(`  ${subject.kind.padEnd(7)} prepared`);
      await comeToRest(subject);
    }
    const roundsMax = scenario.settles.length === 0 ? 1 : (scenario.sustained?.rounds ?? Number.POSITIVE_INFINITY);
    return runRounds({
      kinds,
      settles: scenario.settles,
      warmUpRoundsMax,
      rounds: Math.min(this.#options.rounds, roundsMax),
      length: scenario.sustained?.length ?? 1,
      secondsLeft: () => this.#due - this.#elapsed,
      round: async (kind, length, label) => {
        const context = { ...contexts.get(kind)!, scale: scale * length };
        const figures = await withCompilerShare(context.subject, () => scenario.round(context));
        this.log(`  ${kind.padEnd(7)} ${label}: ${showFigures(figures)}`);
        return figures;
      },
    });
  }
}
