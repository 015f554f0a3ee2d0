import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { ServerProcess } from '../../../test/support/system/server-process.ts';
import { java } from '../../clients/checks.ts';
import type { Scenario, Stage } from '../scenarios/scenario.ts';
import { LINK, Pair, type Side } from './pair.ts';

export const APPLICATION = 'shop.words';
export const [LINES, COUNTS] = [`${APPLICATION}-lines`, `${APPLICATION}-counts`];
const CHANGELOG = `${APPLICATION}-counts-changelog`;
const PURGE = 'repartition.purge.interval.ms=500';
/** Words that are counted between two steps. */
export const PROGRESS = 500;

/** Each start has no local state, so it restores the counts from the changelog. */
export function startApplication(
  stage: Stage,
  { cluster }: Side,
  javaOptions: readonly string[] = [],
  settings: readonly string[] = [],
): ServerProcess {
  const state = mkdtempSync(join(stage.directory, `streams-${cluster.kind}-`));
  const application = stage.adopt(new ServerProcess(`${state}.log`));
  const parameters = [APPLICATION, LINES, COUNTS, state, PURGE, ...settings];
  application.spawn({
    program: 'java',
    parameters: [...javaOptions, ...java.slice(1), 'ExactlyOnceStreams', ...parameters],
    environment: { COMPAT_BOOTSTRAP: cluster.bootstrap },
  });
  return application;
}

export const streams: Scenario = {
  shows: 'Kafka Streams with exactly_once_v2 is killed in mid-run, continues after the promotion, and has exact counts',
  chronikOnly: true,
  isExtra: true,
  async run(stage) {
    const pair = await Pair.start(stage, { release: 4, source: { nodes: 1 }, target: { nodes: 3 } });
    const { source, target, clients } = pair;
    for (const topic of [LINES, COUNTS]) await clients.ask('create', source.admin, topic, source.replicas(2));
    await clients.ask('start-lines', source.application, LINES);
    const application = startApplication(stage, source);
    await clients.ask('await-counts', source.application, COUNTS, PROGRESS);
    // The application purges its repartition topic.
    await pair.checkAndCreate(`${APPLICATION}-*`, '--accept-gaps');
    await pair.awaitCopy([LINES, COUNTS, CHANGELOG], PROGRESS / 10);

    // It leaves a transaction open until that times out, and lines that it has not read.
    await application.kill();
    await pair.awaitCopy([LINES], PROGRESS / 10);
    await clients.ask('stop-writing', source.application);
    await pair.promote();
    const [before, all] = await pair.compare(COUNTS);
    await pair.compare(CHANGELOG, 'compacted');
    await pair.link('verify', LINK);

    await clients.ask('start-lines', target.application, LINES);
    startApplication(stage, target);
    await pair.explained(clients.ask('await-counts', target.application, COUNTS, PROGRESS));
    await clients.ask('stop-writing', target.application);
    const { words } = await clients.ask('audit-counts', target.application, COUNTS);
    stage.tell(`${words} exact counts, ${before} of them and ${all - before} aborted ones from the source`);
  },
};
