import { appendFileSync, cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { NAMES } from './names.ts';
import { ROOT, run } from './project.ts';

const LOCAL_IMAGE = /^ {2}# Build it with deploy\/Dockerfile\.\n {2}repository: chronik$/m;

/** Packages the Helm chart, with the owner's image as its default if there is one. */
export function writeChart(folder: string, work: string): void {
  const chart = join(work, 'chart');
  cpSync(join(ROOT, 'deploy/helm/chronik'), chart, { recursive: true });
  const values = readFileSync(join(chart, 'values.yaml'), 'utf8');
  if (!LOCAL_IMAGE.test(values)) throw new Error(`the chart's values.yaml does not match ${LOCAL_IMAGE}`);
  if (NAMES.image !== undefined)
    writeFileSync(join(chart, 'values.yaml'), values.replace(LOCAL_IMAGE, `  repository: ${NAMES.image}`));
  if (NAMES.repository !== undefined) appendFileSync(join(chart, 'Chart.yaml'), `home: ${NAMES.repository}\n`);
  run(work, 'helm', 'package', chart, '--destination', join(folder, 'chart'));
}
