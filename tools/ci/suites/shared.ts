// Steps of compat/setup.sh for `needs`.
export const CLIENTS = ['debian', 'python', 'javascript', 'go', 'java', 'native'];
export const S3 = [...CLIENTS, 's3'];

export const tests = (files: string): string => `npm run --silent test:unit -- ${files}`;

export const scenarios = (names: string): string => `node compat/run.ts cluster/scenarios --seed $SEED --only ${names}`;
// Scenarios that have a check of their own.
export const LOSSES = 'all-addresses-changed,only-replica-lost,majority-lost';
export const WAY_BACK = 'mixed-releases,rolling-upgrade-with-logins,search-upgrade,upgrade-from-0.6';
