import { namePattern } from '../../../base/index.ts';
import { type ConnectionSecurity, type DescribedLink, KafkaClient } from '../../../client/index.ts';
import { bootstrapServersOf, securityOf } from '../../connection/command-config.ts';
import { CommandError, explain, UsageError } from '../../failure.ts';
import { sourceAddresses } from './link-options.ts';

export interface FileOption {
  readonly fromConfig?: string;
}

/** Runs `work` with a client of the source, after checking that the source responds. */
export async function withSourceClient<Result>(
  from: string,
  { fromConfig }: FileOption,
  credentials: string,
  work: (source: KafkaClient, security: ConnectionSecurity) => Promise<Result>,
): Promise<Result> {
  if (credentials !== '' && fromConfig === undefined)
    throw new UsageError(
      'this command reads the source itself, and the credentials are on the nodes: add --from-config FILE',
    );
  const security = await securityOf(fromConfig, undefined);
  const source = new KafkaClient(sourceAddresses(from), undefined, security);
  try {
    await source.metadata([]).catch((error: unknown) => {
      const reason = explain(error, from, security)
        .replaceAll('--bootstrap', '--from')
        .replaceAll('--command-config', '--from-config');
      throw new CommandError(`cannot read the source: ${reason}`);
    });
    return await work(source, security);
  } finally {
    source.close();
  }
}

/** Runs `work` with a client of a link's source cluster. */
export function withSourceOf<Result>(
  link: DescribedLink,
  options: FileOption,
  work: (source: KafkaClient) => Promise<Result>,
): Promise<Result> {
  // Send the file's credentials only to the file's addresses, regardless of the addresses stored in the link.
  const ofFile = options.fromConfig === undefined ? undefined : bootstrapServersOf(options.fromConfig);
  const from = ofFile?.replace(/\w+:\/\//g, '') ?? link.bootstrapServers.join(',');
  return withSourceClient(from, options, link.credentials, async (source) => {
    const { clusterId } = await source.metadata([]);
    if ((clusterId ?? '') !== link.sourceClusterId)
      throw new CommandError(
        `from here, the address of the source leads to the cluster ${clusterId}, not to ${link.sourceClusterId}`,
      );
    return work(source);
  });
}

export function isChosen(patterns: readonly string[] | undefined, topic: string): boolean {
  return patterns?.some((pattern) => namePattern(pattern)(topic)) ?? true;
}

/** Returns the link's matching topics; promoted topics include the offsets where mirroring ended. */
export function chosenTopics(link: DescribedLink, patterns: readonly string[] | undefined) {
  const unknown = patterns?.find((pattern) => !link.topics.some(({ name }) => isChosen([pattern], name)));
  if (unknown !== undefined || link.topics.length === 0)
    throw new CommandError(`the link ${link.name} has no topic${unknown === undefined ? 's' : ` ${unknown}`}`);
  return link.topics
    .filter(({ name }) => isChosen(patterns, name))
    .map((topic) => ({
      ...topic,
      endOffsets: topic.promotedMs < 0 ? undefined : topic.partitions.map(({ endOffset }) => endOffset),
    }));
}

/** Converts a described link to the argument of `scopeOf`. */
export function settingsOfLink({ topicPatterns, options }: DescribedLink) {
  return { topicPatterns, options: Object.fromEntries(options.map(({ name, value }) => [name, value])) };
}

export function divergedGroups({ problems }: DescribedLink): ReadonlySet<string> {
  return new Set(problems.filter(({ kind }) => kind === 'diverged').map(({ subject }) => subject));
}
