import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { NAMES, ROOT, run } from './project.ts';

const LOCAL_IMAGE = /^ {2}# Build it with deploy\/Dockerfile\.\n {2}repository: chronik$/m;

/** Packages the Helm chart, with the published image as its default. */
export function writeChart(folder: string, work: string): void {
  const chart = join(work, 'chart');
  cpSync(join(ROOT, 'deploy/helm/chronik'), chart, { recursive: true });
  const values = readFileSync(join(chart, 'values.yaml'), 'utf8');
  if (!LOCAL_IMAGE.test(values)) throw new Error(`the chart's values.yaml does not match ${LOCAL_IMAGE}`);
  writeFileSync(join(chart, 'values.yaml'), values.replace(LOCAL_IMAGE, `  repository: ${NAMES.image}`));
  run(work, 'helm', 'package', chart, '--destination', join(folder, 'chart'));
}
