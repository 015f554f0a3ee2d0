import type { GroupState, KafkaClient, PartitionLag } from '../../../client/index.ts';
import { brokerSources, DeadLetterCounts, diagnoseGroup, type Finding, LagHistory } from '../../../diagnosis/index.ts';
import { note, printLine } from '../../output/output.ts';

const SIGNS = { bad: 'PROBLEM', warn: 'WARNING', plain: 'NOTE' };
/** Limit for reading dead letters; higher than the console's, because each run of a command starts from scratch. */
const DEAD_LETTER_BYTES_MAX = 256 * 1024 * 1024;

/** Finds the reasons for lag as the console does. With --watch, each refresh builds on the earlier ones. */
export class GroupFindings {
  readonly #client: KafkaClient;
  readonly #history = new LagHistory();
  readonly #deadLetters: DeadLetterCounts;

  constructor(client: KafkaClient) {
    this.#client = client;
    this.#deadLetters = new DeadLetterCounts(client, DEAD_LETTER_BYTES_MAX);
  }

  /** Returns the findings. On failure, prints a note and returns null, so that the offsets are still shown. */
  async of(
    group: string,
    description: GroupState,
    read: () => Promise<readonly PartitionLag[]>,
  ): Promise<readonly Finding[] | null> {
    try {
      return await this.#find(group, description, await read());
    } catch (error) {
      note(`cannot look for the reasons for lag: ${(error as Error).message}`);
      return null;
    }
  }

  async #find(
    group: string,
    description: GroupState,
    partitions: readonly PartitionLag[],
  ): Promise<readonly Finding[]> {
    const sources = await brokerSources(this.#client, group);
    // Commit times are those of the broker's clock, from which this machine's may differ.
    const reading = { takenMs: sources.timeMs ?? Date.now(), description, partitions };
    if (sources.timeMs === undefined && description.members.length > 0 && partitions.some(({ lag }) => (lag ?? 0) > 0))
      note('this broker reports no commit times and rates: finding stuck or slow consumers takes a minute of --watch');
    const memory = { history: this.#history, deadLetters: this.#deadLetters };
    return (await diagnoseGroup(this.#client, group, reading, sources, memory)).findings;
  }
}

export function printFindings(findings: readonly Finding[] | null): void {
  if (findings === null || findings.length === 0) return;
  printLine();
  for (const { tone, text, advice } of findings) {
    printLine(`${SIGNS[tone]}: ${text}`);
    if (advice !== undefined) printLine(`  ${advice}`);
  }
}
