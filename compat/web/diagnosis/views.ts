// The lag of all groups, as each interface shows it. Groups without a known lag are left out.
import { join } from 'node:path';
import type { GroupDetails, GroupsAnswer, TopicsAnswer } from '../../../src/web/console/responses.ts';
import { repositoryRoot } from '../../../test/support/system/paths.ts';
import { kafkaTool, runProgram } from '../../../test/support/system/tools.ts';

type Lags = ReadonlyMap<string, number>;

function sums(rows: readonly (readonly [group: string, lag: number | null])[]): Lags {
  const lags = new Map<string, number>();
  for (const [group, lag] of rows) if (lag !== null) lags.set(group, (lags.get(group) ?? 0) + lag);
  return lags;
}

export class Views {
  readonly #port: number;

  constructor(kafkaPort: number) {
    this.#port = kafkaPort;
  }

  list(): Promise<GroupsAnswer> {
    return this.#web('/_api/groups?limit=1000');
  }

  page(group: string): Promise<GroupDetails> {
    return this.#web(`/_api/groups/${group}`);
  }

  async command<Result>(...words: string[]): Promise<Result> {
    const parameters = [...words, '--json', '-b', `localhost:${this.#port}`];
    const { code, output } = await runProgram(join(repositoryRoot, 'bin', 'chronik'), parameters);
    if (code !== 0) throw new Error(`chronik ${words.join(' ')} ended with ${code}:\n${output}`);
    return JSON.parse(output) as Result;
  }

  async kafkaLags(): Promise<Lags> {
    const output = await kafkaTool(`localhost:${this.#port}`, 'consumer.group.ConsumerGroupCommand', [
      '--describe',
      '--all-groups',
    ]);
    // GROUP TOPIC PARTITION CURRENT-OFFSET LOG-END-OFFSET LAG
    const rows = output.matchAll(/^(\S+) +\S+ +\d+ +\d+ +\d+ +(\d+) /gm);
    return sums([...rows].map(([, group, lag]) => [group!, Number(lag)]));
  }

  /** By the name of the interface. Each topic has one group, of the same name. */
  async ownLags(groups: readonly string[]): Promise<Record<string, Lags>> {
    type Rows = { readonly group: string; readonly lag: number | null }[];
    const ofRows = (rows: Rows): Lags => sums(rows.map(({ group, lag }) => [group, lag]));
    const metrics = await (await fetch(`http://localhost:${this.#port + 1_000}/metrics`)).text();
    const series = metrics.matchAll(/^chronik_group_lag_records\{group="([^"]+)".* (\d+)$/gm);
    const { topics } = await this.#web<TopicsAnswer>('/_api/topics?limit=1000');
    const query = 'select group_id as "group", lag from chronik.lag';
    const { rows } = await this.#web<{ rows: Rows }>('/_sql', { query, timeout_secs: 120 });
    const pages = await Promise.all(groups.map((group) => this.page(group)));
    return {
      'the list of groups': ofRows((await this.list()).groups),
      "the group's page": sums(pages.map(({ group, totalLag }) => [group, totalLag])),
      'the list of topics': sums(topics.map(({ name, lagMax }) => [name, lagMax])),
      'chronik group list': ofRows(await this.command('group', 'list')),
      'chronik.lag': ofRows(rows),
      'the metric': sums([...series].map(([, group, lag]) => [group!, Number(lag)])),
    };
  }

  async #web<Result>(path: string, body?: object): Promise<Result> {
    const post = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
    const response = await fetch(`http://localhost:${this.#port + 2_000}${path}`, body === undefined ? {} : post);
    if (!response.ok) throw new Error(`${path}: ${response.status} ${await response.text()}`);
    return (await response.json()) as Result;
  }
}
