// The names that need a domain or an account of the project's owner.
import { readFileSync } from 'node:fs';

const REGISTRY_PATH = /^[a-z\d-]+[.:][a-z\d.:-]+(\/[a-z\d._-]+)+$/;

/** The form of each entry of publishing.json, and what to enter. The forms keep XML, YAML and shell commands intact. */
const FIELDS = {
  repository: [/^https:\/\/[\w.:-]+(\/[\w.~-]+)+(?<!\.git)$/, 'the https address of your Git repository, without .git'],
  developer: [/^[^<>&\n]+$/, 'the author that Maven Central shows, without <, > and &'],
  npm: [/^(@[a-z\d._-]+\/)?[a-z\d][a-z\d._-]*$/, 'the name of your npm package'],
  pypi: [/^[a-z\d]+([._-][a-z\d]+)*$/, 'the name of your PyPI project, in lower case'],
  mavenGroup: [/^[\w-]+(\.[\w-]+)+$/, 'your verified namespace on Maven Central'],
  image: [REGISTRY_PATH, 'your container image as REGISTRY/PATH, without a tag'],
  charts: [REGISTRY_PATH, 'your OCI repository for Helm charts as REGISTRY/PATH'],
} as const;

type Field = keyof typeof FIELDS;

const file = JSON.parse(readFileSync(new URL('../../publishing.json', import.meta.url), 'utf8'));
const entered: Partial<Record<Field, string>> = Object.fromEntries(
  Object.entries<string>(file).filter(([, name]) => name),
);
const lacking = (Object.keys(FIELDS) as Field[]).filter((field) => !FIELDS[field][0].test(entered[field] ?? ''));

/** Where nothing is entered, packages are named after their imports. Those names serve only to install from files. */
export const NAMES = { npm: 'chronik-stream', pypi: 'chronik-stream', mavenGroup: 'io.chronik', ...entered } as const;

export const IS_PUBLISHABLE = lacking.length === 0;

/** Ends the process unless all names are entered. */
export function requireAllNames(): void {
  refuse('Nothing can be published until you enter names that you own in publishing.json', lacking);
}

/** Ends the process if an entered name is malformed. */
export function requireValidNames(): void {
  const malformed = lacking.filter((field) => field in entered);
  refuse('Correct these names in publishing.json', malformed);
}

function refuse(reason: string, fields: readonly Field[]): void {
  if (fields.length === 0) return;
  const lines = fields.map((field) => `  "${field}": ${FIELDS[field][1]}`);
  console.error([`${reason}:`, ...lines, 'See "Accounts" in CONTRIBUTING.md.'].join('\n'));
  process.exit(1);
}
