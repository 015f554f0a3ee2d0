import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { brotliCompressSync, brotliDecompressSync, constants, gunzipSync } from 'node:zlib';

/** Selects how an archive is written (writers.ts), and how its work goes on after the first start (sequels.ts). */
export type Kind = 'store' | 'backup' | 'link' | 'move';

/** Data that a release has written, and how it is opened. The name begins with the data format. */
export interface Archive {
  readonly name: string;
  readonly kind?: Kind;
  /** The name of another archive, whose file this one opens in another way. */
  readonly file?: string;
  /** The data folders in it, by node id from 1. */
  readonly folders: readonly string[];
  /** The data folder of a standalone server beside the nodes, which a link reads. */
  readonly source?: string;
  readonly settings?: Readonly<Record<string, string>>;
  /** Further settings of node 1. */
  readonly firstSettings?: Readonly<Record<string, string>>;
  /** The command of `chronik-server`, if not `standalone`. */
  readonly mode?: string;
  /** A command that brings the data into the running, empty node. */
  readonly restore?: string;
}

/** Iceberg tables and `wal.dir` have absolute paths, so each archive is unpacked where that of format 4 was written. */
export const FOLDER = '/tmp/chronik-promise-0.4';

/** Of the archives that have users. The password is made up. */
export const LOGIN = 'admin:fake-password-of-admin';

const THREE = ['node-1', 'node-2', 'node-3'];
const ACLS = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS;User:admin',
  // With ACLs, the schema registry needs a listener with logins.
  listeners: 'PLAINTEXT://127.0.0.1:9092,SASL_PLAINTEXT://127.0.0.1:9094',
  'advertised.listeners': 'PLAINTEXT://127.0.0.1:9092,SASL_PLAINTEXT://127.0.0.1:9094',
};
const STORE = { 'remote.log.storage.system.enable': 'true', 'object.store.url': `${FOLDER}/store` };
const NO_BALANCING = { 'balancer.enable': 'false', 'auto.leader.rebalance.enable': 'false' };

/** The archives that `--record` writes for a data format. */
function archivesOf(format: number): Archive[] {
  // Tokens and `cluster restore` wait for a multiple of the first interval.
  const store = { ...STORE, 'recovery.copy.interval.ms': '500', 'remote.log.manager.task.interval.ms': '100' };
  return [
    { name: `${format}-store`, kind: 'store', folders: ['node-1'], settings: store },
    {
      name: `${format}-store-restored`,
      file: `${format}-store`,
      folders: ['empty'],
      settings: store,
      mode: 'raft-cluster --node-id 1 --raft-addr 127.0.0.1:9093 --bootstrap',
      restore: 'cluster restore',
    },
    { name: `${format}-backup`, kind: 'backup', folders: ['node-1'] },
    {
      name: `${format}-backup-restored`,
      file: `${format}-backup`,
      folders: ['empty'],
      restore: `restore --from ${FOLDER}/backup`,
    },
    {
      name: `${format}-link`,
      kind: 'link',
      folders: ['node-1'],
      source: 'source',
      firstSettings: { ...NO_BALANCING, cores: '2', 'link.sync.interval.ms': '200' },
    },
    { name: `${format}-cluster-moving`, kind: 'move', folders: THREE, settings: NO_BALANCING },
  ];
}

export const ARCHIVES: readonly Archive[] = [
  { name: '1-standalone-clean', folders: ['.'] },
  { name: '1-standalone-killed', folders: ['.'] },
  { name: '1-cluster-clean', folders: THREE },
  { name: '1-cluster-killed', folders: THREE },
  { name: '2-single-killed', folders: ['node-1'], settings: ACLS },
  { name: '2-cluster-clean', folders: THREE, settings: { cores: '2' } },
  { name: '2-tiered', folders: ['node-1'], settings: { ...ACLS, ...STORE } },
  { name: '2-backup', folders: ['empty'], restore: `restore --from ${FOLDER}/backup` },
  { name: '3-node-killed', folders: ['node-1'], settings: { ...ACLS, ...STORE } },
  { name: '3-backup', folders: ['empty'], restore: `restore --from ${FOLDER}/backup` },
  { name: '4-cluster-killed', folders: THREE, settings: STORE, firstSettings: { 'wal.dir': `${FOLDER}/wal-1` } },
  ...archivesOf(5),
  ...archivesOf(6),
];

export const dataPath = (file: string): string => join(import.meta.dirname, 'data', file);

/** Gives FOLDER the contents of an archive, or none. */
export function mountFolder(archive?: Archive): void {
  execFileSync('mount', ['-t', 'tmpfs', 'none', FOLDER]);
  if (archive === undefined) return;
  const path = dataPath(`${archive.file ?? archive.name}.tar`);
  const input = existsSync(`${path}.gz`)
    ? gunzipSync(readFileSync(`${path}.gz`))
    : brotliDecompressSync(readFileSync(`${path}.br`));
  execFileSync('tar', ['-x', '-C', FOLDER, '--no-same-owner'], { input });
}

/** Unlike that of gzip, Brotli's window reaches from a segment to its copies. */
export function packFolder({ name }: Archive): void {
  const flags = ['--sort=name', '--owner=0', '--group=0', '--numeric-owner', '--exclude=remote-cache'];
  const tar = execFileSync('tar', ['-c', ...flags, '-C', FOLDER, '.'], { maxBuffer: 1 << 30 });
  const params = { [constants.BROTLI_PARAM_LGWIN]: 24, [constants.BROTLI_PARAM_QUALITY]: 9 };
  writeFileSync(dataPath(`${name}.tar.br`), brotliCompressSync(tar, { params }));
}
