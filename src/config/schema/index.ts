import { acceptedSettings } from './accepted.ts';
import { acceptedGroupSettings } from './accepted-groups.ts';
import { acceptedSecuritySettings } from './accepted-security.ts';
import { clientMetricsSettings } from './client-metrics.ts';
import { connectSettings } from './connect.ts';
import { coordinatorSettings } from './coordinator.ts';
import { disasterRecoverySettings } from './disaster-recovery.ts';
import { groupSettings } from './group.ts';
import { linkSettings } from './links.ts';
import { logSettings } from './log.ts';
import { networkSettings } from './network.ts';
import { objectStoreSettings } from './object-store.ts';
import { remoteReadSettings } from './remote-reads.ts';
import { securitySettings } from './security.ts';
import { clusterSettings, serverSettings } from './server.ts';
import type { Setting } from './setting.ts';
import { shareGroupSettings } from './share-groups.ts';
import { topicSettings } from './topic.ts';
import { transactionSettings } from './transactions.ts';
import { uploadSettings } from './uploads.ts';
import { webSettings } from './web.ts';

export type { Setting, SettingType } from './setting.ts';
export { topicSynonyms } from './topic.ts';

/** The sections of docs/configuration.md and of `help settings`, in order. */
export const brokerSections: readonly { readonly title: string; readonly settings: readonly Setting[] }[] = [
  { title: 'Server', settings: serverSettings },
  { title: 'Cluster', settings: clusterSettings },
  { title: 'Node, connections and requests', settings: networkSettings },
  { title: 'Topics and logs', settings: logSettings },
  { title: 'Object store', settings: [...objectStoreSettings, ...uploadSettings, ...remoteReadSettings] },
  { title: 'Groups and offsets', settings: coordinatorSettings },
  { title: 'Transactions', settings: transactionSettings },
  { title: 'Share groups', settings: shareGroupSettings },
  { title: 'Console, search, SQL and schema registry', settings: webSettings },
  { title: 'Kafka Connect', settings: connectSettings },
  { title: 'Disaster recovery', settings: disasterRecoverySettings },
  { title: 'Links', settings: linkSettings },
  { title: 'Security', settings: securitySettings },
  {
    title: 'Accepted without a meaning',
    settings: [...acceptedSettings, ...acceptedGroupSettings, ...acceptedSecuritySettings].sort((a, b) =>
      a.name < b.name ? -1 : 1,
    ),
  },
];

/** Sorts by name, the order in which DescribeConfigs returns settings. */
function byName(settings: readonly Setting[]): ReadonlyMap<string, Setting> {
  const sorted = [...settings].sort((a, b) => (a.name < b.name ? -1 : 1));
  const repeated = sorted.find(({ name }, at) => name === sorted[at + 1]?.name);
  if (repeated !== undefined) throw new Error(`the setting ${repeated.name} is defined twice`);
  return new Map(sorted.map((setting) => [setting.name, setting]));
}

/** All broker settings, Chronik's own and Kafka's. */
export const brokerSchema = byName(brokerSections.flatMap((section) => section.settings));
export const topicSchema = byName(topicSettings);
export const groupSchema = byName(groupSettings);
export const clientMetricsSchema = byName(clientMetricsSettings);

/** The broker setting that limits a setting of groups; undefined if there is none. */
export function groupBound(name: string, which: 'min' | 'max'): string | undefined {
  const bound = `group.${name.replace(/^(\w+)\.(num\.)?/, `$1.${which}.`)}`;
  return brokerSchema.has(bound) ? bound : undefined;
}

type Link = { readonly name: string; readonly scale: number };

function chain(...links: [name: string, scale: number][]): readonly Link[] {
  return links.map(([name, scale]) => ({ name, scale }));
}

const retention = chain(['log.retention.ms', 1], ['log.retention.minutes', 60_000], ['log.retention.hours', 3_600_000]);
const roll = chain(['log.roll.ms', 1], ['log.roll.hours', 3_600_000]);
const rollJitter = chain(['log.roll.jitter.ms', 1], ['log.roll.jitter.hours', 3_600_000]);
const flush = chain(['log.flush.interval.ms', 1], ['log.flush.scheduler.interval.ms', 1]);

const chains: ReadonlyMap<string, readonly Link[]> = new Map(
  [retention, roll, rollJitter].flatMap((links) => links.map((link) => [link.name, links] as const)),
);

/**
 * The broker settings for the same value in different units, in order of precedence. `scale` converts each one to the
 * unit of the first.
 */
export function brokerSynonyms(name: string): readonly Link[] {
  return chains.get(name) ?? (name === 'log.flush.interval.ms' ? flush : chain([name, 1]));
}
