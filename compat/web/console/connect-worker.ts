import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { java } from '../../clients/checks.ts';

const START_MS_MAX = 90_000;

/** Starts a distributed worker of Kafka Connect, with its files in `folder`. */
export function startConnectWorker(bootstrap: string, port: number, folder: string) {
  const url = `http://127.0.0.1:${port}`;
  const file = join(folder, 'worker.properties');
  const lines = [
    `bootstrap.servers=${bootstrap}`,
    `listeners=${url}`,
    'group.id=workers',
    'offset.flush.interval.ms=200',
    'offset.storage.partitions=1',
    'status.storage.partitions=1',
    // No scan of the class path, which takes long.
    'plugin.discovery=service_load',
    'config.providers=file',
    'config.providers.file.class=org.apache.kafka.common.config.provider.FileConfigProvider',
    ...['key', 'value'].map((side) => `${side}.converter=org.apache.kafka.connect.storage.StringConverter`),
    ...['config', 'offset', 'status'].flatMap((topic) => [
      `${topic}.storage.topic=workers-${topic}`,
      `${topic}.storage.replication.factor=1`,
    ]),
  ];
  writeFileSync(file, lines.join('\n'));
  const child = spawn(java[0]!, [...java.slice(1), 'org.apache.kafka.connect.cli.ConnectDistributed', file], {
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  const ended = once(child, 'exit');
  let output = '';
  child.stderr.on('data', (chunk) => {
    output = (output + chunk).slice(-3_000);
  });
  return {
    url,
    async ready(): Promise<void> {
      const endMs = performance.now() + START_MS_MAX;
      while ((await fetch(`${url}/health`).catch(() => undefined))?.ok !== true) {
        if (child.exitCode !== null || performance.now() > endMs)
          throw new Error(`the worker does not start: ${output}`);
        await sleep(200);
      }
    },
    async [Symbol.asyncDispose](): Promise<void> {
      child.kill('SIGKILL');
      await ended;
    },
  };
}
