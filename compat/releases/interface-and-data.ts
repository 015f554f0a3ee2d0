// Checks what the releases have promised: each line of ../promise/interface.txt still holds, and the data of each format opens
// completely, takes a record, and opens again. Needs kcat, and the right to create namespaces.
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, pause } from '../../test/support/system/expect.ts';
import { repositoryRoot } from '../../test/support/system/paths.ts';
import { ARCHIVES, type Archive, dataPath, FOLDER, mountFolder } from '../promise/archives.ts';
import { readContents } from '../promise/contents.ts';
import { declaredInterface } from '../promise/declared.ts';
import { withNodes } from '../promise/nodes.ts';
import { finishMove, SEQUELS } from '../promise/sequels.ts';
import { metricLabels, servedInterface } from '../promise/served.ts';
import { Session } from '../promise/session.ts';
import { brokenLines } from '../promise/upper-bounds.ts';
import { writeArchive } from '../promise/writers.ts';
import { readFlags } from '../support/flags.ts';
import { restartInNamespaces } from '../support/namespaces.ts';
import { printTotals } from '../support/verdict.ts';

const SNAPSHOT = join(import.meta.dirname, '../promise/interface.txt');
const CORRECTIONS = join(import.meta.dirname, '../promise/corrections.txt');
/** After a start, leaders, coordinators and the web process take a moment. */
const SETTLE_MS = 120_000;
/** Only these show the fields of users, ACLs, quotas, schema rules, tables and some topic settings. */
const WITH_MORE_FIELDS = ['1-standalone-clean', '3-node-killed', '4-cluster-killed'];

const { values } = readFlags({
  '--only ARCHIVE,ARCHIVE': 'only these archives, and not the interface',
  '--newest': 'only the interface, with the archives that it needs, and those of the newest format',
  '--record CHECKOUT': 'replace the interface by that of this release, and let it write and read missing archives',
  '--inside': 'set by the program when it starts itself in namespaces',
});
if (!values.inside) process.exit(runInNamespaces());

const checkout = resolve(values.record ?? repositoryRoot);
const found = new Set<string>();
const sampled = new Set<string>();
const counts = { passed: 0, failed: 0 };
execFileSync('ip', ['link', 'set', 'lo', 'up']);
for (const archive of ARCHIVES.filter(isWanted)) await check(archive.name, () => checkArchive(archive));
// The fields of answers are collected from all archives.
if (values.only === undefined) await check('interface', checkInterface);
printTotals(counts.passed, counts.failed);
process.exit();

function isWanted({ name }: Archive): boolean {
  const isNewest = Number.parseInt(name, 10) === Number.parseInt(ARCHIVES.at(-1)!.name, 10);
  if (values.newest) return isNewest || WITH_MORE_FIELDS.includes(name);
  return values.only?.split(',').includes(name) ?? true;
}

/** The archives name the addresses and the folder that they were written with. In namespaces, neither is anybody else's. */
function runInNamespaces(): number {
  // The empty folder stays: its removal would also unmount the archive of another run.
  mkdirSync(FOLDER, { recursive: true });
  return restartInNamespaces();
}

async function check(name: string, run: () => Promise<void>): Promise<void> {
  const begunMs = Date.now();
  const error = await run().catch((thrown: Error) => thrown);
  counts[error === undefined ? 'passed' : 'failed']++;
  console.log(
    error === undefined
      ? `ok      ${name} (${Math.round((Date.now() - begunMs) / 1_000)} s)`
      : `FAILED  ${name}: ${error.message}`,
  );
}

async function checkArchive(archive: Archive): Promise<void> {
  const path = dataPath(archive.name);
  if (values.record !== undefined && archive.kind !== undefined && !existsSync(`${path}.tar.br`))
    await writeArchive(checkout, archive, archive.kind);
  mountFolder(archive);
  const session = new Session(checkout, archive, found);
  const written = await withNodes(checkout, archive, async (nodes) => {
    await (archive.kind === 'move' ? finishMove(session, nodes) : nodes.start());
    if (archive.restore !== undefined) await session.chronik(archive.restore);
    const contents = await settledContents(session);
    if (values.record !== undefined && !existsSync(`${path}.txt`))
      writeFileSync(`${path}.txt`, `${contents.join('\n')}\n`);
    compare('after the first start', linesOf(`${path}.txt`), contents);
    if (archive === ARCHIVES.at(-1)) for await (const line of servedInterface(session)) found.add(line);
    if (archive.kind !== undefined) await SEQUELS[archive.kind](session, nodes);
    const topic = contents.some((line) => line.startsWith('partition ["plain"')) ? 'plain' : 'clicks';
    await session.chronik(`produce ${topic}`, 'written later\n');
    expect((await session.chronik(`consume ${topic}`)).includes('written later\n'), 'the new record is missing');
    for (const at of archive.folders.keys()) for await (const line of metricLabels(at, sampled)) found.add(line);
    return settledContents(session);
  });
  await withNodes(checkout, archive, async (nodes) => {
    await nodes.start();
    compare('after the second start', written, await settledContents(session));
  });
  // The unpacked files are in memory.
  execFileSync('umount', ['--lazy', FOLDER]);
}

/** Repeats a reading that fails, but never one that differs. */
async function settledContents(session: Session): Promise<string[]> {
  for (const endMs = Date.now() + SETTLE_MS; ; await pause(1_000)) {
    try {
      return await readContents(session);
    } catch (error) {
      if (Date.now() > endMs) throw error;
    }
  }
}

/** A later release may add entries to the audit, and settings to restored topics. */
function compare(when: string, expected: readonly string[], actual: readonly string[]): void {
  const missing = expected.filter((line) => !actual.includes(line));
  const added = actual.filter((line) => !expected.includes(line) && !/^(audit|setting) /.test(line));
  const lines = [...missing.map((line) => `  - ${line}`), ...added.map((line) => `  + ${line}`)];
  expect(lines.length === 0, `${when}:\n${lines.join('\n')}`);
}

async function checkInterface(): Promise<void> {
  for (const line of await declaredInterface(checkout)) found.add(line);
  const promised = linesOf(SNAPSHOT);
  if (values.record !== undefined) {
    writeFileSync(SNAPSHOT, `${[...found].sort().join('\n')}\n`);
    return;
  }
  const corrected = new Set(linesOf(CORRECTIONS));
  // Only a sample shows labels. That the metric exists has a line of its own.
  const unseen = promised.filter((line) => /^metric \w+ label /.test(line) && !sampled.has(line.split(' ')[1]!));
  // This field is null unless the free space of the machine's disk happens to shrink.
  const timeLeft = 'field chronik cluster status .members[].disk.timeLeftMs: ';
  if (![...found].some((line) => line.startsWith(timeLeft))) unseen.push(`${timeLeft}number`);
  for (const line of unseen) console.log(`not checked, for lack of a sample: ${line}`);
  const broken = brokenLines(promised, found).filter((line) => !corrected.has(line) && !unseen.includes(line));
  expect(
    broken.length === 0,
    `these lines no longer hold. If users gain by that, add them to ${CORRECTIONS}, and an upgrade step to the changelog:\n${broken.join('\n')}`,
  );
}

function linesOf(file: string): string[] {
  return readFileSync(file, 'utf8')
    .split('\n')
    .filter((line) => line !== '' && !line.startsWith('#'));
}
