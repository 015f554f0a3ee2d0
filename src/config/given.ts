import type { Assignment } from './sources.ts';
import { splitList } from './values.ts';

/**
 * Settings that replace others with the same meaning. A setting overrides them in sources of lower precedence, as it
 * overrides itself there: a flag, for example, those in variables and the file. Within one source, both are kept and
 * the code that reads them decides.
 */
const REPLACES: Readonly<Record<string, readonly string[]>> = {
  listeners: ['kafka.port'],
  'advertised.listeners': ['advertised.addr', 'advertised.port'],
  'data.dir': ['log.dirs', 'log.dir'],
  'log.dirs': ['data.dir', 'log.dir'],
  'log.dir': ['data.dir', 'log.dirs'],
  'log.retention.minutes': ['log.retention.ms'],
  'log.retention.hours': ['log.retention.ms', 'log.retention.minutes'],
  'log.roll.hours': ['log.roll.ms'],
  'log.roll.jitter.hours': ['log.roll.jitter.ms'],
};

/**
 * Extends REPLACES with the settings that identify the node. These override only those in the file, which several nodes
 * may share. A flag and a variable that contradict each other are rejected, because either may be left over from
 * another node.
 */
const REPLACES_IN_FILE: Readonly<Record<string, readonly string[]>> = {
  ...REPLACES,
  'node.id': ['broker.id'],
  'broker.id': ['node.id'],
  'cluster.peers': ['raft.peers'],
  'raft.peers': ['cluster.peers'],
  'raft.addr': ['raft.port'],
};

/** The settings that were given by flags, variables and the file, in this order of precedence. */
export class Given {
  readonly #assignments = new Map<string, Assignment>();
  readonly #ranks = new Map<string, number>();
  readonly #unused: string[] = [];
  #rank = 0;

  /**
   * Adds a source with lower precedence than those added before. If it repeats a setting, the last value counts, in a
   * file the first.
   */
  addBelow(source: 'flags' | 'variables' | 'file' | 'defaults', assignments: readonly Assignment[]): void {
    const replaces = source === 'file' ? REPLACES_IN_FILE : REPLACES;
    this.#rank++;
    const above = new Map(this.#assignments);
    const replacements = [...above.values()].flatMap((winner) =>
      winner.value === '' ? [] : (replaces[winner.setting.name] ?? []).map((name) => [name, winner] as const),
    );
    const replaced = new Map(replacements);
    for (const assignment of assignments) {
      const { name } = assignment.setting;
      if (above.has(name)) continue;
      const winner = replaced.get(name);
      const earlier = this.#assignments.get(name);
      if (winner !== undefined) {
        this.#leaveOut(assignment, winner);
      } else if (earlier !== undefined && source === 'file') {
        this.#leaveOut(assignment, earlier);
      } else {
        if (earlier !== undefined) this.#leaveOut(earlier, assignment);
        this.#assignments.set(name, assignment);
        this.#ranks.set(name, this.#rank);
      }
    }
  }

  /** Gives a setting that was given another value. */
  amend(name: string, value: string): void {
    this.#assignments.set(name, { ...this.#assignments.get(name)!, value });
  }

  #leaveOut(loser: Assignment, winner: Assignment): void {
    if (loser.value === '' || (loser.setting === winner.setting && loser.value === winner.value)) return;
    const shown = ({ setting, label, value }: Assignment): string =>
      setting.type === 'password' ? label : `${label} (${value})`;
    this.#unused.push(`${shown(loser)} is not used: ${shown(winner)} is set and wins.`);
  }

  /** One line for each value that was overridden by another name or by a repetition in the same source. */
  get unused(): readonly string[] {
    return this.#unused;
  }

  /** Whether `name` comes from a source of higher precedence than `other`. */
  outranks(name: string, other: string): boolean {
    return (this.#ranks.get(name) ?? Number.POSITIVE_INFINITY) < (this.#ranks.get(other) ?? Number.POSITIVE_INFINITY);
  }

  has(name: string): boolean {
    return this.text(name) !== null;
  }

  /** Null when the setting was not given or is empty: templates leave unset values empty. */
  text(name: string): string | null {
    return this.#assignments.get(name)?.value || null;
  }

  number(name: string): number | null {
    const value = this.text(name);
    return value === null ? null : Number(value);
  }

  flag(name: string): boolean {
    return this.text(name) === 'true';
  }

  items(name: string): readonly string[] {
    return splitList(this.text(name) ?? '');
  }

  /** The name as the user wrote it, or `name` itself when the setting was not given. */
  label(name: string): string {
    return this.#assignments.get(name)?.label ?? name;
  }

  all(): Iterable<Assignment> {
    return this.#assignments.values();
  }
}
