import type { LiveConfig } from '../../config/index.ts';
import { CONSUMER_OFFSETS, consumerOffsetsTopic } from '../../metadata/index.ts';
import type { CoordinatorDefinition, CoordinatorRuntime, RuntimeOptions } from '../runtime/index.ts';
import { catchUpWithState } from './catch-up.ts';
import {
  deleteOffsetsOfTopics,
  type Environment,
  endSessions,
  expireOffsets,
  forgetDeletedTopics,
  GroupCore,
  startSessions,
} from './core/index.ts';
import { decodeRecord, encodeRecord } from './records/codec.ts';
import type { GroupRecord } from './records/model.ts';
import type { RegexEngine } from './regex-engine.ts';
import type { LiveGroupSettings } from './settings.ts';

export type GroupRuntime = CoordinatorRuntime<GroupCore, GroupRecord>;

/** Describes the group coordinator to the runtime. */
export function groupDefinition(
  config: LiveConfig,
  node: Pick<RuntimeOptions, 'metadata' | 'controller' | 'clock'>,
  settings: LiveGroupSettings,
  regexes: RegexEngine,
  effects: Pick<Environment, 'topics' | 'newId'>,
): CoordinatorDefinition<GroupCore, GroupRecord> {
  const compileRegex = (pattern: string) => regexes.compile(pattern);
  return {
    name: 'group',
    topic: CONSUMER_OFFSETS,
    contents: 'groups and offsets',
    codec: {
      encode: encodeRecord,
      decode: decodeRecord,
    },
    subjectOf: ({ groupId }) => `the group ${groupId}`,
    newTopic: () => consumerOffsetsTopic(config),
    appendTimeoutMs: () => settings.commitTimeoutMs,
    newCore: (context) => new GroupCore({ ...context, ...effects, settings, compileRegex }),
    replay: (core, record, transaction) => {
      if (transaction === undefined) core.apply(record);
      else core.applyInTransaction(record, transaction);
    },
    replayTransactionEnd: (core, end) => core.applyTransactionEnd(end),
    async prepare(core) {
      if (usesPatterns(core)) await regexes.load();
      await catchUpWithState(core, node);
    },
    onLoaded: startSessions,
    onUnloaded: endSessions,
    *onTopicsDeleted(core, topics) {
      yield* deleteOffsetsOfTopics(core, topics);
      yield* forgetDeletedTopics(core, topics);
    },
    periodicTasks: [{ intervalMs: () => settings.offsetsRetentionCheckIntervalMs, run: expireOffsets }],
  };
}

function usesPatterns(core: GroupCore): boolean {
  return [...core.groups.values()].some((group) => group.kind === 'consumer' && group.regexes.size > 0);
}
