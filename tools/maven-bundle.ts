// Signs the Maven artifacts of `npm run release` with the default key of GnuPG, and writes the archive that Maven
// Central's portal takes. Refuses artifacts that break its rules (central.sonatype.org/publish/requirements).
//
//   node tools/maven-bundle.ts [--trial] REPOSITORY BUNDLE.zip       $GPG_PASSPHRASE unlocks the key
//
// --trial checks and signs without the names of publishing.json. Maven Central refuses a bundle that lacks them.
import { execFileSync } from 'node:child_process';
import { existsSync, globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { requireAllNames } from './release/names.ts';
import { folderEntries, writeZip } from './release/zip.ts';

const { values, positionals } = parseArgs({ allowPositionals: true, options: { trial: { type: 'boolean' } } });
const POM_ELEMENTS = ['name', 'description', 'licenses', 'developers', ...(values.trial ? [] : ['url', 'scm'])];

const [repository, bundle] = positionals;
if (repository === undefined || bundle === undefined) {
  console.error('usage: node tools/maven-bundle.ts [--trial] REPOSITORY BUNDLE.zip');
  process.exit(2);
}
if (!values.trial) requireAllNames();

const artifacts = globSync('**/*.{pom,jar}', { cwd: repository }).map((name) => join(repository, name));
const problems = artifacts.length === 0 ? [`${repository} has no artifacts`] : artifacts.flatMap(problemsOf);
if (problems.length > 0) {
  console.error(`Maven Central would refuse the bundle:\n${problems.join('\n')}`);
  process.exit(1);
}
const SIGN = ['--batch', '--yes', '--pinentry-mode', 'loopback', '--passphrase-fd', '0', '--armor', '--detach-sign'];
for (const artifact of artifacts)
  execFileSync('gpg', [...SIGN, artifact], { input: process.env['GPG_PASSPHRASE'] ?? '' });
writeZip(bundle, folderEntries(repository));

function problemsOf(artifact: string): string[] {
  const needed = [`${artifact}.md5`, `${artifact}.sha1`];
  const lacking: string[] = [];
  if (artifact.endsWith('.pom')) {
    const pom = readFileSync(artifact, 'utf8');
    lacking.push(...POM_ELEMENTS.filter((name) => !new RegExp(`^ {2}<${name}>`, 'm').test(pom)));
    if (!pom.includes('<packaging>pom</packaging>'))
      needed.push(...['.jar', '-sources.jar', '-javadoc.jar'].map((suffix) => artifact.replace(/\.pom$/, suffix)));
  }
  return [
    ...needed.filter((file) => !existsSync(file)).map((file) => `${file} is missing`),
    ...lacking.map((name) => `${artifact} has no <${name}>`),
  ];
}
