import type { WebAnswers } from './process.ts';

/** Builds the DescribeGroupProgress response from the data that the console also uses. */
export async function groupProgress(answers: WebAnswers, group: string) {
  const [commitTimes, lagSamples, deliveries, joins, emptied] = await Promise.all([
    answers.commitTimes(group),
    answers.lagSamples(group),
    answers.shareDeliveries(group),
    answers.groupJoins(group),
    answers.emptiedGroups({ group, afterMs: 0 }),
  ]);
  return {
    commitTimes,
    lagSamples: lagSamples.map((each) => ({ ...each, standing: each.standing ?? [] })),
    deliveries,
    joins,
    emptySinceMs: emptied[0]?.[1] ?? -1,
  };
}
