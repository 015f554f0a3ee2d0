import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { AlignedMemory, addressSpaceWarning } from '../../src/log/disk/aligned-memory.ts';
import { addressOf } from '../../src/log/disk/buffer-address.ts';
import { withFolder } from './opened.ts';

const LINUX_ONLY = { skip: process.platform !== 'linux' };

for (const [how, findAddress] of Object.entries({ known: addressOf, unknown: () => undefined })) {
  test(`pieces of aligned memory begin at whole blocks and do not overlap, with addresses ${how}`, LINUX_ONLY, () => {
    let fallbacks = 0;
    const memory = new AlignedMemory(findAddress, () => void fallbacks++);
    const pieces = [300, 5_000, 4_096, 100_000, 49 << 20, 300].map((size) => memory.take(size));
    for (const piece of pieces) assert.equal(addressOf(piece)! % 4_096n, 0n);
    for (const [at, piece] of pieces.entries()) piece.fill(at + 1);
    for (const [at, piece] of pieces.entries()) assert.deepEqual([piece[0], piece.at(-1)], [at + 1, at + 1]);
    assert.equal(fallbacks > 0, how === 'unknown');
  });
}

test('aligned memory begins at a huge page', LINUX_ONLY, () => {
  assert.equal(addressOf(new AlignedMemory().take(4_096))! % (2n << 20n), 0n);
});

test(
  'a log can be opened within a limit of the address space that leaves room for its buffers',
  LINUX_ONLY,
  async () => {
    const source = new URL('../../src/log/disk/aligned-memory.ts', import.meta.url).href;
    const program = `import { AlignedMemory } from ${JSON.stringify(source)};
    const memory = new AlignedMemory(() => undefined);
    const pieces = Array.from({ length: 10 }, () => memory.take(4 << 20).fill(1));
    console.log(pieces.filter((piece) => piece[0] === 1).length);`;
    // Twenty gigabytes: enough for two reservations of WebAssembly.Memory, but not for three.
    const shell = 'ulimit -v 20971520; exec "$0" --disable-warning=ExperimentalWarning --input-type=module -e "$1"';
    const { stdout } = await promisify(execFile)('sh', ['-c', shell, process.execPath, program]);
    assert.equal(stdout, '10\n');
  },
);

test('a limit of the address space that is too low for the server causes a warning', LINUX_ONLY, async () => {
  await withFolder(async (folder) => {
    const path = join(folder, 'limits');
    const line = (limit: string): string =>
      `Max cpu time   unlimited\nMax address space         ${limit}   unlimited  bytes\n`;
    await writeFile(path, line('1677721600'));
    assert.match((await addressSpaceWarning(path)) ?? '', /1600 MB/);
    await writeFile(path, line('unlimited'));
    assert.equal(await addressSpaceWarning(path), undefined);
  });
});
