import { existingTopics, type KafkaClient } from '../../../client/index.ts';
import { HttpError } from '../../api/index.ts';
import type { Picture, Pictures, TopicPicture } from '../picture/index.ts';

export interface FoundTopic {
  readonly topic: TopicPicture;
  readonly picture: Picture;
}

/** A topic in the latest picture, also one that was created since. Throws if there is none. */
export async function findTopic(client: KafkaClient, pictures: Pictures, name: string): Promise<FoundTopic> {
  const picture = await pictures.latest();
  const topic = picture.topics.get(name);
  if (topic !== undefined) return { topic, picture };
  // Asks about this one first: many requests for a topic that does not exist must not make many pictures.
  await existingTopics(client, [name]);
  const next = await pictures.renew();
  const found = next.topics.get(name);
  if (found === undefined) throw new HttpError(404, `there is no topic ${name}`);
  return { topic: found, picture: next };
}
