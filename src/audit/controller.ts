import type { AuditChange, AuditValue } from '../api/index.ts';
import { ApiError, type Controller, type MetadataView, type TopicImage } from '../metadata/index.ts';
import { ErrorCode } from '../protocol/index.ts';
import type { AuditLog } from './audit-log.ts';
import { describeMoves, keyOf } from './moves.ts';
import { settingsChange, withoutSecret } from './settings.ts';

/** A controller that records each change. The broker, coordinators and links use only this one. */
export function auditedController(controller: Controller, metadata: MetadataView, audit: AuditLog): Controller {
  /** `describe` gets undefined if the call has timed out, after which the change may still be made. */
  async function recorded<Result>(
    call: Promise<Result>,
    describe: (outcome: { readonly result: Result } | undefined) => readonly (AuditChange | undefined)[],
  ): Promise<Result> {
    // The response to the client may leave before the call ends.
    const { actor } = audit;
    let result: Result;
    try {
      result = await call;
    } catch (error) {
      if (error instanceof ApiError && error.code === ErrorCode.REQUEST_TIMED_OUT)
        for (const change of describe(undefined))
          if (change !== undefined) audit.record({ ...change, isUncertain: true }, actor);
      throw error;
    }
    for (const change of describe({ result })) if (change !== undefined) audit.record(change, actor);
    return result;
  }

  return {
    catchUp: () => controller.catchUp(),
    allocateProducerIds: (count) => controller.allocateProducerIds(count),
    listReassignments: () => controller.listReassignments(),
    transferLeader: (partition, nodeId, timeoutMs) => controller.transferLeader(partition, nodeId, timeoutMs),
    createTopic(topic, options) {
      const call = controller.createTopic(topic, options);
      if (options.validateOnly) return call;
      return recorded(call, (outcome) => {
        if (outcome?.result.internal === true) return [];
        const values = factsOf(outcome?.result).map(([name, after]) => withoutSecret({ name, before: null, after }));
        return [{ kind: 'topic', name: topic.name, action: 'create', values }];
      });
    },
    deleteTopic(id, options) {
      const topic = metadata.topicById(id);
      const values = factsOf(topic).map(([name, before]) => withoutSecret({ name, before, after: null }));
      const change: AuditChange = { kind: 'topic', name: topic?.name ?? id, action: 'delete', values };
      return recorded(controller.deleteTopic(id, options), () => [change]);
    },
    createPartitions(name, count, assignments, options) {
      const before = metadata.topic(name)?.partitions.length.toString() ?? null;
      const values = [{ name: 'partitions', before, after: String(count) }];
      const call = controller.createPartitions(name, count, assignments, options);
      return options.validateOnly ? call : recorded(call, () => [{ kind: 'topic', name, action: 'alter', values }]);
    },
    alterConfigs(type, name, changes, options) {
      const known = metadata.dynamicConfigs(type, name);
      // Values that seem unchanged are recorded too, since this node's metadata may be behind.
      const values = [...changes].map(([key, after]): AuditValue => {
        return { name: key, before: known.get(key) ?? null, after };
      });
      const call = controller.alterConfigs(type, name, changes, options);
      if (options.validateOnly || values.length === 0) return call;
      return recorded(call, (outcome) => (outcome?.result === false ? [] : [settingsChange(type, name, values)]));
    },
    finalize(level, options) {
      const values = [{ name: 'feature level', before: String(metadata.featureLevel), after: String(level) }];
      const call = controller.finalize(level, options);
      if (options.validateOnly) return call;
      return recorded(call, () => [{ kind: 'node', name: '(all)', action: 'finalize', values }]);
    },
    reassign(moves, options) {
      const describe = describeMoves(metadata, moves);
      return recorded(controller.reassign(moves, options), (outcome) =>
        describe(outcome?.result ?? moves.map((move) => ({ ...move, errorCode: ErrorCode.NONE }))),
      );
    },
    electLeaders(kind, partitions, timeoutMs) {
      const names = partitions?.map(({ topic }) => topic) ?? metadata.topics().map(({ name }) => name);
      const leadersOf = (name: string) => metadata.topic(name)?.partitions.map(({ leaderId }) => leaderId);
      const leaders = new Map([...new Set(names)].map((name) => [name, leadersOf(name)]));
      return recorded(controller.electLeaders(kind, partitions, timeoutMs), (outcome) => {
        const elected = (outcome?.result ?? []).filter(({ errorCode }) => errorCode === ErrorCode.NONE);
        return [...Map.groupBy(elected, ({ topic }) => topic)].map(([name, ofTopic]): AuditChange => {
          const values = ofTopic.map((each) => ({
            name: `leader of ${keyOf(each)}`,
            before: leaders.get(name)?.[each.partition]?.toString() ?? null,
            after: metadata.topic(name)?.partitions[each.partition]?.replicas[0]?.toString() ?? null,
          }));
          return { kind: 'topic', name, action: 'elect-leaders', values };
        });
      });
    },
  };
}

function factsOf(topic: TopicImage | undefined): (readonly [string, string])[] {
  if (topic === undefined) return [];
  const { partitions, configs } = topic;
  return [
    ['partitions', String(partitions.length)],
    ['replicas', String(partitions[0]?.replicas.length ?? 0)],
    ...configs,
  ];
}
