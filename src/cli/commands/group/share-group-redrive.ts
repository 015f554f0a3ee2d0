import { deadLetterTopicOf, type KafkaClient, redriveDeadLetters, skipWarnings } from '../../../client/index.ts';
import type { GlobalOptions } from '../../connection/session.ts';
import { withKafka } from '../../connection/with-kafka.ts';
import { CommandError } from '../../failure.ts';
import { note, report } from '../../output/output.ts';

const TOPIC_SETTING = 'errors.deadletterqueue.topic.name';

interface RedriveOptions extends GlobalOptions {
  readonly from?: string;
  readonly again?: boolean;
  readonly unchecked?: boolean;
  readonly to?: readonly string[];
  readonly skip?: readonly string[];
  readonly dryRun?: boolean;
}

/** `chronik share-group redrive NAME` */
export async function redrive(name: string, options: RedriveOptions): Promise<void> {
  await withKafka(options, async (client) => {
    const topic = options.from ?? (await deadLetterTopic(client, name));
    let copies = 0;
    const redriven = await redriveDeadLetters(client, {
      topic,
      memory: `${name}.redrive`,
      accepts: (letter) => letter.source === 'share-group' && letter.name === name,
      group: name,
      targets: options.to,
      skipped: options.skip,
      isAgain: options.again === true,
      sendsUnchecked: options.unchecked === true,
      isDryRun: options.dryRun === true,
      onCopies: (count) => {
        copies += count;
      },
    });
    const sent = redriven.reduce((total, each) => total + each.sent, 0);
    const lost = redriven.reduce((total, each) => total + each.lost, 0);
    const records = `${sent} record${sent === 1 ? '' : 's'}`;
    for (const warning of skipWarnings(redriven)) note(warning);
    if (copies > 0)
      note(
        `${copies} of the records lack their headers: the originals are gone, and dead letters copy only key and value`,
      );
    if (options.dryRun === true)
      report(
        options.output,
        { topic, sent: 0, found: sent, lost, dryRun: true },
        `${records} would be sent (--dry-run)`,
      );
    else report(options.output, { topic, sent, lost }, `sent ${records} back from ${topic}`);
    if (lost === 0) return;
    const text = `${lost} more cannot be sent: the dead letters have no copy, and their originals are deleted, or their topic was deleted, or has a new id because it was created again, restored or moved by a link`;
    if (options.dryRun !== true) throw new CommandError(text);
    note(text);
  });
}

async function deadLetterTopic(client: KafkaClient, name: string): Promise<string> {
  const topic = await deadLetterTopicOf(client, name);
  if (topic !== '') return topic;
  throw new CommandError(`share group ${name} has no topic for dead letters (${TOPIC_SETTING}): name one with --from`);
}
