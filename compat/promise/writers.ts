import { existsSync, globSync } from 'node:fs';
import { expect, pause, until } from '../../test/support/system/expect.ts';
import { type Archive, FOLDER, type Kind, mountFolder, packFolder } from './archives.ts';
import { digest, readRecords } from './contents.ts';
import { withNodes } from './nodes.ts';
import { PATIENCE_MS } from './requests.ts';
import { BACKUP, committedOffsets, lead, type Step, uploaded } from './sequels.ts';
import { Session } from './session.ts';
import { TOPICS, Workload } from './workload.ts';

const WHILE_WRITING = {
  'log.cleaner.enable': 'true',
  'log.cleaner.backoff.ms': '100',
  // Each check flushes tiered topics, which need 4 MiB between two flushes to be written directly.
  'log.retention.check.interval.ms': '10000',
  'log.segment.delete.delay.ms': '0',
  'replica.move.max.bytes.per.second': `${1 << 20}`,
  'transaction.state.log.num.partitions': '3',
  'share.coordinator.state.topic.num.partitions': '3',
};
/** A segment is closed when it has 1,000 of the Raft-only entries. Deletions add them much faster than uploads. */
const DELETIONS = 1_020;

/** Lets the servers and commands of `checkout` write an archive. The nodes end with SIGKILL. */
export async function writeArchive(checkout: string, archive: Archive, kind: Kind): Promise<void> {
  mountFolder();
  await withNodes(checkout, { ...archive, settings: { ...archive.settings, ...WHILE_WRITING } }, async (nodes) => {
    await nodes.start();
    await WRITERS[kind](new Session(checkout, archive), nodes);
    await nodes.end('SIGKILL');
  });
  packFolder(archive);
}

const registerSchema = (session: Session): Promise<string> =>
  session.chronik('schema register orders-value', '{"type":"record","name":"Order","fields":[]}');

const WRITERS: Readonly<Record<Kind, Step>> = {
  async store(session) {
    const load = new Workload(session, ['remote.storage.enable=true', 'remote.copy.interval.ms=1000']);
    await registerSchema(session);
    await load.create('trickle');
    await load.send(
      'trickle',
      Array.from({ length: DELETIONS + 10 }, () => load.record('kept', 10)),
    );
    for (let offset = 1; offset <= DELETIONS; offset++)
      await session.chronik(`topic delete-records trickle --before-offset ${offset} --yes`);
    const upload = async (): Promise<void> => {
      for (let count = 0; count < 4; count++) {
        await load.send('trickle', [load.record('kept', 80_000)]);
        await uploaded(session, 'trickle');
      }
    };
    await load.begin(upload);
    await load.proceed(upload);
    for (const topic of ['plain', 'payments']) {
      await session.chronik(`config set topic:${topic} local.retention.bytes=${3 << 20}`);
      const first = `${FOLDER}/node-1/${topic}-0/${'0'.repeat(20)}.log`;
      await until(PATIENCE_MS, `only the store has the start of ${topic}`, () => !existsSync(first));
    }
    // The last records of these stay out of the store. Rounds of uploads would flush `large` too often for direct writes.
    for (const topic of ['plain', 'large']) await uploaded(session, topic);
    await session.chronik('config set topic:plain remote.copy.interval.ms=-1');
    await session.chronik('config set topic:large remote.log.copy.disable=true');
    await load.finish();
    // For the snapshots of metadata and offsets.
    await pause(3_000);
  },

  async backup(session) {
    const load = new Workload(session);
    await registerSchema(session);
    await load.begin(() => session.chronik(`backup --all --to ${FOLDER}/backup`));
    await load.proceed(() => session.chronik(BACKUP));
    await load.finish();
  },

  async link(session, nodes) {
    const source = session.atSource();
    const load = new Workload(source);
    const mirrored = async (): Promise<void> => {
      for (const topic of TOPICS) {
        const expected = digest(await readRecords(source, topic));
        await until(
          PATIENCE_MS,
          `${topic} is mirrored`,
          async () => digest(await readRecords(session, topic).catch(() => [])) === expected,
        );
      }
    };
    await nodes.start([1]);
    await load.begin();
    await session.chronik(`link create move --from ${source.bootstrap} --topics *`);
    await mirrored();
    await session.chronik('consume trimmed --group readers --max 30');
    await session.chronik('link promote move --topics again --quiet-seconds 1');
    await load.proceed(() => pause(2_000));
    await mirrored();
    expect(`${await committedOffsets(session, 'billing')}` === '7,7', 'the offsets are not mirrored');
    await nodes.end('SIGKILL', [0]);
    await load.finish(1);
    await nodes.end('SIGTERM', [1]);
  },

  async move(session, nodes) {
    const load = new Workload(session);
    let turn = 0;
    const elect = async (among: number): Promise<void> => {
      turn++;
      for (const topic of TOPICS) await lead(session, topic, 1 + (turn % among));
    };
    await registerSchema(session);
    await load.create('moved');
    await session.chronik('cluster reassign moved:0=1,2');
    await load.begin(async () => {
      for (let batch = 0; batch < 20; batch++) await load.send('moved', [load.record('kept', 50_000)]);
      await lead(session, 'moved', 1 + (turn % 2));
      await elect(3);
    });
    // Without its first segment, the partition is sent as a snapshot, which the rate limit slows down.
    await session.chronik('topic delete-records moved --before-offset 25 --yes');
    for (const node of [3, 2, 1]) {
      await lead(session, 'profiles', node);
      await load.compacted();
    }
    await elect(2);
    await session.chronik('cluster reassign --no-wait moved:0=3,2');
    const isCopying = (): boolean => globSync(`${FOLDER}/node-3/moved-0/*.log*received*`).length > 1;
    await until(PATIENCE_MS, 'node 3 has a part of the partition', isCopying);
    await nodes.end('SIGKILL', [2]);
    expect(isCopying(), 'the copy has ended');
    // Node 3 will need these entries, among them those of elections, from the closed segments of the others.
    await load.proceed(() => elect(2));
    await load.send('moved', [load.record('last', 20)]);
    await load.finish();
  },
};
