import { execFile } from 'node:child_process';
import { hash } from 'node:crypto';
import { promisify } from 'node:util';
import { BOOTSTRAP } from './nodes.ts';
import type { Json, Session } from './session.ts';

const END_OF_RECORD = '<end of record>';

const fact = (subject: string, ...values: unknown[]): string => `${subject} ${JSON.stringify(values)}`;

/** What users have stored in the running nodes, one fact in a line. */
export async function readContents(session: Session): Promise<string[]> {
  const parts = [topicFacts, groupFacts, schemaFacts, ...(session.archive.restore === undefined ? [clusterFacts] : [])];
  const facts: string[] = [];
  for (const part of parts) for await (const line of part(session)) facts.push(line);
  return facts.sort();
}

async function* topicFacts(session: Session): AsyncIterable<string> {
  for (const { topic } of await session.json('topic list')) {
    const [{ id, configs, partitions }] = await session.json('topic describe', topic);
    // A restore makes new topics.
    if (session.archive.restore === undefined) yield fact('topic', topic, id);
    for (const [name, value] of Object.entries(configs)) yield fact('setting', 'topic', topic, name, value);
    // End offsets are left out: a coordinator that takes over may repeat the last marker.
    for (const { partition, replicas, startOffset } of partitions)
      yield fact('partition', topic, partition, replicas.length, startOffset);
    // The registry adds records of its own; its contents are read as schemas.
    if (topic === '_schemas') continue;
    for (const level of ['read_committed', 'read_uncommitted'])
      yield fact('records', topic, level, await digest(topic, level));
  }
}

/** The number of records, and a hash of everything that kcat reads in them. */
async function digest(topic: string, level: string): Promise<string> {
  const settings = [`isolation.level=${level}`, 'fetch.wait.max.ms=10', 'check.crcs=true'].flatMap((each) => [
    '-X',
    each,
  ]);
  const format = `%p %o %T %K %k %S %s %h${END_OF_RECORD}`;
  const args = ['-C', '-e', '-q', '-b', BOOTSTRAP, '-t', topic, '-o', 'beginning', '-f', format, ...settings];
  const { stdout } = await promisify(execFile)('kcat', args, {
    encoding: 'latin1',
    maxBuffer: 1 << 28,
    timeout: 120_000,
  });
  const records = stdout.split(END_OF_RECORD).slice(0, -1).sort();
  return `${records.length}, sha256 ${hash('sha256', records.join(END_OF_RECORD))}`;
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
  for (const { id, timeMs, action, kind, name } of (await session.json('audit')).entries)
    yield fact('audit', id, timeMs, action, kind, name);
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
