import { AclOperation } from '../../../api/index.ts';
import { systemClock, withTimeout } from '../../../base/index.ts';
import { existingTopics } from '../../../client/index.ts';
import type { WebServices } from '../../api/index.ts';
import { type DocumentId, knownIds } from '../../store/index.ts';

/** A request waits no longer for the ids of a topic. Shippers give up after 30 s or more. */
const LOOK_UP_MS = 10_000;

/** The topics with a look-up that is late, and goes on in the background. */
const lateTopics = (): Set<string> => new Set();

/**
 * For each id, whether the topic or an earlier id of the list has it. Turns on `document.ids`. An id counts as new if the
 * topic's ids are not at hand in time: its document is then stored again, and still counts once.
 */
export async function repeatedIds(
  services: WebServices,
  topic: string,
  ids: readonly DocumentId[],
): Promise<boolean[]> {
  const seen = new Set<string>();
  const areRepeated = ids.map(({ day, id }) => seen.size === seen.add(`${day} ${id}`).size);
  const late = services.host.shared.get(lateTopics);
  if (late.has(topic)) return areRepeated;
  const lookUp = storedIds(services, topic, ids).catch((error: unknown) => {
    services.host.logger.debug({ err: error, topic }, 'cannot look up the ids of documents');
    return [];
  });
  const known = await withTimeout(systemClock, LOOK_UP_MS, lookUp, () => {
    late.add(topic);
    void lookUp.finally(() => late.delete(topic));
    return [];
  });
  for (const at of known) areRepeated[at] = true;
  return areRepeated;
}

async function storedIds(services: WebServices, topic: string, ids: readonly DocumentId[]): Promise<number[]> {
  const { kafka, host } = services;
  const [description] = await existingTopics(kafka, [topic], true);
  if ((description!.topicAuthorizedOperations & (1 << AclOperation.Write)) === 0) return [];
  if ((await host.ownNode.ask('documentIds', topic)) === null) await host.ownNode.ask('useDocumentIds', topic);
  return knownIds(services, description!, ids);
}
