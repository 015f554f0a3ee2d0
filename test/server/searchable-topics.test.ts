import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ServerConfig } from '../../src/config/index.ts';
import type { Metadata, MetadataChange, TopicImage } from '../../src/metadata/index.ts';
import type { PartitionDirectory } from '../../src/replication/index.ts';
import { SearchableTopics } from '../../src/server/web/searchable-topics.ts';

const NODE = 1;
const LOOP = 1_000_001;

function topic(
  name: string,
  replicas: readonly number[],
  settings: Record<string, string> = {},
  internal = false,
): TopicImage {
  const partitions = [{ partition: 0, replicas, isr: replicas, leaderId: replicas[0]!, leaderEpoch: 1 }];
  return {
    name,
    id: `id-${name}`,
    internal,
    partitions,
    configs: new Map(Object.entries(settings)),
  } as unknown as TopicImage;
}

function cluster(...topics: TopicImage[]) {
  const all = new Map(topics.map((each) => [each.name, each]));
  const listeners = new Set<(change: MetadataChange) => void>();
  const metadata = {
    topic: (name: string) => all.get(name),
    state: { members: new Map([[LOOP, { nodeId: LOOP, owner: NODE }]]) },
    topics: () => [...all.values()],
    onChange(listener: (change: MetadataChange) => void) {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
  } as unknown as Metadata;
  const offsets = { logStartOffset: 3, lastStableOffset: 9, highWatermark: 9, logEndOffset: 9 };
  const status = { ...offsets, failure: undefined, isLeader: true, replicaId: 7 };
  const settings = { cleanupCompact: false, isRestoring: false };
  const endOffsetForEpoch = () => ({ endOffset: status.logEndOffset });
  const partitions = {
    get: (name: string) => ({ topicId: `id-${name}`, settings, status, endOffsetForEpoch }),
  } as unknown as PartitionDirectory;
  const log = { flushedOffset: -1, compactedTo: 0, localStartOffset: 3, revision: '0.0', epochsIn: () => [[1, 3]] };
  const logs = { logs: { get: () => log } } as never;
  const config = new ServerConfig();
  const change = (changed: TopicImage): void => {
    all.set(changed.name, changed);
    for (const listener of listeners)
      listener({ kind: 'configs-changed', resourceType: 2, resourceName: changed.name });
  };
  return {
    searchable: new SearchableTopics(NODE, null, { metadata, partitions, logs, config, tiering: undefined }),
    config,
    change,
    status,
    settings,
    log,
  };
}

const names = (searchable: SearchableTopics): readonly string[] => searchable.list(null).map(({ topic: name }) => name);

test('topics with searchable=true and a replica on this node are indexed', () => {
  const on = { searchable: 'true' };
  const { searchable } = cluster(topic('here', [2, 1], on), topic('elsewhere', [2, 3], on), topic('other', [1]));
  const partition = {
    topic: 'here',
    topicId: 'id-here',
    partition: 0,
    from: 3,
    to: 9,
    flushedOffset: -1,
    dataDir: null,
    epochs: [[1, 3]],
    revision: '0.0',
    isExact: true,
    isCompacted: false,
    objects: undefined,
    hasIds: false,
    readable: { from: 3, to: 9 },
    analyzer: 'standard',
  };
  assert.deepEqual(searchable.list(null), [partition]);
});

test('only a leader that would answer a consumer with its whole log tells the readable offsets', () => {
  const readable = (ofStatus: object, ofSettings = {}) => {
    const { searchable, status, settings } = cluster(topic('a', [1], { searchable: 'true' }));
    Object.assign(status, ofStatus);
    Object.assign(settings, ofSettings);
    return searchable.list('a')[0]!.readable;
  };
  assert.deepEqual(readable({}), { from: 3, to: 9 });
  assert.equal(readable({ isLeader: false }), undefined);
  assert.equal(readable({ lastStableOffset: 5 }), undefined, 'a transaction is open');
  assert.equal(readable({ logEndOffset: 12 }), undefined, 'a new leader has records that may be committed');
  assert.equal(readable({}, { isRestoring: true }), undefined);
});

test('a changed setting starts the index', () => {
  const { searchable, config, change } = cluster(
    topic('a', [1]),
    topic('b', [1], { searchable: 'false' }),
    topic('__c', [1], {}, true),
  );
  let calls = 0;
  const end = searchable.onNeeded(() => calls++);
  assert.deepEqual([calls, names(searchable)], [0, []]);
  change(topic('b', [1], { searchable: 'true' }));
  assert.deepEqual([calls, names(searchable)], [1, ['b']]);
  change(topic('b', [1], { searchable: 'false' }));
  config.setDynamic(new Map([['default.searchable', 'true']]), new Map());
  assert.deepEqual([calls, names(searchable)], [2, ['a']]);
  end();
});

test('a partition on a further event loop of the node starts the index too', () => {
  let calls = 0;
  cluster(topic('a', [LOOP], { searchable: 'true' })).searchable.onNeeded(() => calls++);
  assert.equal(calls, 1);
});

test('the revision of a compacted log changes with each compaction, and is exact only on its leader', () => {
  const { searchable, status, log } = cluster(topic('a', [1], { searchable: 'true' }));
  const revisions = new Set<string>();
  const isExact = () => searchable.list('a').map((each) => revisions.add(each.revision) && each.isExact)[0];
  assert.equal(isExact(), true);
  Object.assign(log, { compactedTo: 5, revision: '0.1' });
  assert.equal(isExact(), true);
  log.revision = '0.2';
  assert.equal(isExact(), true);
  status.isLeader = false;
  assert.deepEqual([isExact(), revisions.size, searchable.list('b')], [false, 4, []]);
});
