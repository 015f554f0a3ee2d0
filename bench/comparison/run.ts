import { join } from 'node:path';
import { calibrate } from '../calibration.ts';
import type { Figures } from '../metrics.ts';
import { comeToRest, withCompilerShare } from './costs.ts';
import { Driver } from './driver.ts';
import { clear } from './loads.ts';
import { withProfile } from './profile.ts';
import { type ScenarioResult, thisMachine } from './results.ts';
import { type Series, takeTurns, warmUp } from './rounds.ts';
import { type Load, type Scenario, WARM_UP_SECONDS } from './scenarios.ts';
import { Setup, type SetupName, type Subject } from './setups.ts';
import { BROKERS, type BrokerName, SIDES, type Side } from './sides.ts';

export interface RunOptions {
  readonly sides: readonly Side[];
  /** The older checkout, for the side `before`. */
  readonly before: { readonly program: string; readonly version: string } | undefined;
  readonly rounds: number;
  readonly warmUpRoundsMax: number;
  readonly scale: number;
  /** Multiplies the time that the warm-ups may take. */
  readonly patience: number;
  /** The folder for CPU profiles. */
  readonly profiles: string | undefined;
}

/** V8 compiles the hot code sooner than a JVM, so Chronik's warm-up leaves most of the time to Kafka's. */
const CHRONIK_WARM_UP = { roundsMax: 10, length: 0.4 };
/** Length of the round that precedes the measured ones of a side: its broker has been idle, or had other settings. */
const LEAD_IN_LENGTH = 0.3;

export function showFigures(figures: Figures): string {
  return Object.entries(figures)
    .map(([name, value]) => `${name} ${Number(value.toPrecision(3))}`)
    .join(', ');
}

/** Runs scenarios. The brokers of a setup are started and warmed up once, for all of its scenarios. */
export class Run {
  readonly #options: RunOptions;
  readonly #date = new Date().toISOString();
  readonly #began = performance.now();
  /** Seconds from the start at which the current setup should be done. */
  #due = 0;
  #driver: Driver | undefined;
  #setup: Setup | undefined;
  readonly #subjects = new Map<BrokerName, Subject>();
  #isClosed = false;

  constructor(options: RunOptions) {
    this.#options = options;
  }

  get #elapsed(): number {
    return (performance.now() - this.#began) / 1000;
  }

  readonly log = (line: string): void => {
    console.error(`${new Date(this.#elapsed * 1000).toISOString().slice(11, 19)} ${line}`);
  };

