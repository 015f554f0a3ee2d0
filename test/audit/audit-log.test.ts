import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { AuditChange, AuditKind } from '../../src/api/index.ts';
import { AuditLog } from '../../src/audit/index.ts';
import { settingsChange, withoutSecret } from '../../src/audit/settings.ts';
import { type Clock, silentLogger } from '../../src/base/index.ts';
import { PrivateResource } from '../../src/metadata/index.ts';

const ALL = { kind: '', filter: '', sinceMs: 0, offset: 0, limit: 100_000 };

/** An audit on metadata in memory, whose timers fire only on request. */
function setUp() {
  const resources = new Map<string, Map<string, string>>();
  const timers = new Set<() => void>();
  const state = { isAvailable: true };
  const clock: Clock = {
    wallMs: () => 1_000,
    monotonicMs: () => 0,
    setTimer(_, callback) {
      timers.add(callback);
      return { cancel: () => void timers.delete(callback) };
    },
  };
  const check = async (): Promise<void> => {
    if (!state.isAvailable) throw new Error('no controller');
  };
  const audit = new AuditLog({
    nodeId: 1,
    clock,
    logger: silentLogger,
    metadata: { configuredResources: () => [], dynamicConfigs: (_, name) => resources.get(name) ?? new Map() },
    controller: {
      catchUp: check,
      async alterConfigs(_, name, changes) {
        await check();
        const values = resources.get(name) ?? new Map<string, string>();
        resources.set(name, values);
        for (const [key, value] of changes) {
          if (value === null) values.delete(key);
          else values.set(key, value);
        }
        return true;
      },
    },
  });
  const fireTimers = (): void => {
    const due = [...timers];
    timers.clear();
    for (const callback of due) callback();
  };
  return { audit, resources, state, fireTimers };
}

const change = (kind: AuditKind, name: string): AuditChange => ({ kind, name, action: 'create', values: [] });

test('many changes of one kind displace only the oldest of that kind', async () => {
  const { audit, resources } = setUp();
  audit.record(change('acl', 'kept'));
  for (let at = 0; at < 5_000; at++) audit.record(change('topic', `topic-${at}`));
  await audit.stored();
  assert.ok([...resources.get('topic')!.values()].join('').length <= 512 * 1024);
  const names = (await audit.read(ALL)).entries.map(({ name }) => name);
  assert.deepEqual([names[0], names.at(-1), names.includes('topic-0')], ['topic-4999', 'kept', false]);
});

test('changes of delegation tokens displace only each other, and stay entries of the kind user', async () => {
  const { audit, resources } = setUp();
  const values = [{ name: 'secret', before: 'old', after: 'new' }];
  audit.record(settingsChange(PrivateResource.User, 'carol', values)!);
  for (let at = 0; at < 5_000; at++) audit.record(settingsChange(PrivateResource.DelegationToken, `${at}`, values)!);
  await audit.stored();
  assert.deepEqual([...resources.keys()], ['user']);
  const names = (await audit.read({ ...ALL, kind: 'user' })).entries.map(({ name }) => name);
  assert.deepEqual([names[0], names.at(-1), names.includes('token:0')], ['token:4999', 'carol', false]);
});

test('entries wait while the metadata cannot be written, and hold up a response only briefly', async () => {
  const { audit, resources, state, fireTimers } = setUp();
  state.isAvailable = false;
  audit.record(change('group', 'billing'));
  const response = audit.stored();
  const page = await audit.read(ALL);
  assert.deepEqual([page.isCurrent, page.total], [false, 1]);
  await new Promise(setImmediate);
  fireTimers();
  await response;
  await new Promise(setImmediate);
  assert.equal(resources.size, 0);

  state.isAvailable = true;
  fireTimers();
  await audit.stored();
  assert.equal(resources.get('group')!.size, 1);
});

test('a change with many values continues in further entries', async () => {
  const { audit } = setUp();
  const values = Array.from({ length: 1_000 }, (_, at) => ({ name: `orders-${at}`, before: '7', after: '0' }));
  audit.record({ ...change('group', 'billing'), values });
  const { entries } = await audit.read(ALL);
  assert.ok(entries.length > 1);
  assert.deepEqual(
    entries.toReversed().flatMap((entry) => entry.values),
    values,
  );
});

test('work that outlasts a request is not attributed to its client', async () => {
  const { audit } = setUp();
  const gate = Promise.withResolvers<void>();
  let later: Promise<void> | undefined;
  await audit.actAs({ ...audit.ownActor, principal: 'User:alice' }, async () => {
    audit.record(change('topic', 'hers'));
    later = gate.promise.then(() => audit.record(change('topic', 'later')));
  });
  gate.resolve();
  await later;
  const { entries } = await audit.read(ALL);
  assert.deepEqual(
    entries.map(({ name, principal }) => `${name} ${principal}`),
    ['later Node:1', 'hers User:alice'],
  );
});

test('secret settings and credentials in URLs are hidden', () => {
  const shown = (name: string, after: string) => withoutSecret({ name, before: null, after }).after;
  assert.equal(shown('listener.name.ssl.ssl.keystore.key', 'private'), '(hidden)');
  assert.equal(shown('listener.name.sasl.plain.sasl.jaas.config', 'private'), '(hidden)');
  assert.equal(shown('from', 's3://key:private@bucket/path'), 's3://(hidden)@bucket/path');
});
