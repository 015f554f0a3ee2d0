// Records how Java reads properties files and named classes in patterns, and how Kafka's clients resolve config
// providers. Needs the step `java` of compat/setup.sh.
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CASES, RECORDED, VARIABLES, writeProvidedFiles } from '../test/support/java-cases.ts';
import { withFolder } from '../test/support/process.ts';
import { kafkaJars } from '../test/support/system/paths.ts';

await withFolder(async (folder) => {
  writeProvidedFiles(folder);
  const program = join(import.meta.dirname, 'java-reference/JavaReference.java');
  const output = execFileSync('java', ['-cp', `${kafkaJars}/*`, program], {
    input: JSON.stringify(CASES).replaceAll('FOLDER', folder),
    env: { PATH: process.env['PATH'], ...VARIABLES },
    encoding: 'utf8',
    stdio: 'pipe',
  });
  writeFileSync(RECORDED, `${output.replaceAll(folder, 'FOLDER')}\n`);
});
