import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { silentLogger, systemClock } from '../../../src/base/index.ts';
import { KafkaClient, Transaction } from '../../../src/client/index.ts';
import type { Commit } from '../../../src/saved-queries/index.ts';
import { startServer } from '../../../src/server/index.ts';
import { serverOptions } from '../../../src/server/options.ts';
import { NOBODY, QueryStore } from '../../../src/server/queries/query-store.ts';
import { RunCommits } from '../../../src/server/queries/run-commits.ts';
import { outputOf } from '../../../src/web/queries/running/output.ts';
import { readCommitted } from '../../support/transactional-client.ts';

describe('the commit of a run', () => {
  let server: Awaited<ReturnType<typeof startServer>>;
  let client: KafkaClient;
  before(async () => {
    server = await startServer(serverOptions({}), { logger: silentLogger, inMemory: true, onFatal: assert.fail });
    client = new KafkaClient([server.advertised]);
  });
  after(async () => {
    client.close();
    await server.stop();
  });

  /** A process that calls `around` in place of each of its writes to the metadata. */
  function runner(around = (write: () => Promise<boolean>) => write()) {
    const { metadata, controller } = server.parts.node;
    const alterConfigs: typeof controller.alterConfigs = (...given) => around(() => controller.alterConfigs(...given));
    const store = new QueryStore({ metadata, controller: { alterConfigs }, clock: systemClock });
    const commits = new RunCommits(store, client);
    /** Each run writes its serial. */
    const next = (name: string): Commit => {
      const { savedMs, definition, progress } = store.existing(name);
      const serial = progress.serial + 1;
      const output = outputOf(definition, [{ key: null, value: `${serial}` }], { partitions: 1, serial, timestamp: 1 });
      return { name, savedMs, progress: { serial }, reads: [], notices: [], ...output };
    };
    const runUntil = async (name: string, serial: number): Promise<void> => {
      await commits.settle(name);
      while (store.existing(name).progress.serial < serial) assert.ok(await commits.commit(next(name)));
    };
    return { store, commits, next, runUntil };
  }

  async function schedule(name: string): Promise<void> {
    await server.createTopics([{ name }]);
    await runner().store.save(name, { owner: NOBODY, definition: { sql: '', every: '1s', into: name } }, {});
  }

  /** A runner whose `count`th write fails, before or after it takes effect. */
  function failing(count: number, isApplied: boolean) {
    let left = count;
    return runner(async (write) => {
      if (--left !== 0) return write();
      if (isApplied) await write();
      throw new Error('crash');
    });
  }

  const rowsOf = (name: string) => readCommitted(server.kafka.port, name, 0, 3);

  for (const [at, step] of ['takes over', 'prepares', 'completes'].entries())
    for (const isApplied of [false, true])
      for (const successor of ['itself', 'another'])
        it(`counts once if a runner fails ${isApplied ? 'after' : 'before'} it ${step}, and ${successor} goes on`, async () => {
          const name = `${at}-${isApplied}-${successor}`;
          await schedule(name);
          const first = failing(at + 1, isApplied);
          await assert.rejects(first.runUntil(name, 1), /crash/);
          await (successor === 'itself' ? first : runner()).runUntil(name, 3);
          assert.deepEqual(await rowsOf(name), ['1', '2', '3']);
        });

  it('runs again if its prepared transaction is aborted, as at its timeout', async () => {
    await schedule('aborted');
    const { store, runUntil } = failing(2, true);
    await assert.rejects(runUntil('aborted', 1), /crash/);
    await Transaction.begin(client, store.values.get('aborted', 'writer') as string, 1_000);
    await runner().runUntil('aborted', 3);
    assert.deepEqual(await rowsOf('aborted'), ['1', '2', '3']);
  });

  for (const pausedAt of [1, 2, 3])
    it(`fences a runner that pauses before its write ${pausedAt} while another goes on`, async () => {
      const name = `paused-${pausedAt}`;
      await schedule(name);
      let writes = 0;
      const paused = runner(async (write) => {
        if (++writes === pausedAt) await runner().runUntil(name, 2);
        return write();
      });
      assert.equal(await paused.commits.commit(paused.next(name)), false);
      await paused.runUntil(name, 3);
      assert.deepEqual(await rowsOf(name), ['1', '2', '3']);
    });

  it('has no effect if the query was saved again during the run', async () => {
    await schedule('changed');
    const { store, commits, next } = runner();
    const commit = next('changed');
    await store.save('changed', store.existing('changed'), {});
    assert.equal(await commits.commit(commit), false);
  });
});
