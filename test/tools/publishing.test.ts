import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { NAMES, ROOT, VERSION } from '../../tools/release/project.ts';

// Tools and readers need these names in their own files.
const REPEATED = {
  'package.json': [`"name": "${NAMES.npm}"`, `"url": "git+${NAMES.repository}.git"`],
  'README.md': [`git clone ${NAMES.repository} `],
  'deploy/helm/chronik/Chart.yaml': [
    `home: ${NAMES.repository}\n`,
    `\nversion: ${VERSION}\n`,
    `appVersion: "${VERSION}"`,
  ],
  'examples/java/pom.xml': [`<groupId>${NAMES.mavenGroup}</groupId>`, `>${VERSION}<`],
  'wrappers/java/io/chronik/junit/BundledServer.java': [`${NAMES.mavenGroup}:chronik-runtime`],
  'docs/testing.md': [`${NAMES.mavenGroup}:chronik-junit:${VERSION}`, `release ${NAMES.pypi}`],
};

for (const [file, texts] of Object.entries(REPEATED)) {
  test(`${file} has the version and the names of publishing.json`, () => {
    const content = readFileSync(join(ROOT, file), 'utf8');
    assert.deepEqual(
      texts.filter((text) => !content.includes(text)),
      [],
    );
  });
}
