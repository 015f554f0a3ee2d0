import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Setting } from '../../src/client/index.ts';
import { ConfigSource } from '../../src/config/index.ts';
import { copiedSettings, withTimestampLimits } from '../../src/links/source/source-settings.ts';

test('validation is not copied without its subject name strategy', () => {
  const settings = Object.entries({
    'confluent.key.schema.validation': 'true',
    'confluent.value.schema.validation': 'true',
    'confluent.value.subject.name.strategy': 'com.example.OwnStrategy',
  }).map(([name, value]) => ({ name, value, configSource: ConfigSource.Topic }) as Setting);
  const { configs, findings } = copiedSettings('orders', settings, new Map());
  assert.deepEqual([...configs.keys()], ['confluent.key.schema.validation']);
  assert.match(findings.at(-1)!.message, /^confluent\.value\.schema\.validation is not copied either/);
});

test('the limit for timestamps of Kafka before 3.6 becomes both present ones', () => {
  const [unlimited, defaults] = ['9223372036854775807', new Map([['message.timestamp.after.max.ms', '3600000']])];
  const limits = (values: Record<string, string>): string[] => {
    const settings = Object.entries(values).map(
      ([name, value]) =>
        ({ name: `message.timestamp.${name}.max.ms`, value, configSource: ConfigSource.Default }) as Setting,
    );
    const { configs } = copiedSettings('orders', withTimestampLimits(settings), defaults);
    return ['before', 'after'].map((name) => configs.get(`message.timestamp.${name}.max.ms`)!);
  };
  assert.deepEqual(limits({ difference: unlimited }), [unlimited, unlimited]);
  assert.deepEqual(limits({ difference: '500', before: unlimited, after: '20' }), ['500', '20']);
});
