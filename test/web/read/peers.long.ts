import assert from 'node:assert/strict';
import { globSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { serialize } from 'node:v8';
import { silentLogger, version } from '../../../src/base/index.ts';
import { parseServerOptions } from '../../../src/config/index.ts';
import { type Server, startServer } from '../../../src/server/index.ts';
import { freePort } from '../../support/free-port.ts';
import { eventually } from '../../support/patience.ts';
import { runInProcess } from '../../support/run-command.ts';

const [PARTITIONS, EACH] = [4, 3_000];
/** The nodes that serve searches. The partition of the fourth is scanned, unless it has another replica. */
const ASKED = [0, 1, 2];
const folder = mkdtempSync(join(tmpdir(), 'chronik-peers-'));
const nodes: { id: number; kafka: number; secured: number; raft: number; web: number }[] = [];
let servers: Server[] = [];

async function admin(words: string, input = ''): Promise<void> {
  const result = await runInProcess([...words.split(' '), '--bootstrap', `127.0.0.1:${nodes[0]!.kafka}`], { input });
  assert.equal(result.code, 0, result.stderr);
}

before(async () => {
  for (const id of [1, 2, 3, 4])
    nodes.push({
      id,
      kafka: await freePort(),
      secured: await freePort(),
      raft: await freePort(),
      web: await freePort(),
    });
  const peers = nodes.map(({ kafka, raft }) => `127.0.0.1:${kafka}:${raft}`).join(',');
  servers = await Promise.all(
    nodes.map(({ id, kafka, secured, web }) => {
      const environment = { CHRONIK_CLUSTER_ENABLED: 'true', CHRONIK_NODE_ID: `${id}`, CHRONIK_CLUSTER_PEERS: peers };
      const settings = [
        `listeners=PLAINTEXT://127.0.0.1:${kafka},SASL_PLAINTEXT://127.0.0.1:${secured}`,
        'sasl.enabled.mechanisms=PLAIN',
        'listener.name.sasl_plaintext.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required user_ada="secret" user_eve="secret";',
        'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
        'super.users=User:ANONYMOUS',
        'sql.niceness=0',
      ].flatMap((each) => ['--set', each]);
      const args = `--bind-addr 127.0.0.1 --metrics-port -1 --search-port ${id === 4 ? -1 : web} --data-dir`.split(' ');
      const command = parseServerOptions(
        [...settings, ...args, join(folder, `${id}`), 'standalone'],
        environment,
        () => '',
      );
      assert.ok(command.kind === 'run');
      return startServer(command.options, { logger: silentLogger, onFatal: assert.fail });
    }),
  );
  await eventually(
    () => admin('acl add --principal User:ada --operation Read --topic single double').then(() => true),
    'the ACL',
  );
  await admin('acl add --principal User:eve --operation Describe --topic single');
  for (const [topic, replicas] of [
    ['single', 1],
    ['double', 2],
  ] as const) {
    await admin(`topic create ${topic} -p ${PARTITIONS} -r ${replicas} --config searchable=true`);
    for (let partition = 0; partition < PARTITIONS; partition++) {
      const lineOf = (n: number): string =>
        JSON.stringify({ n, text: `word${n % 10} ${'more '.repeat(n % 4)}`, level: `l${n % 3}` });
      const lines = Array.from({ length: EACH }, (_, at) => lineOf(partition * EACH + at));
      await admin(`produce ${topic} --partition ${partition}`, `${lines.join('\n')}\n`);
    }
  }
});

after(async () => {
  await Promise.all(servers.map((server) => server.stop()));
  rmSync(folder, { recursive: true, force: true });
});

async function search(node: number, topic: string, body: object, user = 'ada') {
  const response = await fetch(`http://127.0.0.1:${nodes[node]!.web}/${topic}/_search?stream=true`, {
    method: 'POST',
    headers: { 'content-type': 'application/json', authorization: `Basic ${btoa(`${user}:secret`)}` },
    body: JSON.stringify({ track_total_hits: true, ...body }),
  });
  return { status: response.status, ...JSON.parse((await response.text()).trim().split('\n').at(-1)!) };
}

const isFromParts = ({ progress }: { progress?: { indexed_records: number } }, partitions = ASKED.length): boolean =>
  progress?.indexed_records === partitions * EACH;

test('each node answers from the parts of all nodes, with the hits that a user may read', async () => {
  for (const node of ASKED)
    await eventually(async () => isFromParts(await search(node, 'single', { size: 0 })), 'the parts');
  const query = { match: { text: 'word7' } };
  const aggs = {
    by: { terms: { field: 'level.keyword' } },
    sum: { sum: { field: 'n' } },
    kinds: { cardinality: { field: 'text.keyword' } },
  };
  for (const node of ASKED) {
    const answer = await search(node, 'single', { query, aggs, size: 2, sort: [{ n: 'desc' }] });
    const { hits, aggregations } = answer;
    assert.ok(isFromParts(answer));
    assert.deepEqual(
      [hits.total.value, hits.hits.map(({ sort }: { sort: number[] }) => sort[0])],
      [1_200, [11_997, 11_987]],
    );
    assert.match(JSON.stringify(hits.hits[0]._source), /word7/);
    assert.deepEqual(
      aggregations.by.buckets,
      [0, 1, 2].map((level) => ({ key: `l${level}`, doc_count: 400 })),
    );
    assert.deepEqual([aggregations.sum.value, aggregations.kinds.value], [(1_200 * (7 + 11_997)) / 2, 2]);
  }
  const scored = await Promise.all(ASKED.map((node) => search(node, 'single', { query, sort: ['_score'], size: 400 })));
  assert.ok(scored.every((each) => isFromParts(each)));
  for (const { hits } of scored) assert.deepEqual(hits, scored[0].hits);
});

async function sql(query: string, user = 'ada') {
  const response = await fetch(`http://127.0.0.1:${nodes[0]!.web}/_sql`, {
    method: 'POST',
    headers: { 'content-type': 'application/json', authorization: `Basic ${btoa(`${user}:secret`)}` },
    body: JSON.stringify({ query, format: 'events', timeout_secs: 100 }),
  });
  const text = await response.text();
  const all = (name: string) =>
    text
      .trim()
      .split('\n')
      .flatMap((line) => JSON.parse(line)[name] ?? []);
  return { text, rows: all('rows').map(String), progress: all('progress').at(-1) };
}

test('SQL fetches the columns of other nodes, and leaves none on the disk', async () => {
  const answer = await sql("select count(*), sum(n) from single where text like 'word7%'");
  assert.deepEqual([answer.rows, isFromParts(answer)], [[`1200,${(1_200 * (7 + 11_997)) / 2}`], true]);
  const joined = await sql('select count(*) from single a join single b on a.n = b.n + 1');
  assert.deepEqual(joined.rows, [`${PARTITIONS * EACH - 1}`]);
  assert.deepEqual(globSync(join(folder, '1/search/in-use/*/*')), []);
  assert.match((await sql('select sum(n) from single', 'eve')).text, /TOPIC_AUTHORIZATION_FAILED/);
});

test('a user without Read gets nothing from the node that is asked, or from the others', async () => {
  assert.equal((await search(0, 'single', {}, 'eve')).status, 403);
  const [{ topicId, partition }] = (await servers[1]!.answers.searchable(['single'])) as [never];
  const ranges = [{ partition, from: 0, to: EACH }];
  const request = { release: version(), program: 'web/search/engine/field-kinds', topicId, ranges, task: 'single' };
  const answerTo = async (name: string | undefined, more = {}, topic = 'single') => {
    const user = name === undefined ? undefined : { name, groups: [], host: '127.0.0.1' };
    const step = { nodeId: 2, id: crypto.randomUUID(), topic, user, stops: false };
    const text = serialize({ ...request, ...more }).toString('base64');
    return (await servers[0]!.answers.peerRead({ ...step, request: text })) !== null;
  };
  const others = [
    answerTo('eve'),
    answerTo(undefined),
    answerTo('ada', {}, 'double'),
    answerTo('ada', { release: '0.0.1' }),
  ];
  assert.deepEqual(await Promise.all([answerTo('ada'), ...others]), [true, false, false, false, false]);
});

test('another replica answers for a leader that serves no searches', async () => {
  const replicas = await servers[0]!.answers.searchNodes((await servers[0]!.answers.searchable(['double']))[0]!);
  assert.ok(replicas.some(([leader]) => leader === 4));
  for (const node of ASKED) {
    await eventually(async () => isFromParts(await search(node, 'double', { size: 0 }), PARTITIONS), 'the parts');
    assert.equal((await search(node, 'double', { query: { match: { text: 'word7' } } })).hits.total.value, 1_200);
  }
});
