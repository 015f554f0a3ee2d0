// Vectors that a service makes from texts, on one node.
import assert from 'node:assert/strict';
import { globSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { existingTopics, KafkaClient } from '../../../src/client/index.ts';
import { Chronik } from '../../../src/server/index.ts';
import { eventually } from '../../support/patience.ts';
import { runInProcess } from '../../support/run-command.ts';
import { TransactionalClient } from '../../support/transactional-client.ts';
import { connect } from '../mcp/support.ts';
import { EmbeddingMock } from './support/embedding-mock.ts';
import { ask, hasVectors } from './support/requests.ts';

let mock: EmbeddingMock;
let chronik: Chronik;
let dataDir: string;
let url: string;

async function start(hasService = true): Promise<void> {
  const service = hasService && { 'embedding.endpoint': mock.url, 'embedding.api.key': 'secret-key' };
  chronik = await Chronik.start({
    storage: { folder: dataDir },
    consolePort: 0,
    settings: { 'log.cleaner.backoff.ms': 50, ...service },
  });
  url = chronik.consoleUrl!;
}
before(async () => {
  mock = await EmbeddingMock.start();
  dataDir = await mkdtemp(join(tmpdir(), 'chronik-vectors-'));
  await start();
});
after(async () => {
  await chronik.stop();
  await mock[Symbol.asyncDispose]();
  await rm(dataDir, { recursive: true, force: true });
});

const run = (line: string) => runInProcess([...line.split(' '), '--bootstrap', chronik.bootstrapServers]);
async function succeed(line: string): Promise<void> {
  const { code, stderr } = await run(line);
  assert.equal(code, 0, stderr);
}
const create = (topic: string, more = '') =>
  succeed(`topic create ${topic} --config vector.enabled=true --config vector.field=$.text${more}`);
const send = (topic: string, texts: readonly string[], key?: string) =>
  ask(`${url}/_api/topics/${topic}/records`, { records: texts.map((text, n) => ({ key, value: { text, n } })) });
const textsOf = (answer: { hits: { hits: { _source: { value: { text: string } } }[] } }) =>
  answer.hits.hits.map((hit) => hit._source.value.text);
const near = (topic: string, query: string, k = 1, more = {}) =>
  ask(`${url}/${topic}/_search`, { query: { semantic: { query, k } }, ...more });
const filesOf = async (topic: string) => {
  const kafka = new KafkaClient([{ host: '127.0.0.1', port: chronik.port }]);
  const { topicId } = (await existingTopics(kafka, [topic]).finally(() => kafka.close()))[0]!;
  return globSync(join(dataDir, 'vectors', `${topicId}-*`, '*.vectors'));
};

test('a search says that it lacks the records behind an open transaction', async () => {
  await create('waiting');
  await send('waiting', ['a truck']);
  await hasVectors(url, 'waiting');
  const client = await TransactionalClient.start(chronik.port, 'undecided', 2);
  try {
    assert.equal(await client.produce('waiting', 0, '{"text":"open cat"}'), 0);
    assert.equal((await near('waiting', 'cat')).warnings, undefined);
    await send('waiting', ['a cat']);
    const answer = await near('waiting', 'cat');
    assert.deepEqual(textsOf(answer), ['a truck']);
    assert.match(String(answer.warnings), /lacks up to 1 record of waiting behind an open transaction/);
    await client.end(false);
  } finally {
    client.close();
  }
  await succeed('topic delete waiting');
});

test('each form of request finds a text by its meaning', async () => {
  await create('pets');
  await send('pets', ['a kitten', 'a puppy', 'the truck and its cat', 'food for a dog', 'other food']);
  await ask(`${url}/_api/topics/pets/records`, {
    records: [{ value: { text: ' ' } }, { value: {} }, { key: 'a', value: null }],
  });
  await hasVectors(url, 'pets');
  assert.deepEqual([...mock.keys], ['Bearer secret-key']);
  const knn = { field: 'text', k: 2, query_vector_builder: { text_embedding: { model_text: 'cat' } } };
  const search = async (body: object) => textsOf(await ask(`${url}/pets/_search`, body));
  for (const body of [
    { knn },
    { query: { knn } },
    { retriever: { knn } },
    { query: { semantic: { field: 'text', query: 'cat', k: 2 } } },
  ])
    assert.deepEqual(await search(body), ['a kitten', 'the truck and its cat']);
  const food = { match: { text: 'food' } };
  assert.deepEqual(await search({ knn: { ...knn, k: 1, filter: food } }), ['other food']);
  assert.deepEqual(await search({ query: { bool: { must: { knn }, filter: food } } }), []);
  assert.equal((await search({ knn, query: food })).length, 4);
  assert.deepEqual(await search({ retriever: { standard: { query: { knn: { ...knn, k: 1 } }, filter: food } } }), [
    'other food',
  ]);
  const rrf = { retrievers: [{ standard: { query: { match: { text: 'cat' } } } }, { retriever: { knn }, weight: 2 }] };
  const { hits } = (await ask(`${url}/pets/_search`, { retriever: { rrf } })).hits;
  assert.deepEqual(
    hits.map(({ _id, _score }: never) => [_id, _score]),
    [
      ['pets-0-2', Math.fround(1 / 61 + 2 / 62)],
      ['pets-0-0', Math.fround(2 / 61)],
    ],
  );
  assert.equal(
    (await ask(`${url}/pets/_search`, { knn, aggs: { n: { sum: { field: 'n' } } } })).aggregations.n.value,
    2,
  );

  const printed = async (options: string) =>
    (await run(`search pets --url ${url} --fields text --meaning cat ${options}`)).stdout.trim().split(/ *\n/);
  assert.deepEqual(await printed('--limit 2'), ['text', 'a kitten', 'the truck and its cat']);
  assert.deepEqual(await printed('--limit 1 food'), ['text', 'other food']);

  const own = await ask(`${url}/_vector/pets/search`, { query: 'dog', k: 1, min_offset: 2 });
  assert.deepEqual(
    [own.results[0].text_preview, own.results[0].score < 0.01, own.total_vectors],
    ['food for a dog', true, 5],
  );
  const [best] = (await ask(`${url}/_vector/pets/hybrid`, { query: 'dog' })).results;
  assert.deepEqual(best, {
    partition: 0,
    offset: 3,
    score: 0.5 / 62 + 0.5 / 61,
    vector_rank: 2,
    text_rank: 1,
    text_preview: 'food for a dog',
  });
  assert.deepEqual(await ask(`${url}/_vector/topics`), { topics: ['pets'], count: 1, text_topics: ['pets'] });
  assert.match((await ask(`${url}/_vector/pets/search`, { query: 'dog', rerank: true })).error, /rerank/);
  assert.match((await ask(`${url}/_vector/pets/search`, { query: 'dog', model: 'other' })).error, /not other/);
  await using mcp = await connect(url);
  assert.deepEqual(textsOf(await mcp.call('search', { meaning: 'puppy', query: 'food', size: 1 })), ['food for a dog']);
});

test('a query that is too long for llama.cpp is a mistake of the request, not an outage', async () => {
  const { status, error } = await near('pets', 'endless poison');
  assert.equal(status, 400);
  assert.match(error.reason, /too large to process.*vector\.text\.max\.chars/);
  assert.equal((await near('pets', 'poison')).status, 503);
});

test('a search that must be complete waits for new vectors, and ignores a refused text that is replaced', async () => {
  await create('live');
  await send('live', ['poison'], 'key');
  await hasVectors(url, 'live');
  await send('live', ['a dog'], 'key');
  const query = { semantic: { query: 'dog' } };
  const answer = await ask(`${url}/live/_search?allow_partial_search_results=false`, { query, current: true });
  assert.deepEqual([textsOf(answer), answer.warnings], [['a dog'], undefined]);
  await succeed('topic alter live --config vector.enabled=false');
});

test('a refused text holds up no other, and an outage loses none; both are visible', async () => {
  await create('troubles');
  await send(
    'troubles',
    Array.from({ length: 40 }, (_, at) => (at === 7 ? 'poison' : `dog ${at}`)),
  );
  await hasVectors(url, 'troubles');
  const { warnings, hits } = await near('troubles', 'dog', 100);
  assert.equal(hits.total.value, 39);
  assert.match(
    String(warnings),
    /lacks 1 record of troubles.*answers 500: no luck with Bearer \*\*\* \(partition 0, offset 7\)$/,
  );
  await eventually(async () => (await run('doctor')).stdout.includes('vectors of troubles lack 1 record'), 'doctor');

  mock.outage = 500;
  await send('troubles', ['a kitten']);
  await eventually(
    async () => /vectors of troubles do not advance.*answers 500/s.test((await run('doctor')).stdout),
    'doctor',
  );
  const metrics = await (await fetch(`${url}/metrics`)).text();
  for (const name of ['lag_records', 'failed_records', 'failing'])
    assert.ok(metrics.includes(`chronik_vector_${name}{topic="troubles"} 1\n`), name);
  assert.equal((await near('troubles', 'cat')).status, 503);
  const knn = { query_vector: [1, 0, 0, 0], k: 1 };
  assert.match(
    (await ask(`${url}/troubles/_search`, { knn })).warnings[0],
    /incomplete.*lag by up to 1 record: .*answers 500/,
  );
  assert.equal((await ask(`${url}/troubles/_search?allow_partial_search_results=false`, { knn })).status, 503);
  mock.outage = undefined;
  await hasVectors(url, 'troubles');
  assert.deepEqual(textsOf(await near('troubles', 'cat')), ['a kitten']);
  await eventually(async () => !(await run('doctor')).stdout.includes('do not advance'), 'doctor');
});

test('aborted, superseded, compacted and deleted records are no hits, nor are those of a former topic or model', async () => {
  await create(
    'changing',
    ' --config cleanup.policy=compact,delete --config min.compaction.lag.ms=3600000 --config segment.ms=50',
  );
  const client = await TransactionalClient.start(chronik.port, 'writer', 2);
  assert.equal(await client.produce('changing', 0, '{"text":"aborted cat"}', { key: 'x' }), 0);
  await client.end(false);
  client.close();
  await send('changing', ['first car'], 'first');
  await send('changing', [...Array(30).fill('cat'), 'cat and dog'], 'pet');
  await hasVectors(url, 'changing');
  assert.ok(!mock.embedded.includes('aborted cat'));
  assert.deepEqual(textsOf(await near('changing', 'cat', 1, { current: true })), ['cat and dog']);
  await succeed('topic alter changing --config min.compaction.lag.ms=0 --config max.compaction.lag.ms=1');
  await eventually(async () => (await ask(`${url}/changing/_count`)).count === 2, 'compaction');
  assert.deepEqual(textsOf(await near('changing', 'cat')), ['cat and dog']);
  await ask(`${url}/_api/topics/changing/delete-records`, { beforeOffset: 3 });
  assert.deepEqual(textsOf(await near('changing', 'car', 5)), ['cat and dog']);

  // A file is compared with the log some hours after it was written.
  const stats = () => ask(`${url}/_vector/changing/stats`);
  await eventually(async () => {
    for (const path of await filesOf('changing')) renameSync(path, path.replace(/\d+\.vectors$/, '1.vectors'));
    return (await stats()).total_vectors === 1;
  }, 'the removal of their vectors');

  await send('changing', ['a truck'], 'truck');
  await hasVectors(url, 'changing');
  await succeed('topic alter changing --config vector.model=reversed');
  assert.notDeepEqual(textsOf(await near('changing', 'cat')), ['a truck']);
  await hasVectors(url, 'changing');
  assert.deepEqual(textsOf(await near('changing', 'cat')), ['cat and dog']);
  await succeed('topic delete changing');
  await create('changing', ' --config vector.model=reversed');
  assert.deepEqual(textsOf(await near('changing', 'cat')), []);
});

test('vectors outlive a restart and a rebuild of the words; only a damaged file is made again', async () => {
  await chronik.stop();
  rmSync(join(dataDir, 'search'), { recursive: true });
  mock.embedded.length = 0;
  await start();
  await send('pets', ['a new car']);
  await hasVectors(url, 'pets');
  await hasVectors(url, 'troubles');
  assert.deepEqual(mock.embedded, ['a new car']);
  const [path] = (await filesOf('pets')).sort();
  const bytes = readFileSync(path!);
  writeFileSync(path!, bytes.with(-1, bytes.at(-1)! ^ 1));
  await eventually(async () => {
    const { hits, error } = await near('pets', 'cat', 10);
    assert.equal(error, undefined);
    return hits.total.value === 6 && mock.embedded.includes('a kitten');
  }, 'new vectors');
});

test('nothing is sent until an operator names the service, which a topic cannot do', async () => {
  assert.match((await run(`topic alter pets --config vector.endpoint=${mock.url}`)).stderr, /set embedding.endpoint/);
  assert.match((await run(`config set broker:1 embedding.endpoint=${mock.url}`)).stderr, /while the server runs/);
  assert.match(
    (await run('topic alter pets --config vector.index.m=16')).stderr,
    /Unsupported topic config: vector.index.m/,
  );
  assert.match((await run('topic alter pets --config vector.provider=field')).stderr, /needs vector.dimensions/);
  await chronik.stop();
  await start(false);
  mock.embedded.length = 0;
  await send('pets', ['a secret']);
  await eventually(
    async () => /no embedding service/.test((await ask(`${url}/_vector/pets/stats`)).error),
    'the error',
  );
  assert.deepEqual([(await near('pets', 'cat')).status, mock.embedded], [503, []]);
});
