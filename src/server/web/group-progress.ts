import type { WebAnswers } from './process.ts';

/** Builds the DescribeGroupProgress response from the data that the console also uses. */
export async function groupProgress(answers: WebAnswers, group: string) {
  const [commitTimes, lagSamples, deliveries, joins] = await Promise.all([
    answers.commitTimes(group),
    answers.lagSamples(group),
    answers.shareDeliveries(group),
    answers.groupJoins(group),
  ]);
  return {
    commitTimes,
    lagSamples: lagSamples.map((each) => ({ ...each, standing: each.standing ?? [] })),
    deliveries,
    joins,
  };
}
