import { writeFile } from 'node:fs/promises';
import { version } from '../../../base/index.ts';
import {
  allGroups,
  describeSettings,
  type KafkaClient,
  ResourceType,
  type Setting,
  SOURCE_TOPIC,
} from '../../../client/index.ts';
import type { Examination } from '../../../diagnosis/index.ts';
import { CommandError } from '../../failure.ts';
import { note } from '../../output/output.ts';

/** Kafka's ConfigSource of a setting that nobody has set. */
const SOURCE_DEFAULT = 5;
const HIDDEN = '(hidden)';
/** Brokers hide their secrets themselves. This catches settings that they do not know as such. */
const SECRET_NAME = /password|secret|jaas|credential|access\.key/i;
/** Credentials in a URL, before its host or in its query. */
const URL_USER = /(?<=:\/\/)[^/\s"]*@/g;
const URL_QUERY = /(:\/\/[^\s"?]*\?)[^\s"\\]+/g;

/** Writes the archive for a bug report. A part that cannot be read has its error instead. */
export async function writeBundle(file: string, client: KafkaClient, examination: Examination): Promise<void> {
  const { findings, health, disks, links } = examination;
  const parts: Readonly<Record<string, () => Promise<unknown>>> = {
    findings: async () => ({ time: new Date().toISOString(), commandVersion: version(), findings }),
    cluster: async () => ({ ...health, disks, links }),
    nodes: () => nodeSettings(client),
    topics: () => topics(client),
    groups: () => allGroups(client),
  };
  const files = await Promise.all(
    Object.entries(parts).map(async ([name, read]) => {
      const content = await read().catch(missing(name));
      const text = JSON.stringify(content, null, 2)
        .replaceAll(URL_USER, `${HIDDEN}@`)
        .replaceAll(URL_QUERY, `$1${HIDDEN}`);
      return { name: `chronik-doctor/${name}.json`, data: `${text}\n` };
    }),
  );
  const { createTarGzip } = await import('nanotar');
  try {
    await writeFile(file, await createTarGzip(files, { attrs: { mode: '600' } }), { flag: 'wx', mode: 0o600 });
  } catch (error) {
    throw new CommandError(`cannot write the archive (${(error as Error).message}): name another file with --bundle`);
  }
}

function missing(part: string): (error: unknown) => { readonly error: string } {
  return (error) => {
    const { message } = error as Error;
    note(`the archive lacks ${part}: ${message}`);
    return { error: message };
  };
}

async function nodeSettings(client: KafkaClient): Promise<unknown> {
  const { brokers } = await client.metadata([]);
  return Promise.all(
    brokers.map(async (broker) => {
      const resource = { resourceType: ResourceType.Broker, resourceName: String(broker.nodeId) };
      const settings = await describeSettings(client, [resource]).then(
        ([all = []]) => valuesOf(all.filter(({ configSource }) => configSource !== SOURCE_DEFAULT)),
        missing(`the settings of node ${broker.nodeId}`),
      );
      return { ...broker, settings };
    }),
  );
}

async function topics(client: KafkaClient): Promise<unknown> {
  const described: unknown[] = [];
  // One topic at a time, so that thousands of them do not burden a cluster that has problems already.
  for (const { name, topicId, partitions } of (await client.metadata(null)).topics) {
    const resource = { resourceType: ResourceType.Topic, resourceName: name ?? '' };
    const settings = await describeSettings(client, [resource]).then(
      ([all = []]) => valuesOf(all.filter(({ configSource }) => configSource === SOURCE_TOPIC)),
      (error: Error) => ({ error: error.message }),
    );
    described.push({ name, topicId, settings, partitions });
  }
  return described;
}

function valuesOf(settings: readonly Setting[]): Record<string, string | null> {
  return Object.fromEntries(
    settings.map(({ name, value, isSensitive }) => [name, isSensitive || SECRET_NAME.test(name) ? HIDDEN : value]),
  );
}
