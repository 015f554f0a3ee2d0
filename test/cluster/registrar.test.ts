import assert from 'node:assert/strict';
import { test } from 'node:test';
import { silentLogger, systemClock } from '../../src/base/index.ts';
import type { ControllerChannel } from '../../src/cluster/controller/controller-channel.ts';
import type { Registration } from '../../src/cluster/members/member-requests.ts';
import { Registrar } from '../../src/cluster/members/registrar.ts';
import type { Metadata } from '../../src/metadata/metadata.ts';

const SELF = 1;

test('a node that is fenced while its first registration is answered registers again', async () => {
  const fencedBrokers = new Map<number, unknown>();
  let tell: (change: { readonly kind: 'brokers-changed' }) => void = () => undefined;
  const metadata = {
    fencedBrokers,
    onChange: (listener: typeof tell) => {
      tell = listener;
      return () => undefined;
    },
  } as unknown as Metadata;
  const answers: (() => void)[] = [];
  const called: (() => void)[] = [];
  const channel = {
    call: () =>
      new Promise<void>((resolve) => {
        answers.push(resolve);
        called.shift()?.();
      }),
  } as unknown as ControllerChannel;
  const registrar = new Registrar({
    nodeId: SELF,
    channel,
    metadata,
    clock: systemClock,
    logger: silentLogger,
    onRefused: (error) => {
      throw error;
    },
  });
  const registered = registrar.register({ nodeId: SELF } as Registration);
  assert.equal(answers.length, 1);
  fencedBrokers.set(SELF, {});
  tell({ kind: 'brokers-changed' });
  const calledAgain = new Promise<void>((resolve) => called.push(resolve));
  answers[0]!();
  await registered;
  await calledAgain;
  assert.equal(answers.length, 2);
  registrar.close();
});
