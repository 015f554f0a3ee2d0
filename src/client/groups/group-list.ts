import { listGroupsApi } from '../../protocol/generated/list-groups.ts';
import { ErrorCode } from '../../protocol/index.ts';
import type { BrokerAddress } from '../connection/broker-connection.ts';
import { KafkaError } from '../errors.ts';
import type { KafkaClient } from '../kafka-client.ts';
import { stateName } from './group-model.ts';

export interface ListedGroup {
  readonly group: string;
  /** In capitals, as in EMPTY and PREPARING_REBALANCE. */
  readonly state: string;
  /** classic, consumer, share or streams. */
  readonly type: string;
  /** "consumer", or that of Connect, a schema registry and others. */
  readonly protocol: string;
  /** The broker that listed it, which coordinates it. */
  readonly coordinator: BrokerAddress & { readonly nodeId: number };
}

/** The groups of all brokers, each of which knows its own, and the brokers that did not answer. No types: all types. */
export async function allGroups(
  client: KafkaClient,
  types: readonly string[] = [],
): Promise<{ readonly groups: readonly ListedGroup[]; readonly silent: readonly string[] }> {
  const found = new Map<string, ListedGroup>();
  let silent: string[] = [];
  const ask = async (): Promise<void> => {
    // Asked again each time: a broker that is gone is not listed for long, and its groups are then with others.
    const { brokers } = await client.metadata([]);
    const answers = await Promise.allSettled(
      brokers.map(async (broker) => {
        const { errorCode, groups } = await (await client.broker(broker)).ask(listGroupsApi, { typesFilter: types });
        if (errorCode !== ErrorCode.NONE) throw new KafkaError(errorCode);
        return groups;
      }),
    );
    for (const [index, answer] of answers.entries()) {
      if (answer.status === 'rejected') continue;
      const { nodeId, host, port } = brokers[index]!;
      const coordinator = { nodeId, host, port };
      for (const { groupId, groupState, groupType, protocolType } of answer.value) {
        const type = groupType === '' ? 'classic' : groupType.toLowerCase();
        found.set(groupId, { group: groupId, state: stateName(groupState), type, protocol: protocolType, coordinator });
      }
    }
    silent = brokers.filter((_, index) => answers[index]!.status === 'rejected').map(({ nodeId }) => `node ${nodeId}`);
    const failure = answers.find((answer) => answer.status === 'rejected');
    if (failure !== undefined) throw failure.reason;
  };
  await client.retry(ask).catch((error: unknown) => {
    if (silent.length === 0) throw error;
  });
  return { groups: [...found.values()].sort((a, b) => (a.group < b.group ? -1 : 1)), silent };
}
