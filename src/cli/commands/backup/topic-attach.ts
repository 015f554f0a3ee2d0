import { createTopics, topicRefusal } from '../../../client/index.ts';
import { ErrorCode } from '../../../protocol/index.ts';
import type { GlobalOptions } from '../../connection/session.ts';
import { withKafka } from '../../connection/with-kafka.ts';
import { CommandError } from '../../failure.ts';
import { report } from '../../output/output.ts';

export interface AttachOptions extends GlobalOptions {
  readonly from: string;
  readonly topic?: string;
}

/** `chronik topic attach NAME --from URL [--topic NAME]` */
export async function attachTopic(name: string, options: AttachOptions): Promise<void> {
  const source = `${options.from.replace(/\/+$/, '')}#${options.topic ?? name}`;
  await withKafka(options, async (client) => {
    // The partition count is a placeholder; the broker takes the real one from the store.
    const topic = { name, partitions: 1, replicationFactor: -1, settings: [['remote.source', source] as const] };
    const [result] = await createTopics(client, [topic]);
    if (result === undefined) throw new CommandError('the broker did not answer');
    if (result.errorCode !== ErrorCode.NONE) throw topicRefusal(result);
  });
  report(options.output, { attached: name, source }, `${name} shows the records of ${source}`);
}
