import { AclOperation, AclResource, CLUSTER_RESOURCE, type RequestContext } from '../../api/index.ts';
import {
  ineffectiveConfigs,
  invalidBrokerConfigs,
  invalidClientMetricsConfigs,
  invalidGroupConfigs,
  invalidTopicConfigs,
  isSettingOfCluster,
  ResourceType,
} from '../../config/index.ts';
import { ApiError, invalidTopicName, LINK_SOURCE, METADATA_TOPIC, withoutRepeats } from '../../metadata/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import { asRefusal, type Refusal, refusalOf } from '../requests/api-errors.ts';
import { duplicatesOf } from '../requests/duplicates.ts';
import { storeProblem } from '../security/store-changes.ts';
import { compileMatch } from '../telemetry/client-match.ts';
import type { BrokerServices } from '../types.ts';

/** Limit of retries after concurrent changes. */
const ATTEMPTS_MAX = 100;

/** A resource in AlterConfigs or IncrementalAlterConfigs. */
export interface AlteredResource {
  readonly resourceType: number;
  readonly resourceName: string;
  readonly configs: readonly { readonly name: string }[];
}

interface AlterResult extends Refusal {
  readonly resourceType: number;
  readonly resourceName: string;
}

/** Rejects broker ids other than this node's, because each node responds only for itself. Throws ApiError. */
export function requireOwnBroker(services: BrokerServices, resourceName: string): void {
  if (!/^\d+$/.test(resourceName)) {
    throw new ApiError(ErrorCode.INVALID_REQUEST, `Broker id must be an integer, but it is: "${resourceName}".`);
  }
  if (Number(resourceName) !== services.nodeId) {
    const message = `Unexpected broker id, expected ${services.nodeId}, but received ${resourceName}.`;
    throw new ApiError(ErrorCode.INVALID_REQUEST, message);
  }
}

/** Throws ApiError if the client may not perform `operation`, reading or changing, on the settings of the resource. */
export function requireConfigAccess(
  context: RequestContext,
  operation: typeof AclOperation.DescribeConfigs | typeof AclOperation.AlterConfigs,
  resourceType: number,
  resourceName: string,
): void {
  const errorCode =
    resourceType === ResourceType.Topic
      ? context.authorize(operation, AclResource.Topic, resourceName)
      : resourceType === ResourceType.Group
        ? context.authorize(operation, AclResource.Group, resourceName)
        : context.authorize(operation, AclResource.Cluster, CLUSTER_RESOURCE);
  if (errorCode !== ErrorCode.NONE) throw new ApiError(errorCode, 'Authorization failed.');
}

/** How to compute the new settings of a resource. */
export interface Alteration<Resource> {
  /** Returns all settings of the resource after the change, given the present ones. */
  target(resource: Resource, present: ReadonlyMap<string, string>): ReadonlyMap<string, string>;
  /** Names of the settings whose new value depends on the present one. */
  buildsOn?(resource: Resource): readonly string[];
  /** Changes the log levels of this node, which are not part of the metadata. Absent: such changes are rejected. */
  alterLoggers?(resource: Resource): void;
}

/**
 * Alters resources independently of each other. Rejects duplicate, missing and disallowed resources and settings with
 * Kafka's errors.
 */
