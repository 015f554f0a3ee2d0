import { join } from 'node:path';
import { existingTopics, mayRead } from '../../../client/index.ts';
import { statusOf, type WebServices } from '../../api/index.ts';
import type { Gap } from '../../scan/index.ts';
import { fillFile, findMarks, sharedStore } from '../../store/index.ts';
import type { StoreQuestions } from '../messages.ts';

/** The folder for the links of one engine process. Hard links need the file system of the store. */
export function linkFolder({ host }: WebServices, name: string): string | null {
  const folder = host.shared.get(sharedStore).linkFolder;
  return folder === undefined ? null : join(folder, name);
}

/** Answers an engine process for its user. The store has no ACLs, so each query needs Read on its topic. */
export function storeAnswers(services: WebServices, querySignal: () => AbortSignal): StoreQuestions {
  const { host, kafka } = services;
  const store = host.shared.get(sharedStore);
  return {
    async marks({ topic, kind, pinned }) {
      const isMarked = kind === 'ids' ? await host.ownNode.ask('documentIds', topic) : store.topics().includes(topic);
      if (isMarked !== true) return null;
      const gaps: Gap[] = [];
      try {
        return {
          ...(await findMarks(services, topic, kind, { pinned, onGap: (gap) => gaps.push(gap) }, querySignal())),
          gaps,
        };
      } catch (error) {
        // The engine can spill keys that are too many for the memory.
        if (kind === 'current' && statusOf(error) === 400) return null;
        throw error;
      }
    },
    async storedPartitions({ topic, topicId }) {
      const partitions = await store.partitionsOf(topic, topicId);
      if (partitions.length === 0) return [];
      const [description] = await existingTopics(kafka, [topic], true);
      return description!.topicId === topicId && mayRead(description!) ? partitions : [];
    },
    async fillPart(filling) {
      querySignal().throwIfAborted();
      const bytes = filling.ranges.reduce((sum, { from, to }) => sum + to - from, 0);
      if (bytes > store.budget.temporaryBytes(store.linkFolder!))
        throw new Error('the disk has no room for the columns that are in the object store');
      return (await fillFile(store.objects.methods, filling)) ?? null;
    },
    invalidFile: async (file) => store.invalidate(file),
    storeProblem: async (message) => host.logger.warn({}, message),
  };
}
