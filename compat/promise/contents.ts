import { execFile } from 'node:child_process';
import { hash } from 'node:crypto';
import { promisify } from 'node:util';
import { findOffsets, firstRecord } from '../../src/client/index.ts';
import type { Json, Session } from './session.ts';

const END_OF_RECORD = '<end of record>';
/** For each partition: enough for several in each segment. */
const LOOKUPS = 16;

const fact = (subject: string, ...values: unknown[]): string => `${subject} ${JSON.stringify(values)}`;

/** What users have stored in the running nodes, one fact in a line. */
export async function readContents(session: Session): Promise<string[]> {
  const parts = [topicFacts, groupFacts, schemaFacts, ...(session.archive.restore === undefined ? [clusterFacts] : [])];
  const facts: string[] = [];
  for (const part of parts) for await (const line of part(session)) facts.push(line);
  return facts.sort();
}

async function* topicFacts(session: Session): AsyncIterable<string> {
  const topics: string[] = (await session.json('topic list')).map(({ topic }: Json) => topic);
  for (const topic of topics) {
    const [{ id, configs, partitions }] = await session.json('topic describe', topic);
    // A restore makes new topics.
    if (session.archive.restore === undefined) yield fact('topic', topic, id);
    for (const [name, value] of Object.entries(configs)) yield fact('setting', 'topic', topic, name, value);
    // End offsets are left out: a coordinator that takes over may repeat the last marker.
    for (const { partition, replicas, startOffset } of partitions)
      yield fact('partition', topic, partition, replicas.length, startOffset);
  }
  // The registry adds records of its own; its contents are read as schemas.
  const readings = topics.filter((topic) => topic !== '_schemas').map((topic) => recordFacts(session, topic));
  yield* (await Promise.all(readings)).flat();
}

/** What the present leaders return of a topic. */
export async function recordFacts(session: Session, topic: string): Promise<string[]> {
  const [committed, all] = await Promise.all([
    readRecords(session, topic),
    readRecords(session, topic, 'read_uncommitted'),
  ]);
  const facts = [
    fact('records', topic, 'read_committed', digest(committed)),
    fact('records', topic, 'read_uncommitted', digest(all)),
  ];
  // The contents of earlier formats were recorded without lookups.
  if (Number.parseInt(session.archive.name, 10) >= 5)
    for await (const line of lookupFacts(session, topic, all)) facts.push(line);
  return facts;
}

/** Reading from the start needs no index, nor the aborted transactions that began in earlier segments. Lookups do. */
async function* lookupFacts({ client }: Session, topic: string, records: readonly string[]): AsyncIterable<string> {
  const places = records.map((record) => record.split(' ', 3).map(Number) as [number, number, number]);
  places.sort(([, one], [, other]) => one - other);
  for (const [partition, all] of Map.groupBy(places, ([each]) => each)) {
    const byOffset: string[] = [];
    const byTime: string[] = [];
    for (const [, offset, time] of all.filter((_, at) => at % Math.ceil(all.length / LOOKUPS) === 0)) {
      byOffset.push(`${offset}: ${(await firstRecord(client, { topic, partition, offset }))?.offset ?? 'none'}`);
      byTime.push(`${time}: ${(await findOffsets(client, topic, [partition], time, true)).get(partition)!.offset}`);
    }
    yield fact('first-committed-from', topic, partition, byOffset);
    yield fact('offset-at-time', topic, partition, byTime);
  }
}

export function digest(records: readonly string[]): string {
  return `${records.length}, sha256 ${hash('sha256', records.join(END_OF_RECORD))}`;
}

/** Everything that kcat reads in each record, sorted as text. */
export async function readRecords({ bootstrap }: Session, topic: string, level = 'read_committed'): Promise<string[]> {
  const settings = [`isolation.level=${level}`, 'fetch.wait.max.ms=10', 'check.crcs=true'].flatMap((each) => [
    '-X',
    each,
  ]);
  const format = `%p %o %T %K %k %S %s %h${END_OF_RECORD}`;
  const args = ['-C', '-e', '-q', '-b', bootstrap, '-t', topic, '-o', 'beginning', '-f', format, ...settings];
  const { stdout } = await promisify(execFile)('kcat', args, {
    encoding: 'latin1',
    maxBuffer: 1 << 28,
    timeout: 120_000,
  });
  return stdout.split(END_OF_RECORD).slice(0, -1).sort();
}

async function* groupFacts(session: Session): AsyncIterable<string> {
  for (const { group, type } of await session.json('group list')) {
    const { offsets } = await session.json(type === 'share' ? 'share-group describe' : 'group describe', group);
    for (const { topic, partition, committed, start } of offsets)
      yield fact('offset', group, topic, partition, committed ?? start);
    for (const { name, value } of await session.json('config get', `group:${group}`))
      yield fact('setting', 'group', group, name, value);
  }
}

async function* schemaFacts(session: Session): AsyncIterable<string> {
  for (const subject of await session.http('/subjects?subjectPrefix=*', [':*:'])) {
    for (const version of await session.http('/subjects/*/versions', [subject])) {
      const { id, schema } = await session.http('/subjects/*/versions/*', [subject, version]);
      yield fact('schema', subject, version, id, schema);
    }
  }
}

/** What a backup does not have. */
async function* clusterFacts(session: Session): AsyncIterable<string> {
  yield fact('cluster', (await session.json('cluster info')).clusterId);
  for (const { name, value } of await session.json('config get', 'broker:'))
    yield fact('setting', 'broker', name, value);
  for (const { transactionalId } of await session.json('transaction list')) {
    const { state, producerId, producerEpoch } = await session.json('transaction describe', transactionalId);
    yield fact('transaction', transactionalId, state, producerId, producerEpoch);
  }
  for (const { name } of await session.json('link list')) {
    const link = await session.json('link status', name);
    const topics = link.topics.map((topic: Json) => [topic.name, topic.state, topic.sourceTopicId]);
    yield fact('link', name, link.bootstrapServers, link.topicPatterns, link.sourceClusterId, topics);
  }
  // The oldest entries, since later ones would displace the newest.
  const audit = (await session.json('audit', '--limit 2000')).entries.slice(-50);
  for (const { id, timeMs, action, kind, name } of audit) yield fact('audit', id, timeMs, action, kind, name);
  for (const { name } of (await session.http('/_api/iceberg')).tables) {
    const { metadata } = await session.http('/iceberg/v1/namespaces/chronik/tables/*', [name]);
    const current = metadata.snapshots.find((each: Json) => each['snapshot-id'] === metadata['current-snapshot-id']);
    yield fact('table', name, metadata['table-uuid'], current.summary['total-records']);
  }
  if (session.archive.folders.length > 1) await session.json('cluster status');
  if (!session.hasUsers) return;
  for (const { name, mechanisms } of await session.json('user list')) yield fact('user', name, mechanisms);
  for (const { user, clientId, ip, quota, value } of await session.json('quota list'))
    yield fact('quota', user, clientId, ip, quota, value);
  for (const { permission, principal, host, operation, resource, name, pattern } of await session.json('acl list'))
    yield fact('acl', permission, principal, host, operation, resource, name, pattern);
}