export async function alterResources<Resource extends AlteredResource>(
  services: BrokerServices,
  context: RequestContext,
  resources: readonly Resource[],
  validateOnly: boolean,
  alteration: Alteration<Resource>,
): Promise<AlterResult[]> {
  // The change is computed from the present settings, and this node may not have applied the latest changes yet.
  const needsMetadata = resources.some(({ resourceType }) => resourceType !== ResourceType.BrokerLogger);
  const behind = needsMetadata ? await refusalOf(() => services.controller.catchUp()) : undefined;
  if (behind !== undefined) {
    return resources.map(({ resourceType, resourceName }) => ({ ...behind, resourceType, resourceName }));
  }
  const duplicates = duplicatesOf(resources.map(keyOf));
  return Promise.all(
    resources.map(async (resource) => {
      const { resourceType, resourceName } = resource;
      try {
        if (duplicates.has(keyOf(resource))) throw invalid('Each resource must appear at most once.');
        if (duplicatesOf(resource.configs.map(({ name }) => name)).size > 0)
          throw invalid('Error due to duplicate config keys.');
        requireConfigAccess(context, AclOperation.AlterConfigs, resourceType, resourceName);
        requireAlterable(services, resource);
        if (resourceType === ResourceType.BrokerLogger) {
          if (alteration.alterLoggers === undefined)
            throw invalid('Log levels can only be changed with IncrementalAlterConfigs.');
          alteration.alterLoggers(resource);
          return { errorCode: ErrorCode.NONE, errorMessage: null, resourceType, resourceName };
        }
        for (let attempt = 1; !(await alter(services, resource, validateOnly, alteration)); attempt++) {
          if (attempt === ATTEMPTS_MAX)
            throw new ApiError(
              ErrorCode.REQUEST_TIMED_OUT,
              'The resource is being changed by others at the same time; try again.',
            );
        }
        return { errorCode: ErrorCode.NONE, errorMessage: null, resourceType, resourceName };
      } catch (error) {
        return { ...asRefusal(error), resourceType, resourceName };
      }
    }),
  );
}

/**
 * Returns false if a setting that this change depends on was changed concurrently.
 * This node has applied the other change by then, so the caller can retry.
 */
async function alter<Resource extends AlteredResource>(
  services: BrokerServices,
  resource: Resource,
  validateOnly: boolean,
  { target, buildsOn }: Alteration<Resource>,
): Promise<boolean> {
  const { resourceType, resourceName } = resource;
  const { config, metadata } = services;
  const present = metadata.dynamicConfigs(resourceType, resourceName);
  const asked = target(resource, present);
  // The defaults of the cluster are described with their stored values only.
  const wanted = resourceName === '' ? asked : withoutRepeats(asked, { resourceType, present, config });
  requireAllowed(services, resource, wanted);
  requireExistence(services, resource);
  if (resourceType === ResourceType.ClientMetrics) await compileMatch(wanted.get('match') ?? '');
  const basis = new Map((buildsOn?.(resource) ?? []).map((name) => [name, present.get(name) ?? null]));
  const changes = difference(present, wanted);
  if (resourceType === ResourceType.Broker && resourceName !== '') requireNode(services, changedNames(changes));
  if (resourceType === ResourceType.Topic && changes.has('remote.source')) {
    throw new ApiError(ErrorCode.INVALID_CONFIG, 'remote.source cannot be changed after the topic is created.');
  }
  if (resourceType === ResourceType.Topic && changes.has(LINK_SOURCE)) {
    throw new ApiError(
      ErrorCode.INVALID_CONFIG,
      `${LINK_SOURCE} is set by a link, and stays until the topic is promoted.`,
    );
  }
  const isCopy = resourceType === ResourceType.Topic && present.has(LINK_SOURCE);
  const copied = isCopy ? [...changes.keys()].filter((name) => !isSettingOfCluster(name)) : [];
  if (copied.length > 0) {
    throw new ApiError(
      ErrorCode.POLICY_VIOLATION,
      `${resourceName} is the copy of a link, and has the settings of its source: change ${copied.join(', ')} there, or after "chronik link promote".`,
    );
  }
  if (!(await services.controller.alterConfigs(resourceType, resourceName, changes, { validateOnly, basis })))
    return false;
  // Reload certificates even if no setting changed: in Kafka, setting the same path again forces a reload.
  if (resourceType === ResourceType.Broker && !validateOnly) services.renewCertificates?.();
  for (const warning of ineffectiveConfigs(resourceType, changedNames(changes))) {
    services.logger.warn({ resourceType, resourceName }, warning);
  }
  return true;
}

