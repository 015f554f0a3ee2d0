import { join } from 'node:path';
import { existingTopics, mayRead } from '../../../client/index.ts';
import type { WebServices } from '../../api/index.ts';
import { sharedStore } from '../../store/index.ts';
import type { StoreQuestions } from '../messages.ts';

/** The folder for the links of one engine process. Hard links need the file system of the store. */
export function linkFolder({ host }: WebServices, name: string): string | null {
  const folder = host.shared.get(sharedStore).linkFolder;
  return folder === undefined ? null : join(folder, name);
}

/** Answers an engine process for its user. The store has no ACLs, so each query needs Read on its topic. */
export function storeAnswers({ host, kafka }: WebServices): StoreQuestions {
  const store = host.shared.get(sharedStore);
  return {
    async storedPartitions({ topic, topicId }) {
      const partitions = await store.partitionsOf(topic, topicId);
      if (partitions.length === 0) return [];
      const [description] = await existingTopics(kafka, [topic], true);
      return description!.topicId === topicId && mayRead(description!) ? partitions : [];
    },
    invalidFile: async (file) => store.invalidate(file),
    storeProblem: async (message) => host.logger.warn({}, message),
  };
}
