import { join } from 'node:path';
import { existingTopics, mayRead } from '../../../client/index.ts';
import { statusOf, type WebServices } from '../../api/index.ts';
import { type Gap, offsetCount } from '../../scan/index.ts';
import { fillFile, findMarks, sharedStore } from '../../store/index.ts';
import type { StoreQuestions } from '../messages.ts';

/** Fewer offsets of other nodes are scanned, which costs less than to fetch their columns. */
const FETCHED_OFFSETS_MIN = 2_000;

/** The folder for the links of one engine process. Hard links need the file system of the store. */
export function linkFolder({ host }: WebServices, name: string): string | null {
  const folder = host.shared.get(sharedStore).linkFolder;
  return folder === undefined ? null : join(folder, name);
}

/** Answers an engine process for its user. The store has no ACLs, so each query needs Read on its topic. */
export function storeAnswers(
  services: WebServices,
  folder: string | null,
  querySignal: () => AbortSignal,
): StoreQuestions {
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
    async storedPartitions(wanted) {
      const [{ topic, topicId, ranges }, signal] = [wanted, querySignal()];
      const [own, [description]] = await Promise.all([
        store.partitionsOf(topic, topicId),
        existingTopics(kafka, [topic], true),
      ]);
      if (description!.topicId !== topicId || !mayRead(description!)) return [];
      const numbers = new Set(own.map(({ partition }) => partition));
      const lacking = ranges.filter(({ partition }) => !numbers.has(partition));
      const asksPeers =
        offsetCount(lacking) > FETCHED_OFFSETS_MIN &&
        (await host.ownNode.ask('unsearchableTopics', [topic])).length === 0;
      if (!asksPeers) return own;
      const fetching = store.peers.stubsFor({ ...wanted, ranges: lacking }, folder!, signal).catch((error: unknown) => {
        signal.throwIfAborted();
        host.logger.warn({ err: error, topic }, 'SQL cannot get the parts of other nodes, and scans their partitions');
        return [];
      });
      return [...own, ...(await fetching)];
    },
    async fillPart(filling) {
      querySignal().throwIfAborted();
      const bytes = filling.ranges.reduce((sum, { from, to }) => sum + to - from, 0);
      if (bytes > store.budget.temporaryBytes(store.linkFolder!))
        throw new Error('the disk has no room for the columns that this node lacks');
      return (
        (await fillFile((range) => store.peers.read(range) ?? store.objects.methods.readObject(range), filling)) ?? null
      );
    },
    invalidFile: async (file) => store.invalidate(file),
    storeProblem: async (message) => host.logger.warn({}, message),
  };
}
