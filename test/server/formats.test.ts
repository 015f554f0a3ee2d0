import assert from 'node:assert/strict';
import { cp, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { crc32, crc32c } from '@node-rs/crc32';
import { silentLogger } from '../../src/base/index.ts';
import { COMMIT_HEADER_BYTES, COMMIT_MAGIC, FRAME_BYTES } from '../../src/log/wal/wal-format.ts';
import { Chronik, StartError } from '../../src/server/index.ts';
import { serverOptions } from '../../src/server/options.ts';
import { startServer } from '../../src/server/server.ts';
import { freePort } from '../support/free-port.ts';
import { withFolder } from '../support/process.ts';

/** A file of a data folder as a later release would write it: intact, but with another version. */
const LATER: Readonly<Record<string, { readonly edit: (bytes: Buffer) => Buffer; readonly message: RegExp }>> = {
  format: {
    edit: () => Buffer.from('chronik-log 5\n'),
    message:
      /format says "chronik-log 5"; this program reads "chronik-log 1" to "chronik-log 4" only: use the program that wrote it$/,
  },
  'node.json': {
    edit: (bytes) => Buffer.from(JSON.stringify({ ...JSON.parse(bytes.toString()), version: 2 })),
    message: /node\.json has version 2; this program reads version 1 only: use the program that wrote it\.$/,
  },
  checkpoint: {
    edit: (bytes) => {
      const headBytes = bytes.indexOf('\n');
      const text = JSON.stringify({ ...JSON.parse(bytes.toString('utf8', 9, headBytes)), version: 3, later: [] });
      const head = `${crc32(text).toString(16).padStart(8, '0')} ${text}`;
      return Buffer.concat([Buffer.from(head), bytes.subarray(headBytes)]);
    },
    message: /checkpoint is of version 3; this program reads versions up to 2 only: use the program that wrote it$/,
  },
  'wal/0001.wal': {
    edit: (bytes) => {
      assert.equal(bytes.readUInt32LE(0), COMMIT_MAGIC);
      bytes.writeUInt32LE(3, 8);
      const framesEnd = COMMIT_HEADER_BYTES + bytes.readUInt32LE(12) * FRAME_BYTES;
      bytes.writeUInt32LE(crc32c(bytes.subarray(8, framesEnd)), 4);
      return bytes;
    },
    message: /0001\.wal has a commit of version 3 at position 0; this program reads versions up to 2 only: use the/,
  },
};

test('files of a later release are rejected at startup with one line that names file and version', async () => {
  await withFolder(async (folder) => {
    const written = join(folder, 'written');
    const settings = { 'wal.file.bytes': 1 << 20, 'wal.bytes': 16 << 20 };
    const chronik = await Chronik.start({ storage: { folder: written }, settings });
    // Copied while the server is running, so that the write-ahead log has to be replayed.
    const filter = (path: string): boolean => !/\.(new|next)$/.test(path);
    const copies = Object.keys(LATER).map((file) => cp(written, join(folder, file), { recursive: true, filter }));
    await Promise.all(copies).finally(() => chronik.stop());
    assert.equal(await readFile(join(written, 'format'), 'utf8'), 'chronik-log 4\n');
    for (const [file, { edit, message }] of Object.entries(LATER)) {
      const path = join(folder, file, file);
      await writeFile(path, edit(await readFile(path)));
      const start = Chronik.start({ storage: { folder: join(folder, file) }, settings });
      start.then(
        (started) => started.stop(),
        () => {},
      );
      await assert.rejects(start, (error) => {
        assert.ok(error instanceof StartError, String(error));
        assert.match(error.message, message);
        assert.doesNotMatch(error.message, /\n/);
        return true;
      });
    }
  });
});

test('a node of a cluster raises the format of its folder when the feature level allows it', async () => {
  await withFolder(async (folder) => {
    const host = '127.0.0.1';
    const more = ['--node-id', '1', '--raft-addr', `${host}:${await freePort()}`, '--bootstrap', 'raft-cluster'];
    const options = serverOptions({ host, storage: { folder }, settings: { 'wal.file.bytes': 1 << 20 } }, more);
    const onFatal = (error: Error): never => {
      throw error;
    };
    const format = (): Promise<string> => readFile(join(folder, 'format'), 'utf8');
    const server = await startServer(options, { logger: silentLogger, onFatal });
    // Written before the node knew whether members of release 0.4 exist.
    const atStart = await format();
    const { featureLevel } = await server.admin.status().finally(() => server.stop());
    assert.equal(featureLevel, 9);
    const changelog = await readFile(new URL('../../CHANGELOG.md', import.meta.url), 'utf8');
    assert.ok(changelog.includes(`| 0.6.0 | 6 | ${featureLevel} |`), 'it calls that level data format 6');
    assert.equal(atStart, 'chronik-log 2\n');
    assert.equal(await format(), 'chronik-log 4\n');
  });
});