/** A further event loop has the settings of its node. Only the throttles of a reassignment are its own. */
function requireNode({ owner, nodeId }: BrokerServices, names: readonly string[]): void {
  const ofNode = names.filter((name) => !name.endsWith('.throttled.rate'));
  if (owner === undefined || ofNode.length === 0) return;
  throw invalid(
    `Broker ${nodeId} is an event loop of node ${owner} (see the setting cores), and has that node's settings: set ${ofNode.join(', ')} for broker ${owner}.`,
  );
}

function keyOf({ resourceType, resourceName }: AlteredResource): string {
  return `${resourceType}:${resourceName}`;
}

function invalid(message: string): ApiError {
  return new ApiError(ErrorCode.INVALID_REQUEST, message);
}

function requireAlterable(services: BrokerServices, { resourceType, resourceName }: AlteredResource): void {
  switch (resourceType) {
    case ResourceType.Topic: {
      if (resourceName === '') throw invalid('Default topic resources are not allowed.');
      const problem = invalidTopicName(resourceName);
      if (problem !== undefined) throw new ApiError(ErrorCode.INVALID_TOPIC_EXCEPTION, problem);
      if (resourceName === METADATA_TOPIC)
        throw invalid(`${METADATA_TOPIC} is the metadata log of the cluster; its settings cannot be changed.`);
      return;
    }
    case ResourceType.Broker:
      if (resourceName !== '') requireOwnBroker(services, resourceName);
      return;
    case ResourceType.BrokerLogger:
      requireOwnBroker(services, resourceName);
      return;
    case ResourceType.Group:
      if (resourceName === '') throw invalid('Default group resources are not allowed.');
      return;
    case ResourceType.ClientMetrics:
      if (resourceName === '') throw invalid("Subscription name can't be empty.");
      return;
    default:
      throw invalid(`Resources of type ${resourceType} have no settings.`);
  }
}

/** For a disallowed setting Kafka returns INVALID_REQUEST for brokers and client metrics, INVALID_CONFIG for others. */
function requireAllowed(
  services: BrokerServices,
  { resourceType, resourceName, configs }: AlteredResource,
  wanted: ReadonlyMap<string, string>,
): void {
  if (resourceType === ResourceType.Broker) {
    const problem =
      invalidBrokerConfigs(wanted, resourceName !== '') ??
      storeProblem(
        services.config,
        wanted,
        configs.map(({ name }) => name),
      );
    if (problem !== undefined) throw invalid(problem);
    return;
  }
  if (resourceType === ResourceType.ClientMetrics) {
    const problem = invalidClientMetricsConfigs(wanted);
    if (problem !== undefined) throw invalid(problem);
    return;
  }
  const check = resourceType === ResourceType.Topic ? invalidTopicConfigs : invalidGroupConfigs;
  const problem = check(wanted, services.config);
  if (problem !== undefined) throw new ApiError(ErrorCode.INVALID_CONFIG, problem);
}

function requireExistence(services: BrokerServices, { resourceType, resourceName }: AlteredResource): void {
  if (resourceType === ResourceType.Topic && services.metadata.topic(resourceName) === undefined) {
    throw new ApiError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `The topic ${resourceName} does not exist.`);
  }
}

/** The changes from `present` to `wanted`; null deletes a setting. */
function difference(
  present: ReadonlyMap<string, string>,
  wanted: ReadonlyMap<string, string>,
): ReadonlyMap<string, string | null> {
  const changes = new Map<string, string | null>();
  for (const name of present.keys()) if (!wanted.has(name)) changes.set(name, null);
  for (const [name, value] of wanted) if (present.get(name) !== value) changes.set(name, value);
  return changes;
}

function changedNames(changes: ReadonlyMap<string, string | null>): readonly string[] {
  return [...changes].flatMap(([name, value]) => (value === null ? [] : [name]));
}
