import type { NodeCalls } from '../../cluster/index.ts';
import { type LiveConfig, ResourceType, ServerConfig } from '../../config/index.ts';
import type { Metadata, MetadataState } from '../../metadata/index.ts';
import type { NodeId } from '../../raft/index.ts';
import type { RetentionDefaults } from '../../recovery-points/index.ts';

const METHOD = 'recovery.retention-defaults';
const TIMEOUT_MS = 5_000;

/** The server setting for each topic default. It takes precedence over those in other units. */
const SERVER_SETTINGS = {
  'cleanup.policy': 'log.cleanup.policy',
  'retention.ms': 'log.retention.ms',
  'retention.bytes': 'log.retention.bytes',
  'min.compaction.lag.ms': 'log.cleaner.min.compaction.lag.ms',
  'delete.retention.ms': 'log.cleaner.delete.retention.ms',
};

/** Dynamic settings to assume where the cluster has none: for all nodes, and for the node that is asked. */
type Assumed = readonly [ofCluster: readonly [string, string][], ofNode: readonly [string, string][]];

/** The defaults of one node, from its static and dynamic settings. */
export function retentionDefaultsOf(config: LiveConfig): RetentionDefaults {
  const settings = config.topicSettings(new Map());
  // The largest value of a setting has no exact number.
  const text = (value: number): string => String(Math.min(value, Number.MAX_SAFE_INTEGER));
  const policies = [...(settings.cleanupCompact ? ['compact'] : []), ...(settings.cleanupDelete ? ['delete'] : [])];
  return {
    'cleanup.policy': policies.join(','),
    'retention.ms': text(settings.retentionMs),
    'retention.bytes': text(Math.max(-1, settings.retentionBytes)),
    'min.compaction.lag.ms': text(settings.minCompactionLagMs),
    'delete.retention.ms': text(settings.deleteRetentionMs),
  };
}

/** The defaults on which all nodes agree. */
export function commonDefaults([first = {}, ...others]: readonly RetentionDefaults[]): RetentionDefaults {
  return Object.fromEntries(Object.entries(first).filter(([name, value]) => others.every((o) => o[name] === value)));
}

/** The defaults that the metadata alone decides: those that are set for the whole cluster, and for no single node. */
export function dynamicDefaultsOf(state: MetadataState): RetentionDefaults {
  const dynamic = state.dynamicConfigs(ResourceType.Broker, '');
  const ofNodes = [...state.members.keys()].map((id) => state.dynamicConfigs(ResourceType.Broker, String(id)));
  const names = Object.entries(SERVER_SETTINGS)
    .filter(([, setting]) => dynamic.has(setting) && !ofNodes.some((each) => each.has(setting)))
    .map(([name]) => name);
  const all = retentionDefaultsOf(new ServerConfig(dynamic));
  return Object.fromEntries(names.map((name) => [name, all[name]!]));
}

/** Serves the defaults of this node, since only it knows its static settings. */
export function serveRetentionDefaults(calls: NodeCalls, config: LiveConfig, metadata: Metadata): void {
  calls.serve(METHOD, ([ofCluster, ofNode]: Assumed): RetentionDefaults => {
    const present = (name: string) => metadata.dynamicConfigs(ResourceType.Broker, name);
    const dynamic = new Map([...ofCluster, ...present(''), ...ofNode, ...present(String(metadata.nodeId))]);
    return retentionDefaultsOf(config.withBrokerSettings(dynamic));
  });
}

/**
 * Requests the defaults of a node; with `lost`, those that it has once the settings of that cluster are restored.
 * Undefined if the node is unreachable.
 */
export function askForRetentionDefaults(
  calls: NodeCalls,
  nodeId: NodeId,
  lost?: MetadataState,
): Promise<RetentionDefaults | undefined> {
  const settings: readonly string[] = Object.values(SERVER_SETTINGS);
  const of = (name: string): [string, string][] =>
    [...(lost?.dynamicConfigs(ResourceType.Broker, name) ?? [])].filter(([setting]) => settings.includes(setting));
  return calls
    .call<Assumed, RetentionDefaults>(nodeId, METHOD, [of(''), of(String(nodeId))], TIMEOUT_MS)
    .catch(() => undefined);
}
