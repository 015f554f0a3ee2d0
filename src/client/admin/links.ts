import { alterLinkApi } from '../../protocol/generated/alter-link.ts';
import { createLinkApi } from '../../protocol/generated/create-link.ts';
import { deleteLinkApi } from '../../protocol/generated/delete-link.ts';
import { type DescribeLinksResponseLink, describeLinksApi } from '../../protocol/generated/describe-links.ts';
import { type Api, ErrorCode } from '../../protocol/index.ts';
import { ExplainedError, KafkaError } from '../errors.ts';
import type { KafkaClient } from '../kafka-client.ts';

/** The states and their fields are described in src/links/types.ts. */
export type DescribedLink = DescribeLinksResponseLink;

export interface LinkSettings {
  /** Addresses of the source, each as `host:port`. */
  readonly bootstrapServers: readonly string[];
  /** Names of topics, in which `*` stands for any text. */
  readonly topicPatterns: readonly string[];
  /** Name of a credentials file that all nodes have; '' for none. */
  readonly credentials?: string | undefined;
  /** Rate limit for the whole cluster; 0: no limit. */
  readonly bytesPerSecond?: number | undefined;
  /** Continues after records or tombstones that the source deleted before they were copied. */
  readonly acceptsGaps?: boolean | undefined;
  readonly options?: Readonly<Record<string, string>> | undefined;
}

/** `cancel` ends a promotion that still waits; `update` only changes settings; `return` records `returns`. */
export type LinkAction = 'pause' | 'resume' | 'promote' | 'failover' | 'cancel' | 'update' | 'return';

/** Given settings are changed with any action, for the whole link; only `acceptsGaps` is limited to `topics`. */
export interface LinkChange extends Partial<Omit<LinkSettings, 'options'>> {
  /** Names or patterns of the topics that the action is for. Default: the whole link. */
  readonly topics?: readonly string[] | undefined;
  /** For `promote`: how long the source must have received no records. Default: 5 s. */
  readonly quietMs?: number | undefined;
  /** Null removes an option. */
  readonly options?: Readonly<Record<string, string | null>> | undefined;
  /** How far these topics have gone back to the source. Replaces what the link has recorded for them. */
  readonly returns?: DescribedLink['returns'];
}

/**
 * Creates a link after every node has tried to reach the source. Returns the source's cluster id. Throws KafkaError,
 * like all functions in this file.
 */
export async function createLink(
  client: KafkaClient,
  name: string,
  settings: LinkSettings,
  validateOnly = false,
): Promise<string> {
  const request = { ...settings, name, options: listOf(settings.options), validateOnly };
  return (await ask(client, createLinkApi, request)).sourceClusterId ?? '';
}

/** Describes the named links, or all with null. Without partitions, only the controller is queried. */
export async function describeLinks(
  client: KafkaClient,
  names: readonly string[] | null,
  includePartitions = true,
): Promise<readonly DescribedLink[]> {
  return (await ask(client, describeLinksApi, { names, includePartitions })).links;
}

/** Returns the affected topics. A promotion or failover has only begun by then; `describeLinks` shows when it ends. */
export async function alterLink(
  client: KafkaClient,
  name: string,
  action: LinkAction,
  change: LinkChange = {},
): Promise<readonly string[]> {
  const acceptsGaps = change.acceptsGaps === undefined ? -1 : Number(change.acceptsGaps);
  return (await ask(client, alterLinkApi, { ...change, name, action, acceptsGaps, options: listOf(change.options) }))
    .topics;
}

/** Refused while the link has unpromoted mirror topics, unless `deletesCopies` is set. Returns the deleted topics. */
export async function deleteLink(client: KafkaClient, name: string, deletesCopies = false): Promise<readonly string[]> {
  return (await ask(client, deleteLinkApi, { name, deletesCopies })).deletedTopics;
}

function listOf<Value>(options: Readonly<Record<string, Value>> = {}): { name: string; value: Value }[] {
  return Object.entries(options).map(([name, value]) => ({ name, value }));
}

function ask<Request, Input, Response extends { errorCode: number; errorMessage: string | null }, Output>(
  client: KafkaClient,
  api: Api<Request, Input, Response, Output>,
  body: Input,
): Promise<Response> {
  return client.retry(async () => {
    const broker = await client.anyBroker();
    if (broker.versionOf(api as unknown as Api) === undefined) {
      const sentence = `${broker.address} has no links: only Chronik has them, from release 0.3 on`;
      throw new ExplainedError(ErrorCode.UNSUPPORTED_VERSION, sentence);
    }
    const response = await broker.ask(api, body);
    const { errorCode, errorMessage } = response;
    if (errorCode === ErrorCode.NONE) return response;
    throw errorMessage === null ? new KafkaError(errorCode) : new ExplainedError(errorCode, errorMessage);
  });
}
