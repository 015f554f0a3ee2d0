import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { parse } from 'yaml';
import { NAMES } from '../../tools/release/names.ts';
import { ROOT, VERSION } from '../../tools/release/project.ts';

const read = (file: string): string => readFileSync(join(ROOT, file), 'utf8');

// Tools and readers need these names in their own files.
const REPEATED = {
  'deploy/helm/chronik/Chart.yaml': [`\nversion: ${VERSION}\n`, `appVersion: "${VERSION}"`],
  'examples/java/pom.xml': [`<chronik.group>${NAMES.mavenGroup}<`, `>${VERSION}<`],
  'docs/embedding.md': [`-${VERSION}.tgz`],
  'docs/testing.md': [`${NAMES.mavenGroup}:chronik-junit:${VERSION}`, `release ${NAMES.pypi}`],
};

for (const [file, texts] of Object.entries(REPEATED)) {
  test(`${file} has the version and the names of publishing.json`, () => {
    assert.deepEqual(
      texts.filter((text) => !read(file).includes(text)),
      [],
    );
  });
}

test('on a tag, every job of the release workflow waits for the check of the names', () => {
  const { jobs } = parse(read('.github/workflows/release.yml'));
  const check = jobs.names.steps.find(({ run }: { run?: string }) => run === 'node tools/check-publishing.ts');
  assert.equal(check?.if, "github.event_name == 'push'");
  const waits = (name: string): boolean => name === 'names' || [jobs[name].needs ?? []].flat().some(waits);
  for (const name of Object.keys(jobs)) {
    assert.ok(waits(name), name);
    if (name.startsWith('publish')) assert.equal(jobs[name].if, check.if, name);
  }
});
