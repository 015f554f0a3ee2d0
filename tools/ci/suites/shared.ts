export const src = (...modules: string[]): string[] => modules.map((module) => `src/${module}/`);

// Paths for `when`.
export const STORAGE = src('raft', 'log', 'replication', 'transport', 'base');
export const CLUSTER = src('cluster', 'metadata', 'server', 'admin');
export const KAFKA = src('broker', 'coordinator', 'protocol', 'api', 'codecs');
export const SECURITY = src('security', 'config', 'broker/security');
export const STORE = src('tiering', 'object-store', 'recovery-points', 'disaster-recovery');
export const LINKS = src('links', 'client', 'cli/commands/link');
export const WEB = src('web', 'decoding', 'schemas', 'json-records', 'http');

// Paths for `reads`.
export const PAGES = ['docs/', 'README.md', 'CHANGELOG.md'];

// Steps of compat/setup.sh for `needs`.
export const CLIENTS = ['debian', 'python', 'javascript', 'go', 'java', 'native'];
export const S3 = [...CLIENTS, 's3'];

export const tests = (files: string): string => `npm run --silent test:unit -- ${files}`;

export const scenarios = (names: string): string => `node compat/run.ts cluster/scenarios --seed $SEED --only ${names}`;
// Scenarios that have a check of their own.
export const LOSSES = 'all-addresses-changed,only-replica-lost,majority-lost';
export const WAY_BACK = 'mixed-releases,rolling-upgrade-with-logins,search-upgrade,upgrade-from-0.6';
