import { join } from 'node:path';
import type { Cluster, ClusterNode } from '../../../test/support/system/cluster.ts';
import { equal, until } from '../../../test/support/system/expect.ts';
import { repositoryRoot } from '../../../test/support/system/paths.ts';
import { unpackRelease } from '../../../test/support/system/releases.ts';
import { runProgram } from '../../../test/support/system/tools.ts';
import { restart } from './failover.ts';
import type { Scenario } from './scenario.ts';

const RELEASE = '0.7.0';
const TOPIC = 'tickets';
const WEB_PORT_DISTANCE = 2000;

/** The last line of a streamed search. */
interface Answer {
  readonly is_complete: boolean;
  readonly progress: { readonly indexed_records: number };
  readonly hits: { readonly total: { readonly value: number } };
  readonly aggregations: { readonly ids: { readonly value: number } };
}

const isRefund = (id: number): boolean => id % 101 === 0;

async function chronik(cluster: Cluster, line: string, input = ''): Promise<void> {
  const parameters = [...line.split(' '), '-b', cluster.bootstrap];
  const { code, output } = await runProgram(join(repositoryRoot, 'bin', 'chronik'), parameters, { input });
  equal(code, 0, `exit code of ${line} (${output})`);
}

async function refunds({ address }: ClusterNode): Promise<Answer> {
  const query = { match: { note: 'refund' } };
  const url = `http://${address.host}:${address.kafkaPort + WEB_PORT_DISTANCE}/${TOPIC}/_search?stream=true`;
  const response = await fetch(url, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ query, aggs: { ids: { sum: { field: 'id' } } }, size: 0, track_total_hits: true }),
  });
  const text = await response.text();
  equal(response.status, 200, `status of a search on node ${address.id} (${text})`);
  return JSON.parse(text.trimEnd().split('\n').at(-1)!) as Answer;
}

export const searchUpgrade: Scenario = {
  shows: `three nodes with the search indexes of ${RELEASE} go to this release, back and forward: every answer is right`,
  chronikOnly: true,
  run: async (stage) => {
    const older = unpackRelease(RELEASE, join(stage.directory, RELEASE));
    const cluster = await stage.plan();
    for (const node of cluster.nodes) node.program = older;
    await cluster.launch();
    await chronik(cluster, `topic create ${TOPIC} --partitions 3 --config searchable=true`);

    let written = 0;
    const write = async (count: number): Promise<void> => {
      const ids = Array.from({ length: count }, (_, at) => written + at);
      const lines = ids.map(
        (id) => `${JSON.stringify({ id, note: isRefund(id) ? 'wants a refund' : 'says thanks' })}\n`,
      );
      await chronik(cluster, `produce ${TOPIC}`, lines.join(''));
      written += count;
    };
    /** Returns how many records the answer took from the index. */
    const search = async (node: ClusterNode): Promise<number> => {
      const ids = Array.from({ length: written }, (_, id) => id).filter(isRefund);
      const { is_complete, hits, aggregations, progress } = await refunds(node);
      equal(
        [is_complete, hits.total.value, aggregations.ids.value],
        [true, ids.length, ids.reduce((sum, id) => sum + id)],
        `completeness, hits and the sum of their ids on node ${node.id}`,
      );
      return progress.indexed_records;
    };
    const allIndexed = async (when: string): Promise<void> => {
      for (const node of cluster.nodes)
        await until(120_000, `node ${node.id} uses its index ${when}`, async () => (await search(node)) >= written);
    };

    await write(20_000);
    await allIndexed('before the upgrade');
    for (const [round, program] of [undefined, older, undefined].entries()) {
      for (const replaced of cluster.nodes) {
        replaced.program = program;
        await Promise.all([restart(replaced, cluster), write(2000)]);
        for (const node of cluster.nodes) await search(node);
      }
      await allIndexed(`after round ${round}`);
    }
    stage.tell(`${written} records`);
  },
};
