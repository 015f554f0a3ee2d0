// Runs the Helm chart on a real Kubernetes of one machine, under an idempotent producer and a consumer: installs the previous release,
// upgrades it, deletes pods and a volume, grows, shrinks, grows again and rolls back. Prints the waits, but judges only records and health.
// Needs root, cgroups v1 and `compat/setup.sh debian python kubernetes kubelet`.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { equal, until } from '../../test/support/system/expect.ts';
import { Load } from '../../test/support/system/load.ts';
import { repositoryRoot } from '../../test/support/system/paths.ts';
import { readFlags } from '../support/flags.ts';
import { printTotals } from '../support/verdict.ts';
import { buildImages, PREVIOUS_RELEASE } from './kubernetes/images.ts';
import { runIsolated } from './kubernetes/isolation.ts';
import { startKubernetes } from './kubernetes/machine.ts';
import { Release } from './kubernetes/release.ts';
import { CHART, STEPS } from './kubernetes/steps.ts';

const CATCH_UP_MS = 300_000;

const { values } = readFlags({
  '--keep FOLDER': 'keep the images and logs there; its images are used again',
  '--only STEP,STEP': ['only these steps', Object.keys(STEPS).join()],
  '--inside': 'set by the program when it starts itself in namespaces',
});
const names = values.only.split(',');
const unknown = names.find((name) => !(name in STEPS));
if (unknown !== undefined) throw new Error(`"${unknown}" is none of ${Object.keys(STEPS).join(', ')}`);
const work = resolve(values.keep ?? mkdtempSync(join(tmpdir(), 'chronik-kubernetes-')));

if (values.inside) process.exit(await check());
try {
  mkdirSync(work, { recursive: true });
  rmSync(join(work, 'machine'), { recursive: true, force: true });
  buildImages(work);
  process.exitCode = runIsolated([
    process.execPath,
    import.meta.filename,
    '--inside',
    '--keep',
    work,
    '--only',
    values.only,
  ]);
} finally {
  if (values.keep === undefined) rmSync(work, { recursive: true, force: true });
}

async function check(): Promise<number> {
  const release = new Release(await startKubernetes(work));
  let [passed, current] = [0, 'install'];
  let load: Load | undefined;
  const step = async (name: string, run: () => Promise<string | undefined>): Promise<void> => {
    current = name;
    const begunMs = Date.now();
    const told = await run();
    console.log(`ok      ${name} (${Math.round((Date.now() - begunMs) / 1_000)} s)${told ? `: ${told}` : ''}`);
    passed++;
  };
  try {
    await step('install', async () => {
      load = await install(release);
      return undefined;
    });
    for (const name of names) await step(name, () => underLoad(release, load!, name));
    await step('records', async () => {
      const { acked, failed, error } = await load!.finish(CATCH_UP_MS);
      equal(failed, 0, `records that failed (${error})`);
      return `${acked} acknowledged, none lost or stored twice`;
    });
  } catch (error) {
    console.log(
      `FAILED  ${current}: ${(error as Error).message}\n${await release.describe()}\n${load?.said.slice(-3_000) ?? ''}`,
    );
    console.log(
      `the clients' last report: ${JSON.stringify(load?.stat)}; they ${load?.running ? 'run' : 'have ended'}`,
    );
    printTotals(passed, 1);
    return 1;
  } finally {
    writeFileSync(join(work, 'machine/clients.log'), load?.said ?? '');
  }
  printTotals(passed, 0);
  return 0;
}

async function install(release: Release): Promise<Load> {
  await release.apply(
    names.includes('upgrade') ? join(repositoryRoot, `compat/releases/chart-${PREVIOUS_RELEASE}.tgz`) : CHART,
  );
  await release.healthy(3);
  await release.admin('topic create numbers --partitions 6');
  Object.assign(process.env, await release.login());
  const load = await Load.numbers({ bootstrap: release.bootstrap, topic: 'numbers', partitions: 6 });
  await until(CATCH_UP_MS, 'the consumer reads', async () => load.stat.read > 0);
  return load;
}

async function underLoad(release: Release, load: Load, name: string): Promise<string> {
  load.resetGaps();
  const told = await STEPS[name]!(release, load);
  const { sent } = load.stat;
  const readMs = await until(CATCH_UP_MS, 'the clients catch up', async () => load.stat.read > sent);
  const waits = `longest write ${(load.stat.longestGapMs / 1_000).toFixed(1)} s, consumer ${Math.round(readMs / 1_000)} s behind afterwards`;
  return told === undefined ? waits : `${told}; ${waits}`;
}
