// Builds all release artifacts: the npm package, and for each platform a Python wheel and the jars of the JUnit
// extension. Needs a JDK 25 and Maven for the jars, and Helm for the chart, which is built only if named. Publishes nothing.
//
//   npm run release -- [--platform linux-x64]... [--only npm|python|java|chart]... [--out FOLDER] [--unchecked]
//
// Artifacts that can be published need a pass of every check. --unchecked is for the checks and workflows that test them.
import { spawnSync } from 'node:child_process';
import { globSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { writeChart } from './release/chart.ts';
import { writeExtension, writeRuntimeJar } from './release/maven.ts';
import { IS_PUBLISHABLE, requireValidNames } from './release/names.ts';
import { writeNpmPackage } from './release/npm.ts';
import { PLATFORMS, type Platform, ROOT, run } from './release/project.ts';
import { runtimeEntries } from './release/runtime.ts';
import { writeSourcePackage, writeWheel } from './release/wheel.ts';

const { values } = parseArgs({
  options: {
    platform: { type: 'string', multiple: true, default: Object.keys(PLATFORMS) },
    only: { type: 'string', multiple: true, default: ['npm', 'python', 'java'] },
    out: { type: 'string', default: join(ROOT, 'release') },
    unchecked: { type: 'boolean', default: false },
  },
});
for (const [given, known] of [
  [values.platform, Object.keys(PLATFORMS)],
  [values.only, ['npm', 'python', 'java', 'chart']],
]) {
  const unknown = given!.find((each) => !known!.includes(each));
  if (unknown === undefined) continue;
  console.error(`release: "${unknown}" is none of ${known!.join(', ')}`);
  process.exit(2);
}
requireValidNames();
if (IS_PUBLISHABLE && !values.unchecked) {
  const { status } = spawnSync('bash', [join(ROOT, '.ci/run'), '--release'], { stdio: 'inherit' });
  if (status !== 0) {
    console.error('release: not every check has passed; run .ci/run --all, and then .ci/run');
    process.exit(1);
  }
}

const out = resolve(values.out);
const [hasPython, hasJava] = [values.only.includes('python'), values.only.includes('java')];
const work = mkdtempSync(join(tmpdir(), 'chronik-release-'));
try {
  mkdirSync(out, { recursive: true });
  if (values.only.includes('chart')) writeChart(out, work);
  if (values.only.some((each) => each !== 'chart')) writePackages();
} finally {
  rmSync(work, { recursive: true, force: true });
}
for (const name of globSync('**/*.{tgz,whl,tar.gz,jar}', { cwd: out }).sort()) console.log(join(out, name));
if (!IS_PUBLISHABLE)
  console.error(
    'release: these files are for local use; to publish, enter your names in publishing.json and build again',
  );

function writePackages(): void {
  run(ROOT, 'npm', 'run', '--silent', 'build');
  // The other artifacts are made from this one.
  const tarball = join(work, run(ROOT, 'npm', 'pack', '--silent', '--ignore-scripts', '--pack-destination', work));
  writeNpmPackage(out, tarball, work);
  if (hasPython) writeSourcePackage(out, work);
  if (hasJava) writeExtension(join(out, 'maven'), work);
  for (const platform of hasPython || hasJava ? (values.platform as Platform[]) : []) {
    const runtime = runtimeEntries(tarball, platform, work);
    if (hasPython) writeWheel(out, platform, runtime);
    if (hasJava) writeRuntimeJar(join(out, 'maven'), platform, runtime);
  }
}
