import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type CheckedNode, StoreCheck } from '../../sim/cluster/store-check.ts';
import { SimulatedStore } from '../../sim/object-store/simulated-store.ts';
import { Trace } from '../../sim/run/trace.ts';
import { SeededRandom } from '../../sim/world/random.ts';
import { Scheduler } from '../../sim/world/scheduler.ts';
import {
  encodeManifest,
  manifestKey,
  partitionPrefix,
  type RemoteManifest,
  type RemoteSegment,
  segmentKey,
} from '../../src/tiering/index.ts';

const id = { topic: 'events', topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', partition: 0 };

function segment(baseOffset: number, nextOffset: number): RemoteSegment {
  const key = segmentKey(partitionPrefix(id), baseOffset, { term: 1, counter: nextOffset });
  const timestamps = { maxTimestamp: 1, maxTimestampOffset: baseOffset, copiedMs: 1 };
  return { key, baseOffset, nextOffset, recordsBytes: 3, indexBytes: 1, recordsCount: 10, ...timestamps };
}

function manifest(...segments: readonly RemoteSegment[]): RemoteManifest {
  const [first, last] = [segments[0]!, segments.at(-1)!];
  const range = { startOffset: first.baseOffset, endOffset: last.nextOffset, epochs: [[1, 0]] as const };
  return { version: 1, ...id, configs: {}, ...range, segments };
}

/** A store, a node whose log says what `heads` are committed, and the violations that were found. */
class Setting {
  readonly violations: string[] = [];
  readonly doomed = new Set<string>();
  readonly store = new SimulatedStore(new Scheduler(), new SeededRandom(1), new Trace());
  private head: object | undefined;
  private readonly node = {
    id: 1,
    isUp: true,
    replicas: { all: () => [{ ...id, status: { remoteHead: this.head } }] },
  } as unknown as CheckedNode;
  readonly check = new StoreCheck(this.store, [this.node], this.doomed, (error) => {
    this.violations.push((error as Error).message.split(':')[0]!);
  });

  /** Uploads segments and their manifest, except for `missing`, and commits a head for them. */
  commit(counter: number, content: RemoteManifest, missing = ''): void {
    const key = manifestKey(id, { term: 1, counter });
    for (const each of content.segments)
      if (each.key !== missing) this.store.bucket.store(each.key, Buffer.from('abcd'), 0);
    this.store.bucket.store(key, encodeManifest(content), 0);
    const { startOffset, endOffset } = content;
    this.head = { manifest: key, startOffset, endOffset };
    this.check.look();
  }
}

test('objects may be removed once no committed head names them', () => {
  const setting = new Setting();
  const [old, recent] = [segment(0, 10), segment(10, 20)];
  setting.commit(1, manifest(old, recent));
  setting.commit(2, manifest(recent));
  setting.store.bucket.remove(old.key, 1);
  assert.deepEqual(setting.violations, []);
  assert.equal(setting.check.expectedKeys.size, 2);
  assert.ok(!setting.check.expectedKeys.has(old.key));
});

test('a committed head whose objects are missing or removed is a violation', () => {
  const [old, recent] = [segment(0, 10), segment(10, 20)];
  const early = new Setting();
  early.commit(1, manifest(old, recent), recent.key);
  assert.deepEqual(early.violations, ['a committed head finds its objects']);
  const late = new Setting();
  late.commit(1, manifest(old, recent));
  late.store.bucket.remove(old.key, 1);
  assert.deepEqual(late.violations, ['a committed head finds its objects']);
});

test('only the objects of deleted topics may go all at once', () => {
  const setting = new Setting();
  const only = segment(0, 10);
  setting.commit(1, manifest(only));
  setting.doomed.add(id.topicId);
  setting.store.bucket.remove(only.key, 1);
  assert.deepEqual(setting.violations, []);
  assert.equal(setting.check.expectedKeys.size, 0);
});

test('an object that is written again with other bytes is a violation, also after its removal', () => {
  const setting = new Setting();
  const { key } = segment(0, 10);
  setting.store.bucket.store(key, Buffer.from('abcd'), 0);
  setting.store.bucket.store(key, Buffer.from('abcd'), 1);
  assert.deepEqual(setting.violations, []);
  setting.store.bucket.remove(key, 2);
  setting.store.bucket.store(key, Buffer.from('efgh'), 3);
  assert.deepEqual(setting.violations, ['objects never change']);
});
