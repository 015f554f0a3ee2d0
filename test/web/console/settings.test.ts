import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { createTopics, sendRecords } from '../../../src/client/index.ts';
import { topicsModule } from '../../../src/web/console/index.ts';
import { startWeb, type TestWeb } from '../host/support/web.ts';

let web: TestWeb;
before(async () => {
  web = await startWeb([topicsModule], { topics: ['orders'] });
});
after(() => web[Symbol.asyncDispose]());

const pathOf = (type: string, name: string | number): string =>
  `/_api/settings?type=${type}&name=${encodeURIComponent(name)}`;
const settingOf = async (type: string, name: string | number, setting: string) => {
  const { body } = await web.request(pathOf(type, name));
  return body.settings.find((each: { name: string }) => each.name === setting);
};
const patch = (path: string, body: unknown) => web.request(path, { method: 'PATCH', body });

test('settings tell their source, meaning, limits, and whether they need a restart', async () => {
  const { nodeId } = web.chronik;
  const port = await settingOf('broker', nodeId, 'kafka.port');
  assert.deepEqual([port.needsRestart, port.isReadOnly, port.isChanged], [true, true, true]);
  assert.ok(port.documentation.length > 10);
  const policy = await settingOf('topic', 'orders', 'cleanup.policy');
  assert.deepEqual([policy.choices, policy.source], [['compact', 'delete'], 'default']);
  assert.deepEqual([policy.isSet, policy.isChanged], [false, false]);
});

test('all resources can be changed, and changed back', async () => {
  const cases = [
    ['broker', '', 'log.retention.ms', '3600000', /all brokers becomes 3600000 \(1 h\)/],
    ['broker', web.chronik.nodeId, 'log.retention.ms', '7200000', /node 1 becomes/],
    ['group', 'a/b ü', 'consumer.session.timeout.ms', '46000', /group a\/b ü/],
    ['client-metrics', 'all clients', 'interval.ms', '60000', /subscription all clients/],
  ] as const;
  for (const [type, name, setting, value, effect] of cases) {
    const path = pathOf(type, name);
    const preview = await patch(`${path}&dryRun=true`, { [setting]: value });
    assert.equal(preview.status, 200, preview.body.error);
    assert.match(preview.body.effects[0], effect);
    assert.equal((await settingOf(type, name, setting)).isSet, false, `${type}: a dry run changes nothing`);
    await patch(path, { [setting]: value });
    const changed = await settingOf(type, name, setting);
    assert.deepEqual([changed.isSet, changed.value], [true, value]);
    assert.deepEqual((await patch(path, { [setting]: value })).body.effects, []);
    await patch(path, { [setting]: null });
    assert.equal((await settingOf(type, name, setting)).isSet, false);
  }
});

test('the level of a logger is changed until the node stops', async () => {
  const path = pathOf('logger', web.chronik.nodeId);
  const { body } = await web.request(path);
  const { name } = body.settings.find((each: { name: string }) => each.name.endsWith('.web') || each.name !== 'root');
  const preview = await patch(`${path}&dryRun=true`, { [name]: 'ERROR' });
  assert.match(preview.body.warnings[0], /until the node stops/);
  await patch(path, { [name]: 'ERROR' });
  assert.equal((await settingOf('logger', web.chronik.nodeId, name)).value, 'ERROR');
});

test('what makes no sense is refused with a reason', async () => {
  const refused = async (answer: Promise<{ status: number; body: { error: string } }>, status: number, why: RegExp) => {
    const { status: found, body } = await answer;
    assert.deepEqual([found, why.test(body.error)], [status, true], body.error);
  };
  await refused(web.request(pathOf('sofa', 'x')), 400, /type/);
  await refused(web.request(pathOf('topic', '')), 400, /name the topic/);
  await refused(web.request(pathOf('broker', 99)), 404, /no broker 99/);
  await refused(web.request(pathOf('topic', 'none')), 404, /none/);
  await refused(patch(pathOf('topic', 'orders'), { 'no.such.setting': '1' }), 400, /no\.such\.setting/);
  await refused(patch(pathOf('topic', 'orders'), { 'retention.ms': 'soon' }), 400, /soon/);
  await refused(patch(pathOf('broker', web.chronik.nodeId), { 'kafka.port': '1' }), 400, /while the server runs/);
  await refused(patch(pathOf('topic', 'orders'), {}), 400, /./);
});

test('a default for all nodes says which topics lose records, and asks for a confirmation', async () => {
  const { kafka } = web.services;
  for (const [name, settings] of [
    ['inheriting', []],
    [
      'own',
      [
        ['retention.ms', '-1'],
        ['cleanup.policy', 'delete'],
      ],
    ],
  ] as const) {
    await createTopics(kafka, [{ name, partitions: 1, replicationFactor: 1, settings }]);
    await sendRecords(kafka, { topic: name, partition: 0 }, [
      { value: Buffer.from('a'), timestamp: Date.now() - 60_000 },
    ]);
  }
  const preview = async (changes: object) => (await patch(`${pathOf('broker', '')}&dryRun=true`, changes)).body;
  for (const [name, value, effect] of [
    ['log.retention.ms', '7', /^inheriting: 1 record is older/],
    ['log.cleanup.policy', 'compact', /^inheriting: Of records with the same key/],
  ] as const) {
    const { effects, confirm } = await preview({ [name]: value });
    assert.equal(confirm, name);
    assert.ok(
      effects.some((each: string) => effect.test(each)),
      effects.join(),
    );
    assert.doesNotMatch(effects.join(), /own:/);
  }
  assert.equal((await preview({ 'log.retention.ms': '86400000' })).confirm, undefined);
});
