/** Data that a release has written, and how it is opened. The name begins with the data format. */
export interface Archive {
  readonly name: string;
  /** The data folders in it, by node id from 1. */
  readonly folders: readonly string[];
  readonly settings?: Readonly<Record<string, string>>;
  /** Further settings of node 1. */
  readonly firstSettings?: Readonly<Record<string, string>>;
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
];
