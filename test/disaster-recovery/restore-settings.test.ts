import assert from 'node:assert/strict';
import { test } from 'node:test';
import { restoreSettings } from '../../src/disaster-recovery/restore/restore-settings.ts';
import { PrivateResource } from '../../src/metadata/index.ts';

test('a restore brings back users, but no sessions of the console', async () => {
  const events = [PrivateResource.User, PrivateResource.ConsoleSession].map((resourceType) => ({
    kind: 'configs-changed',
    resourceType,
    resourceName: 'a',
    changes: { key: 'value' },
  }));
  const written: number[] = [];
  await restoreSettings(
    { snapshot: () => events } as never,
    { dynamicConfigs: () => new Map() } as never,
    { alterConfigs: (type: number) => written.push(type) } as never,
    false,
  );
  assert.deepEqual(written, [PrivateResource.User]);
});