  /** Calls `onResult` after each scenario. A failure is part of the result, and the run continues. */
  async measure(chosen: readonly Scenario[], onResult: (name: string, result: ScenarioResult) => void): Promise<void> {
    const possible = chosen.filter((scenario) => this.#sidesOf(scenario).length > 0);
    for (const [name, group] of Map.groupBy(possible, ({ setup }) => setup)) {
      const calibration = await calibrate(Math.min(1, this.#options.scale));
      const warming = this.#prepare(name, group);
      for (const scenario of group) {
        let outcome: Pick<ScenarioResult, 'sides' | 'error'>;
        try {
          outcome = { sides: await this.#rounds(scenario, await warming) };
        } catch (error) {
          outcome = { sides: {}, error: (error as Error).message };
          await this.#recover(scenario.name, error);
        }
        if (this.#isClosed) return;
        const { scale, before } = this.#options;
        const facts = { run: this.#date, machine: thisMachine(), scale, calibration };
        onResult(scenario.name, { ...facts, ...(before && { before: before.version }), ...outcome });
      }
      for (const { bootstrap } of this.#subjects.values()) await this.#driver?.ask('leave', bootstrap).catch(() => {});
      this.#subjects.clear();
      await this.#setup?.close();
    }
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#driver?.close();
    await this.#setup?.close();
  }

  #sidesOf({ sides }: Scenario): Side[] {
    return sides.filter((side) => this.#options.sides.includes(side));
  }

  /** Starts the brokers and warms them up. Returns the rounds of each load and broker. */
  async #prepare(name: SetupName, group: readonly Scenario[]): Promise<Map<Load, Map<BrokerName, Series>>> {
    const { before, patience, warmUpRoundsMax } = this.#options;
    const warmUntil = this.#due + WARM_UP_SECONDS[name] * patience;
    this.#due = group.reduce((sum, { seconds }) => sum + seconds, warmUntil);
    const uses = (scenario: Scenario, broker: BrokerName): boolean =>
      this.#sidesOf(scenario).some((side) => SIDES[side].broker === broker);
    this.#setup = new Setup(name, this.log);
    for (const broker of BROKERS.filter((each) => group.some((scenario) => uses(scenario, each)))) {
      const program = broker === 'before' ? before!.program : undefined;
      const subject = await this.#setup.start(broker === 'kafka' ? 'kafka' : 'chronik', program);
      this.#subjects.set(broker, subject);
      this.log(`${name}: ${broker} started`);
      await comeToRest(subject);
    }
    const exercises = [...this.#subjects.keys()].flatMap((broker) => {
      const warmed = group.filter((scenario) => scenario.warmUp !== undefined && uses(scenario, broker));
      const own = { ...CHRONIK_WARM_UP, roundsMax: Math.ceil(CHRONIK_WARM_UP.roundsMax * patience) };
      const { roundsMax, length } = broker === 'kafka' ? { roundsMax: warmUpRoundsMax, length: 1 } : own;
      return [...Map.groupBy(warmed, (scenario) => scenario.warmUp!)].map(([load, [first]]) => ({
        load,
        broker,
        settles: load.settles,
        roundsMax: Math.min(roundsMax, warmUpRoundsMax),
        round: (label: string) =>
          this.#round(broker, load.round, length, `${first!.name}, ${label}`).catch(async (error) => {
            // The time limit ends a load that fails again and again, and its measured rounds report that.
            if (this.#isClosed) throw error;
            await this.#recover(`the warm-up of ${first!.name}`, error);
            return { failed: 1 };
          }),
      }));
    });
    const series = await warmUp(exercises, () => this.#elapsed >= warmUntil);
    const warm = new Map<Load, Map<BrokerName, Series>>();
    for (const [at, { load, broker }] of exercises.entries())
      warm.set(load, (warm.get(load) ?? new Map()).set(broker, series[at]));
    return warm;
  }

  async #rounds(scenario: Scenario, warm: Map<Load, Map<BrokerName, Series>>): Promise<ScenarioResult['sides']> {
    const { name, once, warmUp: load } = scenario;
    const { rounds, profiles, warmUpRoundsMax } = this.#options;
    const sides = this.#sidesOf(scenario);
    const round = once ?? load!.round;
    if (once === undefined && warmUpRoundsMax > 0)
      for (const side of sides) await this.#round(side, round, LEAD_IN_LENGTH, `${name}, lead-in`);
    const measured = await takeTurns(sides, once === undefined ? rounds : 1, (side, label) => {
      const measure = (): Promise<Figures> => this.#round(side, round, 1, `${name}, ${label}`);
      const subject = this.#subjects.get(SIDES[side].broker)!;
      if (profiles === undefined || subject.kind === 'kafka') return measure();
      return withProfile(subject, join(profiles, `${name}-${side}.cpuprofile`), measure);
    });
    return Object.fromEntries(
      sides.map((side, at) => {
        const warmed = load && warm.get(load)!.get(SIDES[side].broker);
        return [side, { warmUp: [], ...warmed, measured: measured[at] }];
      }),
    );
  }

  async #round(side: Side, round: Load['round'], length: number, label: string): Promise<Figures> {
    if (this.#isClosed) throw new Error('the run was interrupted');
    const { broker, topicSettings } = SIDES[side];
    const subject = this.#subjects.get(broker)!;
    // The buffers of 16 producers take up to 512 MB.
    this.#driver ??= new Driver('2G');
    const context = { subject, topicSettings, driver: this.#driver, scale: this.#options.scale * length };
    const figures = await withCompilerShare(subject, () => round(context));
    this.log(`  ${side.padEnd(8)} ${label}: ${showFigures(figures)}`);
    return figures;
  }

  /** Keeps the brokers, which are warm, and removes what the failed round has left. The clients are replaced if they fail. */
  async #recover(what: string, error: unknown): Promise<void> {
    if (this.#isClosed) return;
    this.log(`${what} FAILED: ${(error as Error).message}`);
    for (const [broker, subject] of this.#subjects) {
      console.error(`the log of ${broker}:\n${subject.logTail()}`);
      try {
        if (this.#driver !== undefined) await clear({ subject, driver: this.#driver, scale: 1 });
      } catch {
        this.#driver?.close();
        this.#driver = undefined;
      }
    }
  }
}
