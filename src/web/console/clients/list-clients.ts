import type { GroupDescription } from '../../../client/index.ts';
import type { ClientConnections } from '../../api/index.ts';

/** A client: all connections with the same client id and software from one host, to any node. */
interface ConnectedClient {
  readonly clientId: string;
  readonly host: string;
  readonly software: string;
  readonly version: string;
  readonly connections: number;
  readonly nodes: readonly number[];
  /** Time since any of the connections last sent data. */
  readonly idleMs: number;
  readonly groups: readonly { readonly group: string; readonly members: number }[];
  /** Instance ids under which the client sends metrics (KIP-714). */
  readonly instances: readonly string[];
}

/** The fields used from the node's response about client metrics. */
export interface ClientsWithMetrics {
  readonly clients: readonly {
    readonly instanceId: string;
    readonly clientId: string;
    readonly address: string;
  }[];
}

/** Joins connections, group members and senders of metrics into a list of clients. */
export function clientsOf(
  { connections }: ClientConnections,
  described: ReadonlyMap<string, GroupDescription>,
  { clients: withMetrics }: ClientsWithMetrics,
): ConnectedClient[] {
  const memberships = new Map<string, Map<string, number>>();
  for (const [group, { members }] of described)
    for (const { client, host } of members) {
      const key = identity(client, host.replace(/^\//, ''));
      const groups = memberships.get(key) ?? new Map<string, number>();
      memberships.set(key, groups.set(group, (groups.get(group) ?? 0) + 1));
    }
  const instances = Map.groupBy(withMetrics, ({ clientId, address }) => identity(clientId, address));
  const same = Map.groupBy(connections, ({ clientId, host, software, version }) =>
    [clientId, host, software, version].join('\n'),
  );
  return [...same.values()].map((all) => {
    const { clientId, host, software, version } = all[0]!;
    const key = identity(clientId, host);
    return {
      clientId,
      host,
      software,
      version,
      connections: all.length,
      nodes: [...new Set(all.map(({ nodeId }) => nodeId))].sort((a, b) => a - b),
      idleMs: Math.min(...all.map(({ idleMs }) => idleMs)),
      groups: [...(memberships.get(key) ?? [])].map(([group, members]) => ({ group, members })),
      instances: (instances.get(key) ?? []).map(({ instanceId }) => instanceId),
    };
  });
}

function identity(clientId: string, host: string): string {
  return `${clientId}\n${host}`;
}
