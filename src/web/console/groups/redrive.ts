import { HttpError } from '../../../base/index.ts';
import { deadLetterTopicOf, type Redriven, redriveDeadLetters, skipWarnings } from '../../../client/index.ts';
import { type RedriveQuery, redriveOptionsOf, type WebServices } from '../../api/index.ts';
import { chronikCommand, counted, type Preview } from '../preview.ts';

const TOPIC_SETTING = 'errors.deadletterqueue.topic.name';

/** Sends a share group's dead letters back to their original partitions, or previews that. */
export async function redriveGroup(
  { kafka, node }: WebServices,
  group: string,
  query: RedriveQuery,
  signal: AbortSignal,
): Promise<Preview> {
  const options = redriveOptionsOf(query);
  const topic = await deadLetterTopicOf(kafka, group);
  if (topic === '')
    throw new HttpError(409, `${group} has no topic for dead letters: name one in its setting ${TOPIC_SETTING}`);
  const redriven = await redriveDeadLetters(kafka, {
    topic,
    // Shares its progress group with the command, so that each dead letter is sent back once.
    memory: `${group}.redrive`,
    accepts: ({ source, name }) => source === 'share-group' && name === group,
    group,
    ...options,
    signal,
  });
  return {
    effects: redriven.filter(({ sent }) => sent > 0).map(sentenceOf),
    warnings: [
      ...(redriven.some(({ sent }) => sent > 0) ? ['Every group that reads these topics gets the records again.'] : []),
      ...skipWarnings(redriven),
      ...redriven
        .filter(({ lost }) => lost > 0)
        .map(
          ({ origin, lost }) =>
            `${counted(lost, 'record')} of ${origin} cannot be sent: their partition no longer exists, or the dead letters have no copy and the originals are deleted, or in a topic that has a new id after a restore or a move by a link`,
        ),
    ],
    command: chronikCommand(
      node.facts,
      'share-group',
      'redrive',
      group,
      ...(query.unchecked ? ['--unchecked'] : []),
      ...options.targets.flatMap((each) => ['--to', each]),
      ...options.skipped.flatMap((each) => ['--skip', each]),
    ),
  };
}

function sentenceOf({ origin, sent }: Redriven): string {
  return `${counted(sent, 'record')} ${sent === 1 ? 'goes' : 'go'} back to ${origin}`;
}
